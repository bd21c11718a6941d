/**
 * Evaluates a label query in one partition. The notes (`notes.ts`) cover only what is committed, so the series with
 * uncommitted writes are candidates, too. Each candidate is then read like any key, which checks its expiry and its
 * locks.
 */
import { databaseOf, type Key, key, keyBytes, nameOf } from '../../../../common/ids.ts';
import { noteWork } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { KeyMap } from '../../../../common/util/key-map.ts';
import type { Data } from '../../../keyspace/data.ts';
import type { AllKeys, Entry } from '../../../keyspace/entry.ts';
import { ResultBudget } from '../../../keyspace/result-budget.ts';
import { lastSampleOf, samplesOf } from '../ranges/selection.ts';
import type { Named } from '../rules/links.ts';
import { Series } from '../series.ts';
import { type LabelFilter, matches, wantedBy } from './filter.ts';
import { isSeries, notesIn } from './notes.ts';
import type { LabelQuery } from './query.ts';

/** A series that matches: its key, its encoded labels, and its packed samples (`../ranges/sample-list.ts`). */
export type Match = readonly [name: Buffer, labels: Buffer, samples: Buffer];

/** The keys of a partition. */
interface PartitionKeys extends Pick<AllKeys, 'committed' | 'database'> {
  readonly changed: Iterable<readonly [Key, Entry | undefined]>;
}

/** The elements that each series adds to a reply, besides its labels and samples. */
export const MATCH_ELEMENTS = 8;

export function matchesOf(query: LabelQuery, data: Data, keys: PartitionKeys): readonly Match[] {
  const budget = new ResultBudget();
  const found: Match[] = [];
  for (const name of candidatesOf(query.filter, keys)) {
    const match = matchOf(query, { name, data }, budget);
    if (match !== undefined) found.push(match);
  }
  return found;
}

export function matchOf(
  query: LabelQuery,
  { name, data }: Omit<Named, 'series'>,
  budget: ResultBudget,
): Match | undefined {
  noteWork();
  const series = isSeries(data.beside(name)) ? data.open(name, Series) : undefined;
  if (series === undefined || !matches(query.filter, series.labels)) return undefined;
  const labels = query.kind === 'keys' ? EMPTY : Buffer.from(series.labels);
  budget.add(name.length + labels.length, MATCH_ELEMENTS);
  return [keyBytes(name), labels, samplesFor(query, { name, series, data }, budget)];
}

export function candidatesOf(
  filter: LabelFilter,
  { committed, changed, database }: PartitionKeys,
): readonly Key[] {
  const names = new KeyMap<Key>();
  for (const [name, labels] of notesIn(committed, database, wantedBy(filter)))
    if (matches(filter, labels)) names.set(key(name), key(name));
  for (const [stored, entry] of changed) {
    noteWork();
    if (databaseOf(stored) === database && isSeries(entry)) names.set(nameOf(stored), nameOf(stored));
  }
  return names.list();
}

function samplesFor(query: LabelQuery, named: Named, budget: ResultBudget): Buffer {
  if (query.kind === 'keys') return EMPTY;
  if (query.kind === 'last') return lastSampleOf(named, query.isLatest, budget);
  const { range, grouping } = query;
  // As in Redis, a group is aggregated forwards, and reversed afterwards. That matters to `first` and `last`.
  const isTurned = grouping !== undefined && range.isReversed && range.aggregation !== undefined;
  return samplesOf(named, isTurned ? { ...range, isReversed: false, count: Infinity } : range, budget);
}
