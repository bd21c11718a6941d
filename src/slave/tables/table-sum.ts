/**
 * The checkpoint record ("sum") of a table, which is one partition's data on a slave. It is written in the same
 * transaction as the data. It holds the log position of the checkpoint, the number of records, and a digest of them
 * that does not depend on their order (I5).
 *
 *     u32 checksum │ u48 epoch │ u48 seq │ f64 stamp │ u48 count │ u32 digest │ u48 incarnation │ dedup entries
 *
 * The dedup entries (`log/dedup-table.ts`) let the partition recognize writes that a gateway sends again. They are a
 * part of the table's state, so they are stored here, too (E6).
 */
import { checksum } from '../../common/util/checksum.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { epoch } from '../../common/ids.ts';
import { type Stamp, stamp } from '../../common/time.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Position } from '../log/position.ts';

export interface TableSum {
  readonly checkpointed: Position;
  readonly stamp: Stamp;
  readonly count: number;
  readonly digest: number;
  /** How often the partition was wiped here before this table. */
  readonly incarnation: number;
}

/** The size of a sum without the dedup entries. */
export const SUM_BYTES = 40;

export function encodeSum(sum: TableSum, dedupEntries = EMPTY): Buffer {
  const bytes = Buffer.alloc(SUM_BYTES + dedupEntries.length);
  bytes.set(dedupEntries, SUM_BYTES);
  bytes.writeUIntBE(sum.checkpointed.epoch, 4, 6);
  bytes.writeUIntBE(sum.checkpointed.seq, 10, 6);
  bytes.writeDoubleBE(sum.stamp, 16);
  bytes.writeUIntBE(sum.count, 24, 6);
  bytes.writeUInt32BE(sum.digest, 30);
  bytes.writeUIntBE(sum.incarnation, 34, 6);
  bytes.writeUInt32BE(checksum(bytes.subarray(4)), 0);
  return bytes;
}

/** @throws BrokenStore when the checksum does not match. */
export function decodeSum(bytes: Buffer): TableSum {
  if (bytes.length < SUM_BYTES || checksum(bytes.subarray(4)) !== bytes.readUInt32BE(0)) {
    throw new BrokenStore('the checkpoint record of a table does not match its checksum');
  }
  return {
    checkpointed: { epoch: epoch(bytes.readUIntBE(4, 6)), seq: bytes.readUIntBE(10, 6) },
    stamp: stamp(bytes.readDoubleBE(16)),
    count: bytes.readUIntBE(24, 6),
    digest: bytes.readUInt32BE(30),
    incarnation: bytes.readUIntBE(34, 6),
  };
}
