/**
 * The arguments of SCAN: `cursor [MATCH pattern] [COUNT count] [TYPE type]`. Those of HSCAN, SSCAN and ZSCAN are the same, but
 * have no type.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import { notAnInteger, syntaxError } from '../errors.ts';
import { integerOf } from './integer.ts';
import { isWord } from './word.ts';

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

function optionsOf([cursor = EMPTY, ...words]: readonly Buffer[], hasTypes: boolean): ScanOptions | Failure {
  const text = cursor.toString('latin1');
  if (!/^\d{1,20}$/.test(text)) return invalidCursor;
  let [count, match, type]: [number, string, string | undefined] = [COUNT, '*', undefined];
  for (let index = 0; index < words.length; index += 2) {
    const [word = EMPTY, value] = [words[index], words[index + 1]];
    if (value === undefined) return syntaxError;
    if (isWord(word, 'match')) match = value.toString('latin1');
    else if (hasTypes && isWord(word, 'type')) type = value.toString('latin1').toLowerCase();
    else if (isWord(word, 'count')) {
      const wanted = integerOf(value);
      if (wanted === undefined) return notAnInteger;
      if (wanted < 1) return syntaxError;
      count = Math.min(COUNT_MAX, Number(wanted));
    } else return syntaxError;
  }
  return { cursor: BigInt(text), count, match, type };
}
