/**
 * Processes very large buffers in slices, reporting progress in between (`progress.ts`). A single call on hundreds of
 * MiB would look like a hang to the failure detector.
 */
import { allocate } from './large-buffers.ts';
import { noteProgress } from '../progress.ts';

/** Copying, checksumming or writing one slice takes a few milliseconds. */
export const SLICE_BYTES = 4 << 20;

export function* slicesOf(bytes: Buffer): Iterable<Buffer> {
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
    noteProgress();
    yield bytes.subarray(at, at + SLICE_BYTES);
  }
}

/** Copies `bytes` into `target` at the offset `from`, and returns the end offset. */
export function putSlices(target: Buffer, from: number, bytes: Buffer): number {
  let at = from;
  for (const slice of slicesOf(bytes)) at += slice.copy(target, at);
  return at;
}

export const totalLength = (pieces: readonly { readonly length: number }[]): number =>
  pieces.reduce((sum, { length }) => sum + length, 0);

/** Like `Buffer.concat`, but copies in slices. */
export function joined(pieces: readonly Buffer[]): Buffer {
  const length = totalLength(pieces);
  if (length <= SLICE_BYTES) return Buffer.concat(pieces, length);
  const bytes = allocate(length);
  let at = 0;
  for (const piece of pieces) at = putSlices(bytes, at, piece);
  return bytes;
}
