/**
 * Packs the rows of a frozen memtable into a separate buffer, which can be transferred to another thread.
 *
 *     u32 length of the name │ u32 length of the record, 0: deleted │ u16 database │ name │ record
 *
 * The record (the value with its header) is laid out as in the store, so that a value is copied only once. The thread
 * that merges the rows into the store adds the checksum and, if a key is too long for the store, the rest of its name.
 */
import { type Key, keyElsewhere } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { allocate } from '../../common/util/large-buffers.ts';
import { putPart } from '../../common/util/short-copy.ts';
import type { Memtable, RowRef } from './memtable.ts';
import { putRecordHead, RECORD_HEAD_BYTES } from './record.ts';

const HEAD_BYTES = 10;

const recordBytesOf = ({ isDeleted, from, to }: RowRef): number =>
  isDeleted ? 0 : RECORD_HEAD_BYTES + to - from;

export const packedBytesOf = (row: RowRef): number =>
  HEAD_BYTES + row.keyTo - row.keyFrom + recordBytesOf(row);

/** Packs the rows from `first` up to `end`. `bytes` is the sum of their `packedBytesOf`. */
export function pack(memtable: Memtable, first: number, end: number, bytes: number): Buffer {
  const packed = allocate(bytes);
  for (let index = first, at = 0; index < end; index += 1) {
    noteProgress();
    const row = memtable.at(index);
    packed.writeUInt32BE(row.keyTo - row.keyFrom, at);
    packed.writeUInt32BE(recordBytesOf(row), at + 4);
    packed.writeUInt16BE(row.database, at + 8);
    at = putPart(packed, at + HEAD_BYTES, { bytes: row.nameBuffer, from: row.keyFrom, to: row.keyTo });
    if (row.isDeleted) continue;
    at = putPart(packed, putRecordHead(packed, at, row), { bytes: row.buffer, from: row.from, to: row.to });
  }
  return packed;
}

const nameEndOf = (packed: Buffer, at: number): number => at + HEAD_BYTES + packed.readUInt32BE(at);

/** Where the next row begins. */
export const packedEnd = (packed: Buffer, at: number): number =>
  nameEndOf(packed, at) + packed.readUInt32BE(at + 4);

export function packedKey(packed: Buffer, at: number): Key {
  const name = packed.toString('latin1', at + HEAD_BYTES, nameEndOf(packed, at)) as Key; // Any bytes can be a key.
  const database = packed.readUInt16BE(at + 8);
  return database === 0 ? name : keyElsewhere(database, name);
}

/** The row's record, or undefined if the key is deleted. */
export const packedRecord = (packed: Buffer, at: number): Buffer | undefined =>
  packed.readUInt32BE(at + 4) === 0
    ? undefined
    : packed.subarray(nameEndOf(packed, at), packedEnd(packed, at));
