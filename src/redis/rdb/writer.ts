/**
 * Writes a Redis dump (RDB, version 9), which Redis 5 and later load. With functions it is version 10, for Redis 7.0 and later.
 *
 *     REDIS0009 │ AUX name value … │ FUNCTION2 text … │ SELECTDB 0 │ [expiry] key value … │ SELECTDB 1 … │ EOF │ CRC-64
 *
 * The pieces belong into the file in the order in which they are made. It does not know where they go.
 */
import type { KeyRecord } from '../../common/key-record.ts';
import { roomFor } from '../../common/util/short-copy.ts';
import { Crc64 } from './crc64.ts';
import { lengthOf, putText, textBytes, textOf } from './plain.ts';
import { putValue, typeNumberOf, valueBytesMax } from './value-writer.ts';

const [MAGIC, MAGIC_WITH_FUNCTIONS] = [Buffer.from('REDIS0009'), Buffer.from('REDIS0010')];
const OPCODE = { functions: 0xf5, aux: 0xfa, expiryMs: 0xfc, selectDb: 0xfe, end: 0xff } as const;

const EXPIRY_BYTES = 9;

export class DumpWriter {
  #sum = new Crc64();
  #database = 0;

  /** `about`: fields that Redis skips if it does not know them. `libraries`: the texts of those with functions. */
  begin(about: Readonly<Record<string, string | Buffer>>, libraries: readonly Buffer[] = []): Buffer {
    const fields = Object.entries(about).flatMap(([name, value]) => [
      Buffer.from([OPCODE.aux]),
      textOf(Buffer.from(name)),
      textOf(typeof value === 'string' ? Buffer.from(value) : value),
    ]);
    const functions = libraries.flatMap((text) => [Buffer.from([OPCODE.functions]), textOf(text)]);
    const magic = libraries.length === 0 ? MAGIC : MAGIC_WITH_FUNCTIONS;
    return this.#summed(Buffer.concat([magic, ...fields, ...functions, Buffer.from([OPCODE.selectDb, 0])]));
  }

  /** All of them are in one database. */
  records(records: readonly KeyRecord[]): Buffer {
    const [{ database = 0 } = {}] = records;
    if (database === this.#database) return this.#recordsOf(records);
    this.#database = database;
    return Buffer.concat([this.#summed(selecting(database)), this.#recordsOf(records)]);
  }

  #recordsOf(records: readonly KeyRecord[]): Buffer {
    const bytes = roomFor(records.reduce((sum, record) => sum + bytesMaxOf(record), 0));
    let at = 0;
    for (const record of records) {
      const { key, expiresAtMs } = record;
      if (expiresAtMs !== undefined) {
        bytes[at] = OPCODE.expiryMs;
        at = bytes.writeBigInt64LE(BigInt(expiresAtMs), at + 1);
      }
      bytes[at] = typeNumberOf(record);
      at = putValue(bytes, putText(bytes, at + 1, key), record);
    }
    return this.#summed(bytes.subarray(0, at));
  }

  /** A writer that goes on from here, whatever this one is given later. */
  copy(): DumpWriter {
    const copy = new DumpWriter();
    [copy.#sum, copy.#database] = [this.#sum.copy(), this.#database];
    return copy;
  }

  end(): Buffer {
    const end = this.#summed(Buffer.from([OPCODE.end]));
    return Buffer.concat([end, this.#sum.bytes]);
  }

  #summed(bytes: Buffer): Buffer {
    this.#sum.update(bytes);
    return bytes;
  }
}

/** The number is written like a length. */
const selecting = (database: number): Buffer =>
  Buffer.concat([Buffer.from([OPCODE.selectDb]), lengthOf(database)]);

const bytesMaxOf = (record: KeyRecord): number =>
  EXPIRY_BYTES + 1 + textBytes(record.key) + valueBytesMax(record);
