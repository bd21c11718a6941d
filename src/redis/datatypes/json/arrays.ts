/** The commands that change JSON arrays. */
import { stepsFor } from './costs.ts';
import type { Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write, WriteSet } from '../../keyspace/write-set.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import * as changes from './changes.ts';
import type { Change } from './changes.ts';
import { childAt, countOf, isArray, isEmpty, type Node, textOf } from './document/node.ts';
import { detached, type Splice } from './document/text.ts';
import { noPathOr, refusal } from './errors.ts';
import { expanded, expansionIn } from './expansion.ts';
import { keyOf } from './locations.ts';
import { checkNesting, existing, indexIn, type Target, targetOf, valueIn } from './target.ts';
import type { Compact } from './text/compact.ts';
import { listed } from './text/joining.ts';

const NO_ARRAY = noPathOr('not an array');
const OUT_OF_BOUNDS = refusal('ERR index out of bounds');
const LEGACY_FORMAT = refusal('Legacy paths are supported only with FORMAT STRINGS');

/** Parses JSON values, and joins them with commas for insertion into an array. */
function elementsIn(args: readonly Buffer[]): Compact {
  const values = args.map(valueIn);
  return {
    text: listed(values.map(({ text }) => text)),
    nesting: 1 + values.reduce((deepest, { nesting }) => Math.max(deepest, nesting), 0),
  };
}

/**
 * Changes each match that is an array. With a legacy path, returns only the result for the array that RedisJSON changes
 * last.
 * @throws CommandError if a legacy path matches no array.
 */
function changeArrays(
  target: Target,
  writeSet: WriteSet,
  change: (array: Node) => Change<Reply>,
  lastOf = lastChanged,
): Reply {
  const answering = target.path.isLegacy ? lastOf(target) : undefined;
  if (answering === -1) throw NO_ARRAY;
  const results = changes.changeEach(target, writeSet, { takes: isArray, change });
  return answering === undefined ? results : results[answering];
}

type Keys = readonly (Buffer | number)[];

/**
 * The index among the matches of the array that RedisJSON changes last, or -1. RedisJSON changes inner arrays before
 * outer ones, higher indices before lower ones, and members in the order of their names.
 */
function lastChanged({ matches, meter }: Target): number {
  let last: { readonly index: number; readonly keys: Keys } | undefined;
  for (const [index, match] of matches.entries()) {
    if (!isArray(match)) continue;
    const keys: (Buffer | number)[] = [];
    for (let node = match; node.parent !== undefined; node = node.parent) {
      meter.spend(stepsFor(node.at - node.childAt));
      keys.push(keyOf(node));
    }
    keys.reverse();
    if (last === undefined || !isChangedBefore(keys, last.keys)) last = { index, keys };
  }
  return last?.index ?? -1;
}

function isChangedBefore(one: Keys, other: Keys): boolean {
  for (const [depth, key] of one.entries()) {
    const otherKey = other[depth];
    if (otherKey === undefined) return true;
    const order =
      typeof key === 'number' || typeof otherKey === 'number'
        ? Number(otherKey) - Number(key)
        : key.compare(otherKey);
    if (order !== 0) return order < 0;
  }
  return false;
}

export const arrAppend: Write = (args, writeSet) => {
  const { text, nesting } = elementsIn(args.slice(3));
  const appended = args.length - 3;
  const append = (array: Node): Change<Reply> => {
    checkNesting(array, nesting);
    return {
      splices: [{ appended, ...changes.addition(array, text, !isEmpty(array)) }],
      result: countOf(array) + appended,
    };
  };
  return changeArrays(existing(targetOf(args, writeSet)), writeSet, append, ({ matches }) =>
    matches.findLastIndex(isArray),
  );
};

export const arrInsert: Write = (args, writeSet) => {
  const index = indexIn(argument(args, 3));
  const { text, nesting } = elementsIn(args.slice(4));
  const withComma = listed([text, EMPTY]);
  return changeArrays(existing(targetOf(args, writeSet)), writeSet, (array) => {
    const count = countOf(array);
    const place = index < 0 ? count + index : index;
    if (place < 0 || place > count) throw OUT_OF_BOUNDS;
    checkNesting(array, nesting);
    const next = childAt(array, place);
    const splice = next ? changes.insertion(next.at, withComma) : changes.addition(array, text, count > 0);
    return { splices: [splice], result: count + args.length - 4 };
  });
};

/** Resolves an array index. An index beyond either end is clamped to that end. */
export const nearest = (index: number, count: number): number =>
  Math.max(0, index < 0 ? count + index : Math.min(index, count - 1));

/** `key [FORMAT format] [path [index]]` */
export const arrPop: Write = (args, writeSet) => {
  const hasFormat = args.length > 3 && isKeyword(argument(args, 2), 'format');
  const expansion = hasFormat ? expansionIn(argument(args, 3), 'STRINGS') : undefined;
  const argv = hasFormat ? args.toSpliced(2, 2) : args;
  const index = argv.length > 3 ? indexIn(argument(argv, 3)) : -1;
  const target = existing(targetOf(argv, writeSet));
  if (expansion !== undefined && target.path.isLegacy) throw LEGACY_FORMAT;
  const budget = new ResultBudget();
  return changeArrays(target, writeSet, (array) => {
    const element = childAt(array, nearest(index, countOf(array)));
    if (element === undefined) return { splices: [], result: undefined };
    budget.add(element.end - element.at, 1);
    const result =
      expansion === undefined ? detached(textOf(element)) : expanded(element, { expansion, budget });
    return { splices: [changes.removalOfRun(element, element)], result };
  });
};

export const arrTrim: Write = (args, writeSet) => {
  const start = indexIn(argument(args, 3));
  const stop = indexIn(argument(args, 4));
  return changeArrays(existing(targetOf(args, writeSet)), writeSet, (array) => {
    const count = countOf(array);
    const first = start < count ? childAt(array, nearest(start, count)) : undefined;
    const last = childAt(array, nearest(stop, count));
    if (first === undefined || last === undefined || first.index > last.index)
      return { splices: [gap(array.at + 1, array.end - 1)], result: 0 };
    return {
      splices: [gap(array.at + 1, first.at), gap(last.end, array.end - 1)],
      result: 1 + last.index - first.index,
    };
  });
};

const gap = (from: number, to: number): Splice => ({ from, to, bytes: EMPTY });
