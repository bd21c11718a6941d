/**
 * Keeps the time of this server's last contact with a leader (`election/contact-tracker.ts`) in a file. Losing an
 * update only makes the time earlier, which is safe, so the file needs no fsync.
 */
import { constants, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';

import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { Log } from '../../common/io/log.ts';
import type { Voter } from '../../common/metadata-log/voter.ts';
import type { QuorumStatus } from '../../common/message/admin.ts';
import type { Instant } from '../../common/time.ts';
import { codeOf, messageOf } from '../../common/util/thrown.ts';
import { confirmMsOf, type ContactOptions, ContactTracker } from '../election/contact-tracker.ts';

/** The file's name, in the directory of the metadata log. */
const FILE = 'last-contact';

/** The time is padded to this many digits, so that the file is overwritten in place, and never empty in between. */
const DIGITS = 16;

interface LastContactOptions extends ContactOptions {
  /** The file that stores the time. If undefined, the time is lost on restart. */
  readonly file: string | undefined;
  readonly log: Pick<Log, 'warn'>;
}

export class LastContact {
  readonly #options: LastContactOptions;
  readonly #tracker: ContactTracker;
  /** The write in progress. There is at most one, so that writes do not pile up on a hung disk. */
  #writing: Promise<void> | undefined;
  #hasWarned = false;

  constructor(options: LastContactOptions) {
    this.#options = options;
    const storedAt = options.file === undefined ? undefined : this.#read(options.file);
    this.#tracker = new ContactTracker(options, storedAt);
  }

  /** The time of the last contact, in milliseconds since 1970; undefined if it is not known. */
  get at(): number | undefined {
    return this.#tracker.at;
  }

  /** Adds the time of the last contact to the status, but only while there is no quorum. */
  addedTo(quorumStatus: QuorumStatus): QuorumStatus {
    const lastContactAt = quorumStatus.trouble === undefined ? undefined : this.at;
    return lastContactAt === undefined ? quorumStatus : { ...quorumStatus, lastContactAt };
  }

  /** Resolves when the file has been written. Does not reject. */
  get written(): Promise<void> {
    return this.#writing ?? Promise.resolve();
  }

  note(now: Instant, wallMs: number): void {
    const { file } = this.#options;
    const confirmed = this.#tracker.note(now, wallMs);
    if (file !== undefined && confirmed !== undefined) this.#writing ??= this.#write(file, confirmed);
  }

  #read(file: string): number | undefined {
    try {
      const text = readFileSync(file, 'latin1');
      return text.length === DIGITS && /^\d+$/.test(text) ? Number(text) : undefined;
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') this.#warn(error);
      return undefined;
    }
  }

  #write(file: string, wallMs: number): Promise<void> {
    const flag = constants.O_WRONLY | constants.O_CREAT;
    return writeFile(file, `${wallMs}`.padStart(DIGITS, '0'), { flag, mode: 0o600 })
      .catch((error: unknown) => this.#warn(error))
      .finally(() => (this.#writing = undefined));
  }

  #warn(error: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#options.log.warn(`the time of the last contact with a leader is not kept: ${messageOf(error)}`);
  }
}

/**
 * Creates this server's `LastContact`. A sole coordination server needs no file, since it cannot fall behind others.
 */
export const lastContactOf = (config: CoordinationConfig, voter: Voter, log: Log): LastContact =>
  new LastContact({
    file: config.coordination.length > 1 ? resolve(config.dir, FILE) : undefined,
    confirmMs: confirmMsOf(config.failureTimeoutMs),
    isVoter: () => voter.mark.isWhole,
    log,
  });
