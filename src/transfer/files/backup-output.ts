/**
 * Writes the records of a backup as a dump, so that those of a partition can be taken back until it is whole.
 *
 * A file is truncated for that. For a pipe they are held in memory, and never in a temporary file: who pipes a backup often does it
 * to encrypt it. What is too large to be held is given out, and if that is torn, the backup fails before the dump has its end.
 */
import { DumpWriter } from '../../redis/rdb/writer.ts';
import { type Family, VERSIONS } from '../../redis/rdb/opening.ts';
import { RefusedError } from '../../client/errors.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import type { Sink } from '../context.ts';

const HELD_BYTES_MAX = 64 * 1024 * 1024;

/** So much is written at once. A slow pipe takes it well within the minute for which a snapshot waits. */
const SLICE_BYTES = 256 * 1024;

const LATEST = { redis: VERSIONS.withFieldTimes, valkey: VERSIONS.valkey };

export interface Made {
  readonly keys: number;
  readonly bytes: number;
}

/** Where the last whole partition ends. */
interface Mark extends Made {
  readonly writer: DumpWriter;
}

export class BackupOutput {
  readonly #sink: Sink;
  readonly #onWritten: () => Promise<void>;
  #writer: DumpWriter;
  #mark: Mark;
  #keys = 0;
  #bytes = 0;
  /** How many of these bytes the sink has, and the others. */
  #written = 0;
  #held: Buffer[] = [];

  /**
   * `begin` makes what comes before the keys. It is held with the first of them, so a backup that fails at once writes nothing.
   * `family`: who is to load it. A pipe cannot name a later format afterwards, so it then gets the latest from the start.
   */
  constructor(
    sink: Sink,
    begin: (writer: DumpWriter) => Buffer,
    onWritten: () => Promise<void>,
    family?: Family,
  ) {
    const isFinal = family !== undefined && sink.overwrite === undefined;
    this.#writer = new DumpWriter(family, isFinal ? LATEST[family] : undefined);
    this.#sink = sink;
    this.#onWritten = onWritten;
    this.#hold(begin(this.#writer));
    this.#mark = this.#here();
  }

  get keys(): number {
    return this.#keys;
  }

  async add(records: readonly KeyRecord[]): Promise<void> {
    if (records.length === 0) return;
    this.#keys += records.length;
    this.#hold(this.#writer.records(records));
    const isTooLarge = this.#bytes - this.#mark.bytes > HELD_BYTES_MAX;
    if (this.#sink.truncate !== undefined || isTooLarge) await this.#write();
  }

  /** What was added stays. */
  async keep(): Promise<void> {
    this.#mark = this.#here();
    if (this.#keys > 0) await this.#write();
  }

  /** Forgets what was added since `keep`. @throws RefusedError if a pipe has some of it. */
  async takeBack(): Promise<void> {
    const { keys, bytes, writer } = this.#mark;
    if (this.#written > bytes) {
      if (this.#sink.truncate === undefined) throw tornInPipe();
      await this.#sink.truncate(bytes);
      this.#written = bytes;
    }
    // If nothing is written yet, the beginning of the dump is still held.
    this.#held = this.#written < bytes ? this.#held.slice(0, 1) : [];
    [this.#keys, this.#bytes, this.#writer] = [keys, bytes, writer.copy()];
  }

  async end(): Promise<Made> {
    const opening = this.#sink.overwrite === undefined ? undefined : this.#writer.reopen();
    this.#hold(this.#writer.end());
    await this.#write();
    if (opening !== undefined) await this.#sink.overwrite?.(opening);
    return { keys: this.#keys, bytes: this.#bytes };
  }

  #here(): Mark {
    return { keys: this.#keys, bytes: this.#bytes, writer: this.#writer.copy() };
  }

  #hold(part: Buffer): void {
    this.#held.push(part);
    this.#bytes += part.length;
  }

  async #write(): Promise<void> {
    for (const part of this.#held.splice(0)) {
      for (let at = 0; at < part.length; at += SLICE_BYTES) {
        await this.#sink.write(part.subarray(at, at + SLICE_BYTES));
        await this.#onWritten();
      }
    }
    this.#written = this.#bytes;
  }
}

const tornInPipe = (): RefusedError =>
  new RefusedError(
    'TRYAGAIN',
    'a partition changed its owner while it was read, and a pipe cannot take back what it has: begin again, or write to a file',
  );
