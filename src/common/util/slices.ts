/** Work on hundreds of MiB goes in slices, between which progress is noted. One call for all of it would look like a hang. */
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

/** Copies the bytes to `from`, and returns where they end. */
export function putSlices(target: Buffer, from: number, bytes: Buffer): number {
  let at = from;
  for (const slice of slicesOf(bytes)) at += slice.copy(target, at);
  return at;
}

/** As `Buffer.concat`. */
export function joined(pieces: readonly Buffer[]): Buffer {
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  if (length <= SLICE_BYTES) return Buffer.concat(pieces, length);
  const bytes = allocate(length);
  let at = 0;
  for (const piece of pieces) at = putSlices(bytes, at, piece);
  return bytes;
}
