/**
 * The options of SORT: `[BY pattern] [LIMIT offset count] [GET pattern …] [ASC|DESC] [ALPHA] [STORE destination]`.
 *
 * One names a key, and others make the command read keys that it does not name. So whoever asks where the keys of a command are,
 * or what its user may read, looks here, too. Each option may come again: GET adds a pattern, and of the others the last one counts.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import { notAnInteger, syntaxError } from '../../commands/errors.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { isWord } from '../../commands/parse/word.ts';

export interface SortOptions {
  /** The pattern of `BY`. Undefined: elements are sorted by themselves. */
  readonly by?: Buffer;
  /** After a `BY` without a star, which would be the same for all, elements keep their order. */
  readonly keepsOrder?: boolean;
  readonly gets: readonly Buffer[];
  readonly offset: number;
  /** Below 0: all. */
  readonly count: number;
  readonly isDescending?: boolean;
  /** By their bytes, and not by the numbers that they spell. */
  readonly isByText?: boolean;
  readonly destination?: Buffer;
}

interface Option {
  readonly word: string;
  /** How many words belong to it. */
  readonly values: number;
  readonly read: (value: Buffer, next: Buffer) => Partial<SortOptions> | Failure;
}

const limitOf: Option['read'] = (first, most) => {
  const [offset, count] = [integerOf(first), integerOf(most)];
  if (offset === undefined || count === undefined) return notAnInteger;
  return { offset: Number(offset), count: Number(count) };
};

const GET: Option = { word: 'get', values: 1, read: () => ({}) };
const STORE: Option = { word: 'store', values: 1, read: (destination) => ({ destination }) };

const OPTIONS: readonly Option[] = [
  { word: 'asc', values: 0, read: () => ({ isDescending: false }) },
  { word: 'desc', values: 0, read: () => ({ isDescending: true }) },
  { word: 'alpha', values: 0, read: () => ({ isByText: true }) },
  { word: 'limit', values: 2, read: limitOf },
  { word: 'by', values: 1, read: (by) => (by.includes('*') ? { by } : { keepsOrder: true }) },
  ...[GET, STORE],
];

/** `args` begins with the command's name. SORT_RO does not store. */
export function sortOptionsOf([name = EMPTY, , ...words]: readonly Buffer[]): SortOptions | Failure {
  const gets: Buffer[] = [];
  let options: SortOptions = { gets, offset: 0, count: -1 };
  let at = 0;
  while (at < words.length) {
    const [word = EMPTY, value = EMPTY, next = EMPTY] = words.slice(at, at + 3);
    const option = OPTIONS.find((one) => isWord(word, one.word));
    if (option === undefined || at + option.values >= words.length) return syntaxError;
    if (option === STORE && isWord(name, 'sort_ro')) return syntaxError;
    const read = option.read(value, next);
    if (read instanceof Failure) return read;
    if (option === GET) gets.push(value);
    else options = { ...options, ...read };
    at += 1 + option.values;
  }
  return options;
}

/** The key that SORT would write, whatever is wrong with its other words. */
export function destinationIn([, , ...words]: readonly Buffer[]): Buffer | undefined {
  let found: Buffer | undefined;
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? EMPTY;
    // As in Redis, what follows it may be an option again.
    if (isWord(word, STORE.word)) found = words[at + 1] ?? found;
    else at += OPTIONS.find((option) => isWord(word, option.word))?.values ?? 0;
  }
  return found;
}
