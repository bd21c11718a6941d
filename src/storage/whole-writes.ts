/** Writes buffers to a file completely, continuing after short writes. */
import { invariant } from '../common/invariant.ts';
import { SLICE_BYTES, slicesOf, totalLength } from '../common/util/slices.ts';
import type { OpenFile } from './platform.ts';

type Writable = Pick<OpenFile, 'write'>;

/** A write may stop early. Writing the rest then either succeeds or reports the reason, such as a full disk. */
export function writeAll(file: Writable, pieces: readonly Buffer[], position: number): number {
  const total = totalLength(pieces);
  if (total > SLICE_BYTES) return writeSlices(file, pieces, position);
  const written = file.write(pieces, position);
  if (written === total) return position + total;
  const rest = Buffer.concat(pieces).subarray(written);
  invariant(written > 0, 'a write that does not fail writes something');
  return writeAll(file, [rest], position + written);
}

function writeSlices(file: Writable, pieces: readonly Buffer[], position: number): number {
  let end = position;
  for (const piece of pieces) for (const slice of slicesOf(piece)) end = writeAll(file, [slice], end);
  return end;
}
