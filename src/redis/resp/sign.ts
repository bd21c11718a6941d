/**
 * The first bytes of the types in RESP, and what their first lines may contain.
 *
 * The scanner finds the end of replies, the decoder reads them, and `ElementCursor` walks them. All use this file, so
 * that they agree on which bytes are invalid.
 */
const sign = (text: string): number => text.charCodeAt(0);

/** The first byte of a reply, which gives its type. */
export const SIGN = {
  simple: sign('+'),
  error: sign('-'),
  integer: sign(':'),
  bulk: sign('$'),
  array: sign('*'),
  null: sign('_'),
  boolean: sign('#'),
  double: sign(','),
  bigNumber: sign('('),
  bulkError: sign('!'),
  verbatim: sign('='),
  map: sign('%'),
  attribute: sign('|'),
  set: sign('~'),
  push: sign('>'),
} as const;

/** How to find the end of an element. */
export type Form = 'line' | 'bulk' | 'aggregate' | 'pairs' | 'attribute';

const formOf: Readonly<Record<keyof typeof SIGN, Form>> = {
  simple: 'line',
  error: 'line',
  integer: 'line',
  null: 'line',
  boolean: 'line',
  double: 'line',
  bigNumber: 'line',
  bulk: 'bulk',
  bulkError: 'bulk',
  verbatim: 'bulk',
  array: 'aggregate',
  set: 'aggregate',
  push: 'aggregate',
  map: 'pairs',
  attribute: 'attribute',
};

/** The form for each possible first byte. */
export const FORMS: readonly (Form | undefined)[] = Array.from({ length: 256 }, (_, byte) => {
  const names = Object.keys(formOf) as (keyof typeof SIGN)[]; // `Object.keys` loses the keys' type.
  const name = names.find((candidate) => SIGN[candidate] === byte);
  return name === undefined ? undefined : formOf[name];
});

/** The maximum nesting of a reply. `JSON.RESP` can nest 128 levels deep, and may be inside a transaction's reply. */
export const DEPTH_MAX = 160;

/** The maximum length of a status, error or number. Without a limit, a line that never ends would fill the memory. */
export const LINE_BYTES_MAX = 64 * 1024;

/** More digits than any valid length has. */
const LENGTH_DIGITS_MAX = 10;

const PLUS = 0x2b;
const MINUS = 0x2d;
const ZERO = 0x30;
const ONE = 0x31;
const TRUE = 0x74;
const FALSE = 0x66;

/** Whether the line between its first byte, at `at`, and its carriage return, at `stop`, is valid for its type. */
export function isLine(data: Buffer, at: number, stop: number): boolean {
  switch (data[at]) {
    case SIGN.integer:
    case SIGN.bigNumber:
      return isInteger(data, at + 1, stop);
    case SIGN.null:
      return stop === at + 1;
    case SIGN.boolean:
      return stop === at + 2 && (data[at + 1] === TRUE || data[at + 1] === FALSE);
    case SIGN.double:
      return isDouble(data.toString('latin1', at + 1, stop));
    default:
      return true;
  }
}

function isInteger(data: Buffer, from: number, stop: number): boolean {
  const first = data[from] === MINUS || data[from] === PLUS ? from + 1 : from;
  for (let at = first; at < stop; at += 1) {
    if (!isDigit(data[at])) return false;
  }
  return stop > first;
}

const isDouble = (text: string): boolean => /^([+-]?(\d+(\.\d*)?([eE][+-]?\d+)?|inf)|nan)$/.test(text);

/** A length or a count. -1 stands for null in RESP2. Undefined if it is invalid. */
export function lengthAt(data: Buffer, from: number, stop: number): number | undefined {
  if (stop - from > LENGTH_DIGITS_MAX || stop === from) return undefined;
  if (stop - from === 2 && data[from] === MINUS && data[from + 1] === ONE) return -1;
  let length = 0;
  for (let at = from; at < stop; at += 1) {
    const byte = data[at];
    if (!isDigit(byte)) return undefined;
    length = length * 10 + byte - ZERO;
  }
  return length;
}

const isDigit = (byte: number | undefined): byte is number =>
  byte !== undefined && byte >= ZERO && byte <= ZERO + 9;
