/**
 * Some releases of Redis and Valkey expect a shorter back length than all others behind a listpack's item of certain
 * lengths. They take such a stream from RESTORE, and crash when it is read.
 */

const ITEM_BYTES = [16_378, 2_097_146];

/** The first byte of an item that is a long string. Its length follows in 32 bits. */
const LONG_STRING = 0xf0;

/** `about` has the fields of INFO. Valkey also reports a version of Redis. */
export function misreadsStreams(about: Pick<ReadonlyMap<string, string>, 'get'>): boolean {
  const valkey = about.get('valkey_version');
  if (valkey !== undefined) return /^9\.1\.[0-2]$/.test(valkey);
  return /^8\.(8\.[0-4]|10\.[0-3])$/.test(about.get('redis_version') ?? '');
}

/** The length of an item in the payload of Piazza's DUMP that those releases misread, if there is one. */
export const misreadBytesIn = (payload: Buffer): number | undefined =>
  ITEM_BYTES.find((bytes) => {
    const head = Buffer.alloc(5, LONG_STRING);
    head.writeUInt32LE(bytes, 1);
    return payload.includes(head);
  });
