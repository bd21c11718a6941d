/** The arithmetic of INCREX, on 64-bit integers and on long doubles. */
import { Double, Failure, type Reply } from '../../../common/reply.ts';
import { notAFloat, notAnInteger } from '../../resp/errors.ts';
import { inRange, INTEGER_MAX, INTEGER_MIN, integerOf } from '../../resp/parse/integer.ts';
import {
  formatLongDouble,
  isNegative,
  LARGEST,
  type LongDouble,
  longDoubleOf,
  negated,
  sumOfLongDoubles,
  ZERO,
} from '../../../common/libc/long-double.ts';

/**
 * The operations on one kind of number. A result may be out of range, which `fits` detects, but it can still be
 * compared.
 */
export interface Arithmetic<N> {
  readonly zero: N;
  readonly least: N;
  readonly most: N;
  /** The name of the keyspace event. */
  readonly event: string;
  /**
   * The error when the applied increment (the new value minus the old) is out of range, as can happen with SATURATE.
   */
  readonly overflow: Failure;
  stepOf(bytes: Buffer): N | Failure;
  boundOf(bytes: Buffer, option: string): N | Failure;
  storedOf(bytes: Buffer): N | Failure;
  sum(a: N, b: N): N;
  difference(a: N, b: N): N;
  isBelow(a: N, b: N): boolean;
  fits(value: N): boolean;
  /** Formats a value, which must be in range. */
  textOf(value: N): string;
  replyOf(value: N): Reply;
}

function bigintOf(bytes: Buffer): bigint | undefined {
  const value = integerOf(bytes);
  return value === undefined ? undefined : BigInt(value);
}

const integerNamed = (bytes: Buffer, name: string): bigint | Failure =>
  bigintOf(bytes) ?? new Failure(`ERR ${name} is not an integer or out of range`);

export const INTEGERS: Arithmetic<bigint> = {
  zero: 0n,
  least: INTEGER_MIN,
  most: INTEGER_MAX,
  event: 'incrby',
  overflow: new Failure('ERR applied increment would overflow'),
  stepOf: (bytes) => integerNamed(bytes, 'Increment'),
  boundOf: integerNamed,
  storedOf: (bytes) => bigintOf(bytes) ?? notAnInteger,
  sum: (a, b) => a + b,
  difference: (a, b) => a - b,
  isBelow: (a, b) => a < b,
  fits: (value) => inRange(value) !== undefined,
  textOf: String,
  replyOf: inRange,
};

const floatNamed = (bytes: Buffer, name: string): LongDouble | Failure =>
  longDoubleOf(bytes) ?? new Failure(`ERR ${name} is not a valid float`);

const finite = (value: LongDouble | Failure, name: string): LongDouble | Failure =>
  value instanceof Failure || value.kind === 'finite' ? value : new Failure(`ERR ${name} cannot be Infinity`);

const floatText = (value: LongDouble): string => (value.kind === 'finite' ? formatLongDouble(value) : 'inf');

const floatDifference = (a: LongDouble, b: LongDouble): LongDouble => sumOfLongDoubles(a, negated(b));

export const FLOATS: Arithmetic<LongDouble> = {
  zero: ZERO,
  least: negated(LARGEST),
  most: LARGEST,
  event: 'incrbyfloat',
  overflow: new Failure('ERR applied increment would be Infinity'),
  stepOf: (bytes) => finite(floatNamed(bytes, 'Increment'), 'BYFLOAT increment'),
  boundOf: floatNamed,
  storedOf: (bytes) => finite(longDoubleOf(bytes) ?? notAFloat, 'value'),
  sum: sumOfLongDoubles,
  difference: floatDifference,
  isBelow: (a, b) =>
    a.kind === 'infinite' && b.kind === 'infinite'
      ? a.negative && !b.negative
      : isNegative(floatDifference(a, b)),
  fits: ({ kind }) => kind === 'finite',
  textOf: floatText,
  replyOf(value) {
    const text = floatText(value);
    return new Double(Number(text), text);
  },
};
