/** Small Redis dumps for tests, put together by hand from their parts. */
import { Crc64 } from '../../../src/redis/rdb/crc64.ts';
import { DumpReader, type DumpRecord } from '../../../src/redis/dumps/reader.ts';

/** A part of a dump: bytes, single numbers, or a text as a string with its length. */
export type Part = Buffer | number | string;

export const bytesOf = (...parts: readonly Part[]): Buffer =>
  Buffer.concat(
    parts.map((part) => {
      if (typeof part === 'number') return Buffer.from([part]);
      return typeof part === 'string'
        ? Buffer.concat([lengthOf(part.length), Buffer.from(part, 'latin1')])
        : part;
    }),
  );

export function lengthOf(count: number): Buffer {
  if (count < 0x40) return Buffer.from([count]);
  if (count < 0x4000) return Buffer.from([0x40 | (count >> 8), count & 0xff]);
  const bytes = Buffer.from([0x80, 0, 0, 0, 0]);
  bytes.writeUInt32BE(count, 1);
  return bytes;
}

/** A whole dump of format 9, as Redis 5 writes it. */
export const dumpOf = (...parts: readonly Part[]): Buffer => sealed(Buffer.from('REDIS0009'), ...parts, 255);

/** With its checksum behind it. */
export function sealed(...parts: readonly Part[]): Buffer {
  const bytes = bytesOf(...parts);
  return Buffer.concat([bytes, new Crc64().update(bytes).bytes]);
}

/** Comes in pieces of this size. Throws if it is no whole dump. */
export function recordsIn(
  dump: Buffer,
  pieceBytes = dump.length,
  bytesMax = 1_000,
  textsMax?: number,
): readonly DumpRecord[] {
  const reader = new DumpReader({ bytesMax, ...(textsMax !== undefined && { textsMax }) });
  const records: DumpRecord[] = [];
  for (let at = 0; at < dump.length; at += pieceBytes)
    records.push(...reader.push(dump.subarray(at, at + pieceBytes)));
  reader.end();
  return records;
}
