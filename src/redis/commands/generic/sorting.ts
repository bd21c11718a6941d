/**
 * SORT and SORT_RO, for lists, sets and sorted sets. The steps are: look up each element's sort key (BY), sort, apply
 * LIMIT, look up the GET patterns for each element, and either return the result or store it as a list (STORE).
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { key, type Key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { storeWhole } from '../../keyspace/whole-values.ts';
import { weightOf } from '../../resp/parse/double.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../../datatypes/row.ts';
import { type SortOptions, sortOptionsOf } from './sort-options.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { nameOf } from '../../keyspace/elements.ts';
import { isOfType } from '../../keyspace/entry.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { List } from '../../datatypes/list/list.ts';
import type { Items } from '../../keyspace/pages/items.ts';
import { itself, type Search, searchFor } from './sort-patterns.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { MemberSet } from '../../datatypes/set/member-set.ts';
import { SortedSet } from '../../datatypes/zset/sorted-set.ts';

const NO_NUMBER = new CommandError(new Failure("ERR One or more scores can't be converted into double"));

interface Sortable extends Pick<Items<Buffer>, 'length' | 'slice'> {
  readonly hasOrder: boolean;
}

/** @throws CommandError if the key holds a type that cannot be sorted. */
function elementsAt(name: Key, data: Data): Sortable {
  const found = data.entry(name);
  if (isOfType(found, SortedSet.type)) {
    const { members } = data.open(name, SortedSet);
    const slice: Sortable['slice'] = (...ends) => members.slice(...ends).map(({ member }) => member);
    return { hasOrder: true, length: members.length, slice };
  }
  const hasOrder = !isOfType(found, MemberSet.type);
  const items = hasOrder ? data.open(name, List).texts : data.open(name, MemberSet).listed;
  return { hasOrder, length: items.length, slice: (...ends) => items.slice(...ends) };
}

function sorted(elements: Sortable, options: SortOptions, data: Data): readonly Buffer[] {
  const { offset, count, isDescending = false, keepsOrder = false } = options;
  const { length, hasOrder } = elements;
  const from = Math.min(Math.max(0, offset), length);
  const to = count < 0 ? length : Math.min(length, from + count);
  if (!keepsOrder) return inOrder(elements.slice(), options, data).slice(from, to);
  // The order of a set depends on its encoding, so Redis sorts it anyway in scripts and with STORE.
  const isSorted = data.isInScript || options.destination !== undefined;
  if (!hasOrder && isSorted)
    return inOrder(elements.slice(), { isDescending, isByText: true }, data).slice(from, to);
  return isDescending && hasOrder
    ? elements.slice(length - to, length - from).toReversed()
    : elements.slice(from, to);
}

type Ordering = Pick<SortOptions, 'by' | 'isByText' | 'isDescending'>;

function inOrder(elements: readonly Buffer[], ordering: Ordering, data: Data): readonly Buffer[] {
  const { by, isByText = false, isDescending = false } = ordering;
  if (by !== undefined) data.rehearse(elements, [bounded(new ResultBudget(), searchFor(by))]);
  const search = by === undefined ? itself : bounded(new ResultBudget(), searchFor(by));
  const weigh = isByText ? weighedByText : weighedByNumber;
  const weighed = elements.map((element) => {
    noteWork();
    return weigh(element, search(element, data));
  });
  weighed.sort(isDescending ? (one, other) => -compare(one, other) : compare);
  return weighed.map(({ element }) => element);
}

/** An element with its sort key: first the number, then the text. */
interface Weighed {
  readonly element: Buffer;
  readonly number: number;
  /** A string with one character per byte, because strings compare faster than buffers. */
  readonly text: string;
}

type Weigh = (element: Buffer, weight: Buffer | undefined) => Weighed;

/** Elements without a weight come first. Elements with equal weights keep their order. */
const weighedByText: Weigh = (element, weight) =>
  weight === undefined ? { element, number: -1, text: '' } : { element, number: 0, text: nameOf(weight) };

/** @throws CommandError if the weight is not a number. */
const weighedByNumber: Weigh = (element, weight = EMPTY) => {
  const number = integerOf(weight) ?? weightOf(weight);
  if (number === undefined) throw NO_NUMBER;
  return { element, number: Number(number), text: nameOf(element) };
};

function compare(one: Weighed, other: Weighed): number {
  noteWork();
  if (one.number !== other.number) return one.number < other.number ? -1 : 1;
  if (one.text === other.text) return 0;
  return one.text < other.text ? -1 : 1;
}

/** The values of the GET patterns for each element, or the elements themselves if there is no GET. */
function found(
  elements: readonly Buffer[],
  { gets }: SortOptions,
  data: Data,
): readonly (Buffer | undefined)[] {
  if (gets.length === 0) return elements;
  const searchesWithin = (budget: ResultBudget): readonly Search[] =>
    gets.map((pattern) => bounded(budget, searchFor(pattern)));
  const searches = searchesWithin(new ResultBudget(elements.length * gets.length));
  data.rehearse(elements, searchesWithin(new ResultBudget()));
  return elements.flatMap((element) => searches.map((search) => search(element, data)));
}

/** Wraps a pattern lookup so that its results count towards the memory limit: every result may be a large value. */
const bounded =
  (budget: ResultBudget, search: Search): Search =>
  (element, data) => {
    const text = search(element, data);
    budget.add(text?.length ?? 0);
    return text;
  };

function replyTo(args: readonly Buffer[], options: SortOptions, data: Data): readonly (Buffer | undefined)[] {
  const elements = elementsAt(key(argument(args, 1)), data);
  return found(sorted(elements, options, data), options, data);
}

const sortReading: Read = (args, data) => {
  const options = sortOptionsOf(args);
  return options instanceof Failure ? options : replyTo(args, options, data);
};

const sort: Write = (args, writeSet) => {
  const options = sortOptionsOf(args);
  if (options instanceof Failure) return options;
  const texts = replyTo(args, options, writeSet);
  if (options.destination === undefined) return texts;
  const stored = texts.map((text) => text ?? EMPTY);
  storeWhole(writeSet, key(options.destination), {
    type: List.type,
    isOutgrown: false,
    texts: stored,
    scores: [],
  });
  return texts.length;
};

const remark = 'an empty weight is 0, as in Redis 7';

export const sorting: readonly Row[] = [
  write('sort', sort, 'Sort the elements of a list, a set or a sorted set, to read or to store them', {
    remark,
    event: 'sortstore',
    shaped: true,
  }),
  read('sort_ro', sortReading, 'Sort the elements of a list, a set or a sorted set', {
    remark,
    shaped: true,
  }),
];
