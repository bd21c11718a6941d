/** The packed forms of Redis, written by hand from what its sources say about them. Every character is a byte. */

const bytes = (...values: readonly number[]): Buffer => Buffer.from(values);
const latin = (text: string): Buffer => Buffer.from(text, 'latin1');

const low = (value: number | bigint, size: number): Buffer => {
  const room = Buffer.alloc(8);
  room.writeBigInt64LE(BigInt(value));
  return room.subarray(0, size);
};

/** The integer that Redis keeps instead of the text. */
const integerIn = (text: string): bigint | undefined =>
  /^(0|-?[1-9]\d{0,17})$/.test(text) ? BigInt(text) : undefined;

const fits = (value: bigint, size: number): boolean => BigInt.asIntN(8 * size, value) === value;

const sizeOf = (value: bigint, sizes: readonly number[]): number =>
  sizes.find((size) => fits(value, size)) ?? 8;

export function listpackOf(items: readonly string[]): Buffer {
  const parts = items.map((item) => {
    const data = listpackItem(item);
    return Buffer.concat([data, backLength(data.length)]);
  });
  const body = Buffer.concat(parts);
  return Buffer.concat([low(body.length + 7, 4), low(items.length, 2), body, bytes(0xff)]);
}

function listpackItem(item: string): Buffer {
  const value = integerIn(item);
  if (value === undefined) {
    const { length } = item;
    if (length < 64) return Buffer.concat([bytes(0x80 | length), latin(item)]);
    if (length < 4096) return Buffer.concat([bytes(0xe0 | (length >> 8), length & 0xff), latin(item)]);
    return Buffer.concat([bytes(0xf0), low(length, 4), latin(item)]);
  }
  if (value >= 0n && value < 128n) return bytes(Number(value));
  if (value >= -4096n && value < 4096n) {
    const bits = Number(BigInt.asUintN(13, value));
    return bytes(0xc0 | (bits >> 8), bits & 0xff);
  }
  const size = sizeOf(value, [2, 3, 4, 8]);
  return Buffer.concat([bytes([2, 3, 4, 8].indexOf(size) + 0xf1), low(value, size)]);
}

/** Seven bits a byte, the highest first, and all but the first with a mark. */
function backLength(length: number): Buffer {
  const size = [128, 16_383, 2_097_151, 268_435_455].filter((limit) => length >= limit).length + 1;
  return Buffer.from(
    Array.from({ length: size }, (_, at) => ((length >> (7 * (size - 1 - at))) & 127) | (at === 0 ? 0 : 128)),
  );
}

export function ziplistOf(items: readonly string[]): Buffer {
  const parts: Buffer[] = [];
  let before = 0;
  for (const item of items) {
    const head = before < 254 ? bytes(before) : Buffer.concat([bytes(254), low(before, 4)]);
    const part = Buffer.concat([head, ziplistItem(item)]);
    parts.push(part);
    before = part.length;
  }
  const body = Buffer.concat(parts);
  const tail = 10 + body.length - before;
  return Buffer.concat([low(body.length + 11, 4), low(tail, 4), low(items.length, 2), body, bytes(0xff)]);
}

function ziplistItem(item: string): Buffer {
  const value = integerIn(item);
  if (value === undefined) {
    const { length } = item;
    if (length < 64) return Buffer.concat([bytes(length), latin(item)]);
    if (length < 16_384) return Buffer.concat([bytes(0x40 | (length >> 8), length & 0xff), latin(item)]);
    return Buffer.concat([bytes(0x80), low(length, 4).reverse(), latin(item)]);
  }
  if (value >= 0n && value <= 12n) return bytes(0xf1 + Number(value));
  const size = sizeOf(value, [1, 2, 3, 4, 8]);
  const heads: Readonly<Record<number, number>> = { 1: 0xfe, 2: 0xc0, 3: 0xf0, 4: 0xd0, 8: 0xe0 };
  return Buffer.concat([bytes(heads[size] ?? 0), low(value, size)]);
}

export function intsetOf(items: readonly string[]): Buffer {
  const values = items.map(BigInt);
  const size = Math.max(...values.map((value) => sizeOf(value, [2, 4, 8])));
  return Buffer.concat([low(size, 4), low(items.length, 4), ...values.map((value) => low(value, size))]);
}

/** Fields and values in turn. Each value has two bytes behind it that are not used. */
export function zipmapOf(items: readonly string[]): Buffer {
  const lengthOf = (item: string): Buffer =>
    item.length < 254 ? bytes(item.length) : Buffer.concat([bytes(254), low(item.length, 4)]);
  const parts = items.map((item, index) =>
    index % 2 === 0
      ? Buffer.concat([lengthOf(item), latin(item)])
      : Buffer.concat([lengthOf(item), bytes(2), latin(item), bytes(7, 7)]),
  );
  return Buffer.concat([bytes(Math.min(254, items.length / 2)), ...parts, bytes(0xff)]);
}
