/**
 * The files in which a live migration buffers one source Redis: its dump, its replication stream, the names of keys to
 * copy again (stale keys), and a JSON state file (the record). The replication link writes them, and the applier
 * replays them into the cluster. The *resume point* is the stream offset from which the applier continues after a
 * restart.
 *
 * Invariants
 *   1. The record appears when the whole dump is durable, and only then does a reader get the end of the dump. So without a record,
 *      nothing of this source is in the cluster.
 *   2. A new replication id is durable before the first byte that belongs to it.
 *   3. A resume point is durable before anything below it is deleted.
 */
import { type FileHandle, mkdir, open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import type { Key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import type { SpoolReader } from '../apply/spool-reader.ts';
import type { ResumePoint } from '../apply/positions.ts';
import { ConditionVariable } from '../condition.ts';
import { type SourceRecord, sourceRecordIn, staleKeysIn } from './records.ts';
import {
  damaged,
  FILE_MODE,
  FOLDER_MODE,
  inSpool,
  readAt,
  replaceFile,
  syncFolder,
  textIfThere,
  withFile,
} from './files.ts';
import { StreamFiles } from './stream-files.ts';

const RECORD_FILE = 'source.json';
const STALE_FILE = 'stale-keys.json';
const DUMP_FILE = 'dump.rdb';

/**
 * The record is overwritten in place, within one sector. That is atomic, and works on a full disk, so `release` can
 * still free space.
 */
const RECORD_BYTES = 256;

const CHUNK_BYTES = 256 * 1024;

export class SourceSpool implements SpoolReader {
  readonly name: string;
  /** While set, the stream after this offset is not deleted. */
  keptFrom: number | undefined;
  readonly #dir: string;
  #record: SourceRecord;
  readonly #stream: StreamFiles;
  /** The dump's file, open while the dump is being received. */
  #dump: FileHandle | undefined;
  #isWhole: boolean;
  #saved: Promise<unknown> = Promise.resolve();
  readonly #changes = new ConditionVariable();

  /** Opens the spool of an earlier run. Undefined if that run did not receive the whole dump. */
  static open(dir: string, name: string): Promise<SourceSpool | undefined> {
    return inSpool(dirname(dir), async () => {
      const text = await textIfThere(join(dir, RECORD_FILE));
      if (text === undefined) return undefined;
      const record = sourceRecordIn(text);
      if (record === undefined) throw damaged(join(dir, RECORD_FILE));
      const stream = await StreamFiles.open(dir, record.resumePoint?.offset ?? record.dumpOffset);
      return new SourceSpool({ dir, name }, record, stream);
    });
  }

  /** Creates a spool for the dump that follows `+FULLRESYNC`. */
  static create(dir: string, name: string, start: Omit<SourceRecord, 'dumpBytes'>): Promise<SourceSpool> {
    return inSpool(dirname(dir), async () => {
      await mkdir(dir, { mode: FOLDER_MODE });
      const dump = await open(join(dir, DUMP_FILE), 'ax', FILE_MODE);
      const stream = new StreamFiles(dir, [], start.dumpOffset);
      return new SourceSpool({ dir, name }, { ...start, dumpBytes: 0 }, stream, dump);
    });
  }

  private constructor(
    { dir, name }: { readonly dir: string; readonly name: string },
    record: SourceRecord,
    stream: StreamFiles,
    dump?: FileHandle,
  ) {
    this.name = name;
    this.#dir = dir;
    this.#record = record;
    this.#stream = stream;
    this.#dump = dump;
    this.#isWhole = dump === undefined;
  }

  get replicationId(): string {
    return this.#record.replicationId;
  }

  get dumpOffset(): number {
    return this.#record.dumpOffset;
  }

  /** The bytes of the dump received so far. */
  get dumpBytes(): number {
    return this.#record.dumpBytes;
  }

  get hasWholeDump(): boolean {
    return this.#isWhole;
  }

  get resumePoint(): ResumePoint | undefined {
    return this.#record.resumePoint;
  }

  /** The replication offset of the last byte that is kept. */
  get end(): number {
    return this.#stream.end;
  }

  async appendDump(bytes: Buffer): Promise<void> {
    const dump = this.#dump;
    invariant(dump, 'a dump comes only once');
    await this.#work(() => dump.appendFile(bytes));
    this.#record = { ...this.#record, dumpBytes: this.dumpBytes + bytes.length };
    this.#changes.notify();
  }

  endDump(): Promise<void> {
    return this.#work(async () => {
      await this.#dump?.sync();
      await this.close();
      await syncFolder(dirname(this.#dir));
      await replaceFile(join(this.#dir, RECORD_FILE), textOf(this.#record));
      this.#isWhole = true;
      this.#changes.notify();
    });
  }

  /** Resolves when the bytes are durable. After an error none of them are kept, and the call may be repeated. */
  appendStream(bytes: Buffer): Promise<void> {
    return this.#work(() => this.#stream.append(bytes));
  }

  /** Called after a failover of the source. */
  changeReplicationId(replicationId: string): Promise<void> {
    return this.#save({ replicationId });
  }

  async *readDump(signal: AbortSignal): AsyncGenerator<Buffer> {
    const path = join(this.#dir, DUMP_FILE);
    const file = await this.#work(() => open(path, 'r'));
    let at = 0;
    const isReady = (): boolean => at < this.dumpBytes || this.#isWhole;
    try {
      while ((await this.#changes.until(isReady, signal)) && at < this.dumpBytes) {
        const chunk = await this.#work(() => readAt(file, at, Math.min(CHUNK_BYTES, this.dumpBytes - at)));
        if (chunk.length === 0) throw damaged(path);
        at += chunk.length;
        yield chunk;
      }
    } finally {
      await file.close();
    }
  }

  async *readStream(offset: number, signal: AbortSignal): AsyncGenerator<Buffer> {
    const chunks = this.#stream.read(offset, signal);
    try {
      for (;;) {
        const next = await this.#work(() => chunks.next());
        if (next.done === true) return;
        yield next.value;
      }
    } finally {
      await chunks.return(undefined);
    }
  }

  staleKeys(): Promise<readonly Key[]> {
    return this.#work(async () => {
      const path = join(this.#dir, STALE_FILE);
      const keys = staleKeysIn((await textIfThere(path)) ?? '[]');
      if (keys === undefined) throw damaged(path);
      return keys;
    });
  }

  keepStaleKeys(keys: readonly Key[]): Promise<void> {
    return this.#work(() => replaceFile(join(this.#dir, STALE_FILE), JSON.stringify(keys)));
  }

  async release(resumePoint: ResumePoint): Promise<void> {
    await this.#save({ resumePoint });
    await this.#work(async () => {
      await rm(join(this.#dir, DUMP_FILE), { force: true });
      await this.#stream.deleteUpTo(Math.min(resumePoint.offset, this.keptFrom ?? Infinity));
    });
  }

  async close(): Promise<void> {
    const dump = this.#dump;
    this.#dump = undefined;
    await this.#work(() => Promise.all([dump?.close(), this.#stream.close()]));
  }

  /** Serializes changes to the record, which come from both the link and the applier. */
  #save(change: Partial<SourceRecord>): Promise<void> {
    const write = async (file: FileHandle): Promise<void> => {
      const record = { ...this.#record, ...change };
      await file.writeFile(textOf(record));
      await file.datasync();
      this.#record = record;
    };
    const saving = this.#saved.then(() =>
      this.#work(() => withFile(join(this.#dir, RECORD_FILE), 'r+', write)),
    );
    this.#saved = Promise.allSettled([saving]);
    return saving;
  }

  #work<Result>(work: () => Promise<Result>): Promise<Result> {
    return inSpool(dirname(this.#dir), work);
  }
}

const textOf = (record: SourceRecord): string => `${JSON.stringify(record).padEnd(RECORD_BYTES - 1)}\n`;
