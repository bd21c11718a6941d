/**
 * The arguments of SCAN: `cursor [MATCH pattern] [COUNT count] [TYPE type]`. Those of HSCAN, SSCAN and ZSCAN are the same, but
 * have no type.
 */
import { Failure } from '../../../common/reply.ts';
import { notAnInteger, syntaxError } from '../errors.ts';
import { ArgumentParser } from './argument-parser.ts';

export interface ScanOptions {
  readonly cursor: bigint;
  /** Roughly how many keys to look at. */
  readonly count: number;
  readonly match: string;
  readonly type: string | undefined;
}

const invalidCursor = new Failure('ERR invalid cursor');

/** The default of Redis. */
const COUNT = 10;

/** Looking at more keys at once would delay other clients. */
const COUNT_MAX = 10_000;

export const scanOptionsOf = (args: readonly Buffer[]): ScanOptions | Failure =>
  optionsOf(args.slice(1), true);

/** From the cursor on. */
export const elementScanOptionsOf = (words: readonly Buffer[]): ScanOptions | Failure =>
  optionsOf(words, false);

function optionsOf(words: readonly Buffer[], hasTypes: boolean): ScanOptions | Failure {
  const parser = new ArgumentParser(words);
  const cursor = parser.text();
  if (!/^\d{1,20}$/.test(cursor)) return invalidCursor;
  let [count, match, type]: [number, string, string | undefined] = [COUNT, '*', undefined];
  while (parser.hasMore) {
    if (parser.take('match', 1)) match = parser.text();
    else if (hasTypes && parser.take('type', 1)) type = parser.text().toLowerCase();
    else if (parser.take('count', 1)) count = parser.atLeast(1, syntaxError, notAnInteger);
    else parser.fail();
  }
  return parser.finish({ cursor: BigInt(cursor), count: Math.min(COUNT_MAX, count), match, type });
}
