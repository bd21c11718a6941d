/**
 * The two files by which a slave learns what its last process died of (protocol, B4 and B6).
 *
 *     running      exists until a clean stop, and names the work at hand (`evidence-codec.ts`)
 *     quarantine   the `CrashRecord` as JSON, if there is anything to remember
 *
 * Neither is flushed: the page cache outlives a process, and a power cut is no work's fault. A file that is lost or
 * cannot be written costs at most another crash, so no error here stops the slave.
 */
import {
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Key } from '../../../common/ids.ts';
import type { Log } from '../../../common/io/log.ts';
import { RateLimitedLog } from '../../../common/io/rate-limited-log.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { integer, list, number, optional, record, REFUSED, type Shape } from '../../../common/wire/shape.ts';
import { type Crash, type CrashRecord, NO_CRASHES, type Term, type Work } from '../crash-record.ts';
import { encodeEvidence, encodeHeader, evidenceIn, memoryBytesIn, SLOT_AT } from '../evidence-codec.ts';
import { QUARANTINED_MAX } from '../quarantine.ts';

const FILE_MODE = 0o600;

/** The memory that a machine reports varies a little between boots, so it must have grown by this factor. */
const MORE_MEMORY = 1.1;

interface Kept extends CrashRecord {
  /** The memory that the process had. With more, documents are tried again. */
  readonly memoryBytes: number;
}

const amount = number(0, Number.MAX_SAFE_INTEGER);
const command = integer(1, 0xffff_ffff);
const key: Shape<Key> = (value) => (typeof value === 'string' ? (value as Key) : REFUSED); // Any text can be a key.
const work: Shape<Work> = (value) => (typeof value === 'string' ? key(value) : command(value));

const kept = record<Kept>({
  crashes: amount,
  suspect: optional(record({ work, deaths: amount })),
  terms: list(record<Term>({ command, ms: amount, until: amount }), QUARANTINED_MAX),
  documents: list(key, QUARANTINED_MAX),
  memoryBytes: amount,
});

/** What the last process has left. */
export interface Remains {
  readonly record: CrashRecord;
  readonly crash?: Crash;
}

export class CrashFiles {
  /** The descriptor of `running`, once `open` has succeeded. */
  fd: number | undefined;
  readonly #running: string;
  readonly #record: string;
  readonly #memoryBytes: number;
  readonly #lines: RateLimitedLog;
  #isStarted = false;
  #writing: Promise<void> = Promise.resolve();
  #next: CrashRecord | undefined;

  /** The caller must hold the directory's lock. */
  constructor(dir: string, memoryBytes: number, log: Log) {
    this.#running = join(dir, 'running');
    this.#record = join(dir, 'quarantine');
    this.#memoryBytes = memoryBytes;
    this.#lines = new RateLimitedLog(log);
  }

  read(): Remains {
    const found = this.#try(() => this.#readRecord()) ?? NO_CRASHES;
    if (!existsSync(this.#running)) return { record: found };
    return { record: found, crash: this.#try(() => this.#readCrash()) ?? { evidence: undefined } };
  }

  /** Discards the last process's evidence. Call it after the first `keep`, which has what follows from that. */
  open(): void {
    this.#isStarted = true;
    this.#try(() => {
      this.fd = openSync(this.#running, 'w', FILE_MODE);
      writeSync(this.fd, encodeHeader(this.#memoryBytes));
    });
  }

  trace(running: Work): void {
    const { fd } = this;
    const bytes = encodeEvidence({ work: running, isOutOfMemory: false });
    if (fd !== undefined) this.#try(() => writeSync(fd, bytes, 0, bytes.length, SLOT_AT.traced));
  }

  /** Before `open`, it returns when the file is written. Later it must not make clients wait for the disk. */
  keep(crashes: CrashRecord): void {
    if (!this.#isStarted) return this.#try(() => this.#writeNow(this.#textOf(crashes)));
    if (this.#next === undefined)
      this.#writing = this.#writing
        .then(() => this.#writeNext())
        .catch((error: unknown) => this.#warn(error));
    this.#next = crashes;
  }

  /** Marks the stop as clean. The heartbeat thread must have ended. */
  async close(): Promise<void> {
    const { fd } = this;
    this.fd = undefined;
    await this.#writing;
    this.#try(() => rmSync(this.#running, { force: true }));
    if (fd !== undefined) this.#try(() => closeSync(fd));
  }

  #readRecord(): CrashRecord | undefined {
    if (!existsSync(this.#record)) return undefined;
    const found = kept(JSON.parse(readFileSync(this.#record, 'utf8')));
    if (found === REFUSED) throw new Error('its fields are wrong');
    return this.#hasMoreThan(found.memoryBytes) ? { ...found, suspect: undefined, documents: [] } : found;
  }

  #readCrash(): Crash {
    const file = readFileSync(this.#running);
    const evidence = this.#hasMoreThan(memoryBytesIn(file) ?? Infinity) ? undefined : evidenceIn(file);
    return { evidence, at: statSync(this.#running).mtimeMs };
  }

  /** What has ended a process with less memory is tried again. */
  #hasMoreThan(memoryBytes: number): boolean {
    return this.#memoryBytes > MORE_MEMORY * memoryBytes;
  }

  #textOf(crashes: CrashRecord): string | undefined {
    const isEmpty = crashes.crashes + crashes.terms.length + crashes.documents.length === 0;
    return isEmpty ? undefined : `${JSON.stringify({ ...crashes, memoryBytes: this.#memoryBytes })}\n`;
  }

  #writeNow(text: string | undefined): void {
    if (text === undefined) return rmSync(this.#record, { force: true });
    writeFileSync(`${this.#record}.new`, text, { mode: FILE_MODE });
    renameSync(`${this.#record}.new`, this.#record);
  }

  async #writeNext(): Promise<void> {
    const text = this.#textOf(this.#next ?? NO_CRASHES);
    this.#next = undefined;
    if (text === undefined) return rm(this.#record, { force: true });
    await writeFile(`${this.#record}.new`, text, { mode: FILE_MODE });
    await rename(`${this.#record}.new`, this.#record);
  }

  #try<Result>(action: () => Result): Result | undefined {
    try {
      return action();
    } catch (error) {
      this.#warn(error);
      return undefined;
    }
  }

  #warn(error: unknown): void {
    this.#lines.warn(
      `cannot use ${this.#record} or ${this.#running}, so work that has crashed this server may run again: ${messageOf(error)}`,
    );
  }
}
