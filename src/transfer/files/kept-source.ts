/**
 * Input that can be read more than once. Data from a pipe is copied to a temporary file as it is read.
 *
 * The temporary file is unlinked before the first write, so it disappears even if this process crashes.
 */
import { randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { openInput, orUsage } from './files.ts';
import type { KeptSource } from '../context.ts';

const CHUNK_BYTES = 256 * 1024;

export async function keepFile(path: string): Promise<KeptSource> {
  const { file, bytes } = await openInput(path);
  if (bytes === undefined) return keepStream(path, file.createReadStream({ highWaterMark: CHUNK_BYTES }));
  return { bytes, read: () => chunksOf(path, file, bytes), close: () => file.close() };
}

export const temporaryName = (): string => `a temporary file in ${tmpdir()} (TMPDIR says where)`;

export async function openTemporary(): Promise<FileHandle> {
  const path = join(tmpdir(), `piazza-client-${randomUUID()}`);
  const file = await orUsage(temporaryName(), open(path, 'wx+', 0o600));
  await orUsage(temporaryName(), unlink(path));
  return file;
}

/** `stream` must have no encoding set. It is read on demand. */
export async function keepStream(name: string, stream: AsyncIterable<unknown>): Promise<KeptSource> {
  const what = temporaryName();
  const file = await openTemporary();
  const coming = stream[Symbol.asyncIterator]();
  let kept = 0;
  async function* read(): AsyncGenerator<Buffer> {
    yield* chunksOf(what, file, kept);
    for (;;) {
      const next = await orUsage(name, coming.next());
      if (next.done === true) return;
      const chunk = next.value as Buffer; // No encoding is set.
      await orUsage(what, file.appendFile(chunk));
      kept += chunk.length;
      yield chunk;
    }
  }
  return { bytes: undefined, read, close: () => file.close() };
}

/** Ends early if the file has become shorter. */
async function* chunksOf(what: string, file: FileHandle, length: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < length;) {
    const count = Math.min(CHUNK_BYTES, length - at);
    const { bytesRead, buffer } = await orUsage(what, file.read(Buffer.allocUnsafe(count), 0, count, at));
    if (bytesRead === 0) return;
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
