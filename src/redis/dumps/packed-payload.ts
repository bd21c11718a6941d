/**
 * The DUMP payload of a long string that is stored in pieces. Gaps between pieces, and pieces that repeat a single
 * byte, are compressed. So a sparse bitmap has a short payload, as in Redis, which fits within the `proto-max-bulk-len`
 * of the server that restores it.
 */
import { RunPacker } from '../rdb/lzf.ts';
import { payloadOfPacked } from './payload.ts';
import type { StringBytes } from '../keyspace/strings/string-bytes.ts';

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
