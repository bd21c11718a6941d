/**
 * The messages of a search in a ring (protocol, Q21 to Q24). A *share* is what one slave finds in some partitions.
 *
 *     PIAZZA INDEXES [name]               to partition 0  ─► a `Catalog` with that index, or with all
 *     PIAZZA SEARCHPART message args …    to any slave    ─► a `ShareStep`, unless the message says otherwise
 */
import type { Partition } from '../../../common/ids.ts';
import {
  bytes,
  f64,
  flag,
  latin1,
  type Layout,
  listOf,
  maybe,
  oneOf,
  partitionIndex,
  struct,
} from '../../../common/wire/layout.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { FailureStats } from '../index/failure-counts.ts';
import type { Corpus, Lookup, TermCount } from '../matching/corpus.ts';
import type { Failures, IndexStats } from '../schema/info.ts';
import { SEARCH_SETTINGS_PRESET } from '../settings.ts';
import { anyNumber } from './rows.ts';

export interface Definition {
  readonly name: string;
  /** The stored schema. */
  readonly record: Buffer;
  readonly serial: number;
}

/** Definitions as partition 0 had them at a position of its log. */
export interface Catalog {
  readonly epoch: number;
  readonly seq: number;
  readonly settings: SearchSettings;
  readonly definitions: readonly Definition[];
}

/** `corpus` counts the query's terms, and `highest` finds its highest score. `results` is what the command asks for. */
export type Question =
  | { readonly kind: 'corpus' }
  | { readonly kind: 'highest'; readonly corpus: Corpus | undefined }
  | { readonly kind: 'results'; readonly corpus: Corpus | undefined };

export interface ShareRequest {
  readonly kind: 'begin';
  readonly partitions: readonly Partition[];
  /** The catalog has only the index of the command. */
  readonly catalog: Catalog;
  readonly question: Question;
  readonly isResp3: boolean;
}

/** The committed log position at which a share has read a partition. */
export interface SnapshotPlace {
  readonly partition: Partition;
  readonly seq: number;
}

export type SearchMessage =
  | ShareRequest
  /** Any request for a job must name one of its partitions. */
  | { readonly kind: 'resume'; readonly job: string; readonly partition: Partition }
  /** Ends a job that will not be resumed. */
  | { readonly kind: 'drop'; readonly job: string }
  /** The reply is 1 if no round has written or sealed a key with one of the prefixes behind these positions (Y9). */
  | {
      readonly kind: 'check';
      readonly places: readonly SnapshotPlace[];
      readonly prefixes: readonly string[];
    }
  /** To the conductor. The reply is 1 if it begins no round until `unpause` or for `ms`, and 0 for "ask again". */
  | { readonly kind: 'pause'; readonly name: string; readonly ms: number }
  | { readonly kind: 'unpause'; readonly name: string }
  /** The whole catalog, so that indexes are built before their first search, and are dropped. */
  | { readonly kind: 'catalog'; readonly catalog: Catalog };

export type ShareStats = Pick<IndexStats, 'docCount' | 'terms' | 'records' | 'bytes' | 'uses' | 'progress'> &
  FailureStats & { readonly dialects: readonly number[] };

/** What follows the rows of a share. */
export interface Summary {
  /** The number of matches, or for FT.INFO of documents. */
  readonly total: number;
  /** The matches without a row that count for the total of FT.AGGREGATE, or that a drop has yet to delete. */
  readonly unsent?: number | undefined;
  readonly warnings?: readonly string[] | undefined;
  readonly corpus?: Corpus | undefined;
  readonly stats?: ShareStats | undefined;
}

export type ShareStep =
  /** Only the first step lists the partitions that the share covers. The last has a summary instead of a job. */
  | {
      readonly kind: 'rows';
      readonly covered: readonly Partition[];
      /** The committed log position of each of them. */
      readonly seqs: readonly number[];
      readonly count: number;
      readonly chunk: Buffer;
      readonly job: string | undefined;
      readonly summary: Buffer | undefined;
    }
  /** `again`: ask at once. `indexing`, `queued`: ask later. `refused`: the partitions or the job are not here. */
  | { readonly kind: 'again' }
  | { readonly kind: 'indexing' }
  | { readonly kind: 'queued' }
  | { readonly kind: 'refused' }
  /** The slave knows of a later change of the index. */
  | { readonly kind: 'changed' };

/** JSON writes the infinity of an unlimited setting as null. */
const settings: Layout<SearchSettings> = {
  sizeOf: (value) => latin1.sizeOf(JSON.stringify(value)),
  write: (writer, value) => latin1.write(writer, JSON.stringify(value)),
  read(reader) {
    try {
      const given: unknown = JSON.parse(latin1.read(reader), (_, value: unknown) => value ?? Infinity);
      return Object.assign({}, SEARCH_SETTINGS_PRESET, given);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      reader.refuse();
      return SEARCH_SETTINGS_PRESET;
    }
  },
};

export const CATALOG = struct<Catalog>({
  epoch: f64,
  seq: f64,
  settings,
  definitions: listOf(struct<Definition>({ name: latin1, record: bytes, serial: f64 })),
});

const termCount = struct<TermCount>({ text: latin1, documents: f64, isFound: flag });

const corpus = maybe(
  struct<Corpus>({
    count: f64,
    totalLength: f64,
    lookups: listOf(struct<Lookup>({ terms: listOf(termCount), isCut: flag })),
    highestScore: maybe(anyNumber),
  }),
);

const question = oneOf<Question>({
  corpus: {},
  highest: { corpus },
  results: { corpus },
});

const partitions = listOf(partitionIndex);

export const SEARCH_MESSAGE = oneOf<SearchMessage>({
  begin: { partitions, catalog: CATALOG, question, isResp3: flag },
  resume: { job: latin1, partition: partitionIndex },
  catalog: { catalog: CATALOG },
  drop: { job: latin1 },
  check: {
    places: listOf(struct<SnapshotPlace>({ partition: partitionIndex, seq: f64 })),
    prefixes: listOf(latin1),
  },
  pause: { name: latin1, ms: f64 },
  unpause: { name: latin1 },
});

const failures = struct<Failures>({ count: f64, lastMessage: latin1, lastKey: latin1 });

const placedFailures = listOf(struct<{ place: number; failures: Failures }>({ place: f64, failures }));

const listOfFailures = (byPlace: ShareStats['fieldFailures']): { place: number; failures: Failures }[] =>
  Array.from(byPlace, ([place, one]) => ({ place, failures: one }));

const fieldFailures: Layout<ShareStats['fieldFailures']> = {
  sizeOf: (byPlace) => placedFailures.sizeOf(listOfFailures(byPlace)),
  write: (writer, byPlace) => placedFailures.write(writer, listOfFailures(byPlace)),
  read: (reader) => new Map(placedFailures.read(reader).map((one) => [one.place, one.failures])),
};

const stats = struct<ShareStats>({
  docCount: f64,
  terms: f64,
  records: f64,
  bytes: f64,
  uses: f64,
  progress: maybe(f64),
  dialects: listOf(f64),
  failures: maybe(failures),
  fieldFailures,
});

export const SUMMARY = struct<Summary>({
  total: f64,
  unsent: maybe(f64),
  warnings: maybe(listOf(latin1)),
  corpus,
  stats: maybe(stats),
});

export const SHARE_STEP = oneOf<ShareStep>({
  rows: {
    covered: partitions,
    seqs: listOf(f64),
    count: f64,
    chunk: bytes,
    job: maybe(latin1),
    summary: maybe(bytes),
  },
  again: {},
  indexing: {},
  queued: {},
  refused: {},
  changed: {},
});
