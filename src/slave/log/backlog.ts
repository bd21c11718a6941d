/**
 * The replication backlog: committed entries trimmed from the in-memory logs, kept in files for an absent replica (G6).
 *
 *     backlog.1          backlog.2          memory
 *     │ p0 │ p1 │ p0 │   │ p1 │ p0 │   ─►   the log of p0, the log of p1
 *
 * Safety does not depend on the backlog: it is never fsynced, is deleted at startup, and a failed read only costs a
 * full sync. This file does not know which replicas are away.
 *
 * Invariant: a partition's chunks have consecutive entries, and are valid only while they end where its in-memory log
 * begins.
 */
import type { Partition } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { Deque } from '../../common/util/deque.ts';
import { decodeItems, type Entry, entryBytes } from './entry.ts';
import type { PartitionLog } from './partition-log.ts';
import { type Position, samePosition, START } from './position.ts';

/** File access for the backlog. No method throws on a disk error. */
export interface BacklogFiles {
  /** Whether the disk has space for the backlog, beyond what is reserved for clients' writes. */
  hasRoom(): boolean;
  /** Returns whether all pieces were written. */
  write(file: number, position: number, pieces: readonly Buffer[]): boolean;
  read(file: number, position: number, length: number): Buffer | undefined;
  remove(file: number): void;
}

export interface Logged {
  readonly partition: Partition;
  readonly log: PartitionLog;
}

/** Consecutive entries of one partition, stored contiguously in one file. */
interface Chunk {
  /** The sequence number before the chunk's first entry. */
  readonly after: number;
  readonly file: number;
  readonly position: number;
  readonly length: number;
}

interface Kept {
  end: Position;
  readonly chunks: Deque<Chunk>;
}

interface BacklogFile {
  readonly number: number;
  bytes: number;
  chunks: number;
}

/** The backlog is split into this many files, and stays within its limit by deleting the oldest. */
const FILES = 32;
/** The maximum number of chunks. Each takes about 80 bytes of memory. */
const CHUNKS_MAX = 262_144;
/** The maximum number of chunks per read. Each may cost a disk seek. */
const CHUNKS_AT_ONCE = 16;

export class ReplicationBacklog {
  readonly #disk: BacklogFiles;
  readonly #chunkBytes: number;
  readonly #kept = new Map<Partition, Kept>();
  /** Oldest first. */
  readonly #files: BacklogFile[] = [];
  #lastNumber = 0;

  /** `chunkBytes` limits the size of a chunk, except that a single entry may be larger. */
  constructor(disk: BacklogFiles, chunkBytes: number) {
    this.#disk = disk;
    this.#chunkBytes = chunkBytes;
  }

  get bytes(): number {
    return this.#files.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Copies each log's entries up to the given sequence number. The caller must then drop them from the logs. */
  add(leaving: ReadonlyMap<Logged, number>, bytesMax: number): void {
    if (leaving.size === 0 || !this.#disk.hasRoom()) return;
    const file = this.#fileFor(bytesMax);
    const position = file.bytes;
    const pieces = [...leaving].flatMap(([logged, seq]) => this.#chunksOf(logged, seq, file));
    if (pieces.length > 0 && !this.#disk.write(file.number, position, pieces)) this.clear();
  }

  #fileFor(bytesMax: number): BacklogFile {
    const last = this.#files.at(-1);
    if (last !== undefined && last.bytes < bytesMax / FILES && last.chunks < CHUNKS_MAX / FILES) return last;
    const file = { number: (this.#lastNumber += 1), bytes: 0, chunks: 0 };
    this.#files.push(file);
    return file;
  }

  #chunksOf(logged: Logged, last: number, file: BacklogFile): readonly Buffer[] {
    const { partition, log } = logged;
    const kept = this.#keptOf(logged) ?? { end: START, chunks: new Deque<Chunk>() };
    this.#kept.set(partition, kept);
    const pieces: Buffer[] = [];
    for (let after = log.base.seq; after < last; after = kept.end.seq) {
      noteProgress();
      const entries = log.between(after, last, this.#chunkBytes);
      const end = entries.at(-1);
      if (end === undefined) break;
      const bytes = entries.length === 1 ? entryBytes(end) : Buffer.concat(entries.map(entryBytes));
      kept.chunks.push({ after, file: file.number, position: file.bytes, length: bytes.length });
      kept.end = { epoch: end.epoch, seq: end.seq };
      file.bytes += bytes.length;
      file.chunks += 1;
      pieces.push(bytes);
    }
    return pieces;
  }

  /** Deletes the oldest files until the backlog fits in `bytesMax`. If disk space is short, deletes at least one. */
  trim(bytesMax: number): void {
    if (this.#files.length > 0 && !this.#disk.hasRoom()) this.#dropOldest();
    while (this.bytes > bytesMax || this.#files.length > FILES) this.#dropOldest();
  }

  clear(): void {
    while (this.#files.length > 0) this.#dropOldest();
  }

  #dropOldest(): void {
    const oldest = this.#files.shift();
    if (oldest === undefined) return;
    for (const { chunks } of this.#kept.values()) while (chunks.at(0)?.file === oldest.number) chunks.shift();
    this.#disk.remove(oldest.number);
  }

  /** Whether the backlog continues from this position, which lies before the base of the in-memory log. */
  has(logged: Logged, { epoch, seq }: Position): boolean {
    return this.after(logged, seq, 0)[0]?.previousEpoch === epoch;
  }

  /** The approximate size of the backlog after entry `seq`. */
  bytesAfter(logged: Logged, seq: number): number {
    let bytes = 0;
    for (const { length } of this.#chunksAfter(logged, seq)) bytes += length;
    return bytes;
  }

  /** An upper bound on the size of the entry after `seq`, or 0 if the backlog lacks that entry. */
  nextBytes(logged: Logged, seq: number): number {
    const [chunk] = this.#chunksAfter(logged, seq);
    return chunk?.length ?? 0;
  }

  /** The entries after `seq`, up to about `bytes`. Empty if the backlog lacks the first of them. */
  after(logged: Logged, seq: number, bytes: number): readonly Entry[] {
    const parts: (readonly Entry[])[] = [];
    let left = bytes;
    for (const chunk of this.#chunksAfter(logged, seq)) {
      const entries = this.#read(logged.partition, chunk);
      if (entries === undefined) {
        this.#kept.delete(logged.partition);
        return [];
      }
      parts.push(entries.slice(Math.max(0, seq - chunk.after)));
      left -= chunk.length;
      if (left <= 0 || parts.length === CHUNKS_AT_ONCE) break;
    }
    return parts.flat();
  }

  #read(partition: Partition, { after, file, position, length }: Chunk): readonly Entry[] | undefined {
    const bytes = this.#disk.read(file, position, length);
    const items = bytes && decodeItems(bytes);
    const entries = items?.flatMap((item) => (item.kind === 'entry' ? item.entry : []));
    const isRight = (entry: Entry, at: number): boolean =>
      entry.partition === partition && entry.seq === after + 1 + at;
    return entries?.length === items?.length && entries?.every(isRight) === true ? entries : undefined;
  }

  /** Yields the chunks, starting with the chunk that holds the entry after `seq`. */
  *#chunksAfter(logged: Logged, seq: number): Generator<Chunk> {
    const kept = this.#keptOf(logged);
    if (kept === undefined || seq >= kept.end.seq) return;
    const { chunks } = kept;
    let found = -1;
    let beyond = chunks.length;
    while (beyond - found > 1) {
      const middle = Math.floor((found + beyond) / 2);
      if ((chunks.at(middle)?.after ?? Infinity) <= seq) found = middle;
      else beyond = middle;
    }
    if (found < 0) return;
    for (let chunk = chunks.at(found); chunk !== undefined; chunk = chunks.at((found += 1))) yield chunk;
  }

  #keptOf({ partition, log }: Logged): Kept | undefined {
    const kept = this.#kept.get(partition);
    return kept !== undefined && samePosition(kept.end, log.base) ? kept : undefined;
  }
}
