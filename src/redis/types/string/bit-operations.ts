/** BITOP. A source that is shorter than the longest one, or absent, counts as zeros. */
import { key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { syntaxError } from '../../commands/errors.ts';
import { type Row, write } from '../../commands/row.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/draft.ts';

type Combine = (a: number, b: number) => number;

/** `bytes`: the length of the longest source, and of the result. */
type Operation = (sources: readonly Buffer[], bytes: number) => Buffer;

const and: Combine = (a, b) => a & b;
const or: Combine = (a, b) => a | b;
const xor: Combine = (a, b) => a ^ b;
const onlyFirst: Combine = (a, b) => a & ~b;

/** Changes `result`, and returns it. */
function merge(result: Buffer, source: Buffer, combine: Combine): Buffer {
  noteProgress();
  for (let place = 0; place < result.length; place += 1)
    result[place] = combine(result[place] ?? 0, source[place] ?? 0);
  return result;
}

const folded =
  (combine: Combine): Operation =>
  ([first = EMPTY, ...others], bytes) =>
    others.reduce((result, source) => merge(result, source, combine), Buffer.concat([first], bytes));

/** Combines the union of the other sources with the first one. */
const againstFirst =
  (combine: Combine): Operation =>
  ([first = EMPTY, ...others], bytes) =>
    merge(folded(or)(others, bytes), first, combine);

const inExactlyOne: Operation = (sources, bytes) => {
  const [seen, repeated] = [Buffer.alloc(bytes), Buffer.alloc(bytes)];
  for (const source of sources) {
    merge(repeated, merge(Buffer.from(seen), source, and), or);
    merge(seen, source, or);
  }
  return merge(seen, repeated, onlyFirst);
};

const OPERATIONS: ReadonlyMap<string, Operation> = new Map<string, Operation>([
  ['AND', folded(and)],
  ['OR', folded(or)],
  ['XOR', folded(xor)],
  ['NOT', ([only = EMPTY], bytes) => merge(Buffer.alloc(bytes, 0xff), only, xor)],
  ['DIFF', folded(onlyFirst)],
  ['DIFF1', againstFirst(onlyFirst)],
  ['ANDOR', againstFirst(and)],
  ['ONE', inExactlyOne],
]);

function checkSources(word: string, count: number): Failure | undefined {
  if (word === 'NOT' && count !== 1)
    return new Failure('ERR BITOP NOT must be called with a single source key.');
  if (count > 1 || !['DIFF', 'DIFF1', 'ANDOR'].includes(word)) return undefined;
  return new Failure(`ERR BITOP ${word} must be called with at least two source keys.`);
}

const bitop: Write = (args, draft) => {
  const word = argument(args, 1).toString('latin1').toUpperCase();
  const operation = OPERATIONS.get(word);
  if (operation === undefined) return syntaxError;
  const failure = checkSources(word, args.length - 3);
  if (failure !== undefined) return failure;
  const target = key(argument(args, 2));
  const sources = args.slice(3).map((name) => draft.get(key(name))?.value ?? EMPTY);
  const bytes = sources.reduce((most, { length }) => Math.max(most, length), 0);
  if (bytes === 0) draft.delete(target);
  else draft.set(target, operation(sources, bytes));
  return bytes;
};

export const bitOperations: Row = write(
  'bitop',
  bitop,
  'Combine the bits of several values, and store the result',
);
