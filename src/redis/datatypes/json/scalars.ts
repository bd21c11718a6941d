/** The JSON commands that modify a number, a string or a boolean in place. */
import { stepsFor } from './costs.ts';
import { Double, PerProtocol, type Reply } from '../../../common/reply.ts';
import { INTEGER_MAX, inRange } from '../../resp/parse/integer.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { changeEach, insertion, replacement } from './changes.ts';
import * as nodes from './document/node.ts';
import { noPathOr, refusal, wrongValueType } from './errors.ts';
import { existing, targetOf, valueIn } from './target.ts';
import { doubleText, isIntegerText, numberOf } from './text/numbers.ts';
import { unquoted } from './text/strings.ts';

const BAD_NUMBER = refusal('bad input number');
const NOT_FINITE = refusal('result is not a number');
const OVERFLOW = refusal('ERR numeric overflow');
const NO_NUMBER = noPathOr('does not contains a number');
const NO_STRING = noPathOr('not a string');
const NO_BOOLEAN = noPathOr('not a bool');
const NOT_A_STRING = wrongValueType('string');

interface Operation {
  /** Returns undefined if the result would not be an integer, or would be far too large. */
  readonly onIntegers: (one: bigint, other: bigint) => bigint | undefined;
  readonly onDoubles: (one: number, other: number) => number;
}

/** Parses a signed 64-bit integer. Returns undefined for any other number; a larger integer is treated as a double. */
function signedOf(text: string): bigint | undefined {
  const integer = isIntegerText(text) ? BigInt(text) : undefined;
  return integer !== undefined && integer <= INTEGER_MAX ? integer : undefined;
}

/**
 * Applies an operation to two numbers in compact text. An overflow is refused, as in Redis 8; RedisJSON 2 wraps around.
 */
function resultOf({ onIntegers, onDoubles }: Operation, one: string, other: string): string {
  const first = signedOf(one);
  const second = signedOf(other);
  if (first === undefined || second === undefined) {
    const double = onDoubles(Number(one), Number(other));
    if (!Number.isFinite(double)) throw NOT_FINITE;
    return doubleText(double);
  }
  const integer = onIntegers(first, second);
  if (integer === undefined || inRange(integer) === undefined) throw OVERFLOW;
  return String(integer);
}

/** The reply for a number in compact text, in RESP3 and in `JSON.RESP`. */
export const numberReply = (text: string): Reply =>
  signedOf(text) === undefined ? new Double(Number(text)) : numberOf(text);

function operandIn(arg: Buffer): string {
  const operand = nodes.nodeOf(valueIn(arg).text);
  if (!nodes.isNumber(operand)) throw BAD_NUMBER;
  return nodes.digitsOf(operand);
}

const arithmetic =
  (operation: Operation): Write =>
  (args, writeSet) => {
    const target = existing(targetOf(args, writeSet));
    let operand: string | undefined;
    const results = changeEach(target, writeSet, {
      takes: nodes.isNumber,
      change(match) {
        const result = resultOf(operation, nodes.digitsOf(match), (operand ??= operandIn(argument(args, 3))));
        return { splices: [replacement(match, Buffer.from(result))], result };
      },
    });
    const inResp3 = results.map((result) => (result === undefined ? undefined : numberReply(result)));
    if (!target.path.isLegacy)
      return new PerProtocol(
        Buffer.from(`[${results.map((result) => result ?? 'null').join(',')}]`),
        inResp3,
      );
    const last = results.findLast((result) => result !== undefined);
    return new PerProtocol(last === undefined ? NO_NUMBER.failure : Buffer.from(last), inResp3);
  };

export const numIncrBy = arithmetic({
  onIntegers: (one, other) => one + other,
  onDoubles: (one, other) => one + other,
});

export const numMultBy = arithmetic({
  onIntegers: (one, other) => one * other,
  onDoubles: (one, other) => one * other,
});

export const numPowBy = arithmetic({
  // An exponent above 63 overflows for every base but 0, 1 and -1, and would take long to compute.
  onIntegers: (base, power) =>
    power < 0n || (power > 63n && base * base > 1n)
      ? undefined
      : base ** (power > 63n ? 2n + (power % 2n) : power),
  onDoubles: (base, power) => base ** power,
});

const TRUE = Buffer.from('true');
const FALSE = Buffer.from('false');

export const toggle: Write = (args, writeSet) => {
  const target = existing(targetOf(args, writeSet));
  const results = changeEach(target, writeSet, {
    takes: nodes.isBoolean,
    change(match) {
      const isTrue = !nodes.isTrue(match);
      return { splices: [replacement(match, isTrue ? TRUE : FALSE)], result: Number(isTrue) };
    },
  });
  if (!target.path.isLegacy) return results;
  const last = results.findLast((result) => result !== undefined);
  return last === undefined ? NO_BOOLEAN.failure : last === 1 ? TRUE : FALSE;
};

/** The length of a string in UTF-8 bytes. */
export const lengthOfString = (string: nodes.Node): number => unquoted(nodes.textOf(string)).length;

function suffixIn(arg: Buffer): { readonly inner: Buffer; readonly length: number } {
  const { text } = valueIn(arg);
  if (!nodes.isString(nodes.nodeOf(text))) throw NOT_A_STRING;
  return { inner: text.subarray(1, -1), length: unquoted(text).length };
}

/** `key [path] value` */
export const strAppend: Write = (args, writeSet) => {
  const hasPath = args.length > 3;
  const target = existing(targetOf(hasPath ? args : args.slice(0, 2), writeSet));
  let suffix: ReturnType<typeof suffixIn> | undefined;
  const results = changeEach(target, writeSet, {
    takes: nodes.isString,
    change(match) {
      suffix ??= suffixIn(argument(args, hasPath ? 3 : 2));
      target.meter.spend(stepsFor(match.end - match.at));
      return {
        splices: [insertion(match.end - 1, suffix.inner)],
        result: lengthOfString(match) + suffix.length,
      };
    },
  });
  if (!target.path.isLegacy) return results;
  return results.findLast((result) => result !== undefined) ?? NO_STRING.failure;
};
