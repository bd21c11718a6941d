/**
 * The DUMP of a long string on pages. Its gaps, and pieces of one repeated byte, are compressed. So the payload of a sparse bitmap
 * is short, as that of Redis is, and fits below the `proto-max-bulk-len` of whoever restores it.
 */
import { RunPacker } from '../../rdb/lzf.ts';
import { payloadOfPacked } from '../../rdb/payload.ts';
import type { StringBytes } from './string-bytes.ts';

const isRun = (piece: Buffer): boolean => piece.compare(piece, 0, piece.length - 1, 1) === 0;

/** Returns undefined if compression would not make the string much shorter. */
export function packedPayloadOf(string: StringBytes): Buffer | undefined {
  const { length } = string;
  let plainBytes = 0;
  string.visit(0, length, (piece) => (plainBytes += isRun(piece) ? 0 : piece.length) <= length / 2);
  if (plainBytes > length / 2) return undefined;
  const packer = new RunPacker(length);
  let end = 0;
  string.visit(0, length, (piece, offset) => {
    packer.addRun(0, offset - end);
    if (isRun(piece)) packer.addRun(piece.readUInt8(), piece.length);
    else packer.addPlain(piece);
    end = offset + piece.length;
    return true;
  });
  return payloadOfPacked(packer.packed, length);
}
