/**
 * A table's stored totals, which spare startup from reading all records (I16). In a large store, each checkpoint writes
 * them together with its checkpoint record (the sum).
 *
 *     u32 checksum │ the sum without its dedup entries │ f64 expiring │ f64 bytes │ for each other database: f64 number, keys, expiring
 *
 * The totals are valid only if their copy of the sum matches the stored sum, since small stores and earlier releases do
 * not write them. If they are outdated or damaged, recovery reads the records.
 */
import type { CountsList } from '../../common/database-counts.ts';
import { checksum } from '../../common/util/checksum.ts';
import { SUM_BYTES } from './table-sum.ts';

/** The counts and size of a table's records, as plain data that can be sent to another thread. */
export interface Totals {
  readonly expiring: number;
  readonly bytes: number;
  readonly elsewhere: CountsList;
}

const CHECKSUM_BYTES = 4;
const NUMBERS_AT = CHECKSUM_BYTES + SUM_BYTES;
const NUMBER_BYTES = 8;

export function encodeTotals(sum: Buffer, { expiring, bytes, elsewhere }: Totals): Buffer {
  const numbers = [
    expiring,
    bytes,
    ...elsewhere.flatMap(([database, count]) => [database, count.keys, count.expiring]),
  ];
  const record = Buffer.alloc(NUMBERS_AT + NUMBER_BYTES * numbers.length);
  sum.copy(record, CHECKSUM_BYTES, 0, SUM_BYTES);
  numbers.forEach((number, at) => record.writeDoubleBE(number, NUMBERS_AT + NUMBER_BYTES * at));
  record.writeUInt32BE(checksum(record.subarray(CHECKSUM_BYTES)), 0);
  return record;
}

export function decodeTotals(sum: Buffer, record: Buffer | undefined): Totals | undefined {
  if (record?.subarray(CHECKSUM_BYTES, NUMBERS_AT).equals(sum.subarray(0, SUM_BYTES)) !== true)
    return undefined;
  if (checksum(record.subarray(CHECKSUM_BYTES)) !== record.readUInt32BE(0)) return undefined;
  const numberAt = (at: number): number => record.readDoubleBE(NUMBERS_AT + NUMBER_BYTES * at);
  const databases = ((record.length - NUMBERS_AT) / NUMBER_BYTES - 2) / 3;
  const elsewhere = Array.from({ length: databases }, (_, index) => 2 + 3 * index).map(
    (at) => [numberAt(at), { keys: numberAt(at + 1), expiring: numberAt(at + 2) }] as const,
  );
  return { expiring: numberAt(0), bytes: numberAt(1), elsewhere };
}
