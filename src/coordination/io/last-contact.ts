/**
 * Records the wall time at which this server last was the leader or heard from the leader. If an operator runs
 * `force-quorum` here, writes made after that time may be missing (J13).
 *
 * Invariant: the recorded time may be too early, but never too late. A server that wakes from a pause first reads old
 * messages from the leader, so a contact is recorded only when another contact follows well after it. Losing an update
 * only makes the time earlier, so the file needs no fsync.
 */
import { constants, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';

import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { Log } from '../../common/io/log.ts';
import type { Voter } from '../../common/journal/voter.ts';
import type { QuorumStatus } from '../../common/message/admin.ts';
import { after, type Instant } from '../../common/time.ts';
import { codeOf, messageOf } from '../../common/util/thrown.ts';

/** The file's name, in the directory of the metadata log. */
const FILE = 'last-contact';

/** A contact is confirmed after two failure timeouts, but no sooner than this. */
const CONFIRM_MS_MIN = 2_000;

/** The time is padded to this many digits, so that the file is overwritten in place, and never empty in between. */
const DIGITS = 16;

interface LastContactOptions {
  /** The file that stores the time. If undefined, the time is lost on restart. */
  readonly file: string | undefined;
  /**
   * A contact counts once another contact follows at least this much later. This must exceed the timeout for a silent
   * leader. It is also the interval at which the file is written.
   */
  readonly confirmMs: number;
  /**
   * Whether this server has a replica of the metadata log. If not, `force-quorum` would use another replica, whose age
   * this server's contacts do not show.
   */
  readonly isVoter: () => boolean;
  readonly log: Pick<Log, 'warn'>;
}

export class LastContact {
  readonly #options: LastContactOptions;
  #at: number | undefined;
  #unconfirmed: { readonly since: Instant; readonly wallMs: number } | undefined;
  /** The write in progress. There is at most one, so that writes do not pile up on a hung disk. */
  #writing: Promise<void> | undefined;
  #hasWarned = false;

  constructor(options: LastContactOptions) {
    this.#options = options;
    if (options.file !== undefined) this.#at = this.#read(options.file);
  }

  /** The time of the last contact, in milliseconds since 1970; undefined if it is not known. */
  get at(): number | undefined {
    return this.#options.isVoter() ? this.#at : undefined;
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
    const { file, confirmMs, isVoter } = this.#options;
    if (!isVoter()) return;
    const before = this.#unconfirmed;
    if (before !== undefined && now < after(before.since, confirmMs)) return;
    this.#unconfirmed = { since: now, wallMs };
    if (before === undefined) return;
    this.#at = before.wallMs;
    if (file !== undefined) this.#writing ??= this.#write(file, before.wallMs);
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
    confirmMs: Math.max(CONFIRM_MS_MIN, 2 * config.windowMs),
    isVoter: () => voter.mark.isWhole,
    log,
  });
