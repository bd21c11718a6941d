/** The shares of a query at its gateway. Together they cover each partition exactly once. */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { Partition, SlaveId } from '../../../common/ids.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import { compareSortKeys, weightOf } from '../expressions/value.ts';
import { compareTexts } from '../matching/corpus.ts';
import { type Comparison, sortedPlaces } from '../results/sorting.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { VALUES_PER_STEP, type Work } from '../work.ts';
import type { Summary } from './messages.ts';
import { type Row, rowsIn } from './rows.ts';

const ROW_BYTES = 200;

export interface Share {
  readonly slave: SlaveId | undefined;
  readonly partitions: readonly Partition[];
  /** The log position at which each of them was read. */
  readonly seqs: readonly number[];
  readonly count: number;
  readonly chunks: readonly Buffer[];
  readonly summary: Summary;
}

export interface Gathered {
  readonly schema: IndexSchema;
  readonly settings: SearchSettings;
  /** The account of the shares, and of what is made from their rows. */
  readonly memory: MemoryAccount;
  readonly shares: readonly Share[];
}

export const totalOf = ({ shares }: Gathered): number =>
  shares.reduce((sum, { summary }) => sum + summary.total, 0);

export const warningsOf = ({ shares }: Gathered): readonly string[] => [
  ...new Set(shares.flatMap(({ summary }) => summary.warnings ?? [])),
];

/** Decodes one row at a time. */
export const eachRowOf = ({ shares }: Gathered): Generator<Row, void> =>
  rowsIn(shares.flatMap(({ chunks }) => chunks));

export function* rowsOf(gathered: Gathered): Work<Row[]> {
  const rows: Row[] = [];
  for (const row of eachRowOf(gathered)) {
    gathered.memory.take(ROW_BYTES + row.key.length + weightOf([row.values, row.columns, row.terms].flat()));
    if (rows.push(row) % VALUES_PER_STEP === 0 || row.values !== undefined) yield;
  }
  return rows;
}

export const tiesAmongRows =
  (rows: readonly Row[]): Comparison =>
  (a, b) =>
    compareTexts(rows[a]?.key ?? '', rows[b]?.key ?? '');

/** The first `count` rows in this order, with ties by key. */
export function* bestOf(
  rows: readonly Row[],
  count: number,
  compare: (a: Row, b: Row) => number,
  memory: MemoryAccount,
): Work<Row[]> {
  const rowAt = (place: number): Row => rows[place] as Row; // In bounds.
  const ties = tiesAmongRows(rows);
  const places = yield* sortedPlaces(
    rows.length,
    count,
    (a, b) => compare(rowAt(a), rowAt(b)) || ties(a, b),
    memory,
  );
  return Array.from(places, rowAt);
}

export const nearestOf = (rows: readonly Row[], count: number, memory: MemoryAccount): Work<Row[]> =>
  bestOf(rows, count, (a, b) => compareSortKeys(a.distance, b.distance, 1), memory);

export const inKeyOrder = (rows: readonly Row[], memory: MemoryAccount): Work<Row[]> =>
  bestOf(rows, rows.length, () => 0, memory);
