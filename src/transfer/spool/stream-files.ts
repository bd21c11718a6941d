/**
 * Buffers the replication stream of one source Redis on disk during a live migration. Each file is a series of frames,
 * and is named by the replication offset after which it begins.
 *
 * Invariants
 *   1. Readers get only durable bytes. So after a power loss the cluster is never ahead of these files, and what a
 *      source sends after `+CONTINUE` continues the cluster's data, even after a failover.
 *   2. Only the last file can be torn, and opening cuts it back to its last whole frame.
 *   3. Files are deleted oldest first.
 */
import { type FileHandle, open, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

import { ConditionVariable } from '../condition.ts';
import { FRAME_BYTES_MAX, framed, unframed } from './frames.ts';
import { damaged, FILE_MODE, readAt, syncFolder, withFile } from './files.ts';

/** The size at which a new file is begun. Disk space is freed one file at a time. */
const FILE_BYTES_MAX = 16 * 1024 * 1024;

const BLOCK_BYTES = 4 * FRAME_BYTES_MAX;

interface SpoolSegment {
  readonly path: string;
  /** The segment holds the stream after `start`, up to `end`. */
  readonly start: number;
  end: number;
  /** The size of the segment's durable frames. */
  size: number;
}

export class StreamFiles {
  readonly #dir: string;
  #segments: SpoolSegment[];
  /** The last segment, while it is open for appending. */
  #open: { readonly segment: SpoolSegment; readonly file: FileHandle } | undefined;
  #end: number;
  readonly #changes = new ConditionVariable();

  /** Opens the existing files, and deletes those that end at or before the offset `start`. */
  static async open(dir: string, start: number): Promise<StreamFiles> {
    const starts = (await readdir(dir))
      .flatMap((name) => /^stream-(\d+)$/.exec(name)?.slice(1) ?? [])
      .map(Number);
    const segments: SpoolSegment[] = [];
    for (const [index, first] of starts.sort((one, other) => one - other).entries()) {
      const path = pathOf(dir, first);
      segments.push({ path, start: first, end: starts[index + 1] ?? first, size: (await stat(path)).size });
    }
    const last = segments.at(-1);
    if (last !== undefined) await repair(last);
    const files = new StreamFiles(dir, segments, Math.max(start, last?.end ?? 0));
    await files.deleteUpTo(start);
    return files;
  }

  constructor(dir: string, segments: SpoolSegment[], end: number) {
    this.#dir = dir;
    this.#segments = segments;
    this.#end = end;
  }

  /** The replication offset of the last durable byte. */
  get end(): number {
    return this.#end;
  }

  /** Calls must not overlap. After an error none of the bytes are kept, and the call may be repeated. */
  async append(bytes: Buffer): Promise<void> {
    const { segment, file } = (this.#open ??= await this.#begin());
    const frames = framed(bytes, this.#end);
    try {
      await file.appendFile(frames);
      await file.datasync();
    } catch (error) {
      // Close the segment, so that it can be deleted to make room.
      await file.truncate(segment.size).finally(() => this.close());
      throw error;
    }
    segment.size += frames.length;
    segment.end = this.#end += bytes.length;
    this.#changes.notify();
    if (segment.size >= FILE_BYTES_MAX) await this.close();
  }

  /** Yields the stream after this offset, waiting for more until the signal aborts. */
  async *read(offset: number, signal: AbortSignal): AsyncGenerator<Buffer> {
    let at = offset;
    const hasMore = (): boolean => this.#end > at;
    while (await this.#changes.until(hasMore, signal)) {
      const segment = this.#segments.find(({ start, end }) => start <= at && at < end);
      if (segment === undefined) throw damaged(this.#dir);
      for await (const { bytes, end } of this.#blocksOf(segment, signal)) {
        if (end > at) yield bytes.subarray(bytes.length - (end - at));
        at = Math.max(at, end);
      }
      if (at < segment.end && !signal.aborted) throw damaged(segment.path);
    }
  }

  async deleteUpTo(offset: number): Promise<void> {
    const isNeeded = (segment: SpoolSegment): boolean =>
      segment.end > offset || segment === this.#open?.segment;
    const old = this.#segments.filter((segment) => !isNeeded(segment));
    this.#segments = this.#segments.filter(isNeeded);
    for (const { path } of old) await rm(path, { force: true });
  }

  async close(): Promise<void> {
    const file = this.#open?.file;
    this.#open = undefined;
    this.#changes.notify();
    await file?.close();
  }

  async #begin(): Promise<{ readonly segment: SpoolSegment; readonly file: FileHandle }> {
    const segment = { path: pathOf(this.#dir, this.#end), start: this.#end, end: this.#end, size: 0 };
    // An existing file of this name can only be empty, so it is reused.
    this.#segments = this.#segments.filter(({ start }) => start !== segment.start);
    const file = await open(segment.path, 'a', FILE_MODE);
    try {
      await syncFolder(this.#dir);
    } catch (error) {
      await file.close();
      throw error;
    }
    this.#open = { segment, file };
    this.#segments.push(segment);
    return this.#open;
  }

  /** Yields a segment's bytes block by block, and waits for more until the segment is closed. */
  async *#blocksOf(
    segment: SpoolSegment,
    signal: AbortSignal,
  ): AsyncGenerator<{ bytes: Buffer; end: number }> {
    const file = await open(segment.path, 'r');
    let at = 0;
    let end = segment.start;
    const isReady = (): boolean => at < segment.size || segment !== this.#open?.segment;
    try {
      while ((await this.#changes.until(isReady, signal)) && at < segment.size && end < segment.end) {
        const { bytes, size } = unframed(
          await readAt(file, at, Math.min(BLOCK_BYTES, segment.size - at)),
          end,
        );
        if (size === 0) throw damaged(segment.path);
        at += size;
        end += bytes.length;
        yield { bytes, end };
      }
    } finally {
      await file.close();
    }
  }
}

const pathOf = (dir: string, start: number): string => join(dir, `stream-${start}`);

/** Truncates a segment to its last whole frame, and syncs it: what a killed process wrote may not be durable yet. */
const repair = (segment: SpoolSegment): Promise<void> =>
  withFile(segment.path, 'r+', async (file) => {
    segment.size = 0;
    for (;;) {
      const { bytes, size } = unframed(await readAt(file, segment.size, BLOCK_BYTES), segment.end);
      if (size === 0) break;
      segment.size += size;
      segment.end += bytes.length;
    }
    await file.truncate(segment.size);
    await file.datasync();
  });
