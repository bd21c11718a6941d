/**
 * Parses the few forms of RESP2 that the gateway must look into. Everything else passes through as bytes.
 *
 * The functions return undefined for anything that does not have exactly the expected form. Each parses one complete
 * reply; `redis/resp/scanner.ts` splits the stream into replies.
 */
export interface RespHeader {
  /** The announced length: bytes of a string or elements of an array; -1 for null. */
  readonly length: number;
  /** Where the content begins. */
  readonly end: number;
}

/** The maximum length of a header: a type byte, up to nine digits, and CRLF. */
const HEAD_BYTES_MAX = 12;

/** Reads `$12\r\n`, `*3\r\n` or `$-1\r\n` at `start`. */
export function headOf(raw: Buffer, start: number, mark: '$' | '*'): RespHeader | undefined {
  const found = /^(.)(-1|\d{1,9})\r\n/.exec(raw.toString('latin1', start, start + HEAD_BYTES_MAX));
  if (found?.[1] !== mark) return undefined;
  return { length: Number(found[2]), end: start + found[0].length };
}

/** Parses an array of exactly `count` bulk strings or nulls. */
export function bulksOf(raw: Buffer, count: number): readonly (Buffer | undefined)[] | undefined {
  const array = headOf(raw, 0, '*');
  if (array?.length !== count) return undefined;
  const values: (Buffer | undefined)[] = [];
  let at = array.end;
  while (values.length < count) {
    const bulk = headOf(raw, at, '$');
    if (bulk === undefined) return undefined;
    const isNull = bulk.length < 0;
    values.push(isNull ? undefined : raw.subarray(bulk.end, bulk.end + bulk.length));
    at = isNull ? bulk.end : bulk.end + bulk.length + 2;
  }
  return at === raw.length ? values : undefined;
}

/** `:12\r\n` → 12. */
export function countOf(raw: Buffer): number | undefined {
  const digits = /^:(\d{1,15})\r\n$/.exec(raw.toString('latin1', 0, 19))?.[1];
  return digits === undefined ? undefined : Number(digits);
}

const BULK = 0x24;
const LIST = 0x2a;
const NULL = 0x5f;
const NULL_BYTES = '$-1\r\n'.length;

/** Whether a reply is null, in RESP2 or RESP3. */
export const isNull = (raw: Buffer): boolean =>
  raw[0] === NULL || (raw.length === NULL_BYTES && raw[1] === 0x2d && (raw[0] === BULK || raw[0] === LIST));
