/**
 * Orders the results of FT.SEARCH. A *place* is an index into `Matches.docIds`, so a lower place means an older
 * document.
 */
import { fieldNamed } from '../schema/index-schema.ts';
import { compareSortKeys, singleOf, type Value, weightOf } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { DocIdList } from '../index/visible-docs.ts';
import type { Matches } from '../matching/matches.ts';
import { type Query, childrenOf } from '../query/query.ts';
import type { Work } from '../work.ts';
import { loaderOf } from './loading.ts';
import type { SearchRequest } from './search-request.ts';
import { type Comparison, sortedPlaces } from './sorting.ts';

/**
 * If at least this fraction of the matches is requested, sort keys are read so often that they are cached as strings.
 */
const KEPT_KEYS_SHARE_MIN = 0.01;

const LONG_KEY_BYTES = 4_096;

type KeyAt = (place: number) => Value | undefined;

export interface ResultPage {
  readonly places: Uint32Array;
  /** The score of each match, in the order of `Matches.docIds`; undefined if the request needs no scores. */
  readonly scores: Float64Array | undefined;
  readonly sortKeyAt: KeyAt;
}

export function* pageOf(matches: Matches, request: SearchRequest, snapshot: Snapshot): Work<ResultPage> {
  const {
    limit: { offset, count },
    sortBy,
    flags,
  } = request;
  const { length } = matches.docIds;
  const end = Math.min(offset + count, snapshot.settings.maxSearchResults, length);
  if (end <= offset) return { places: new Uint32Array(0), scores: undefined, sortKeyAt: noKey };
  const { compareKeys } = snapshot;
  const isRanked = isRankedBy(request);
  const needsScores = (isRanked && (length > 1 || compareKeys !== undefined)) || flags.has('WITHSCORES');
  const scores = needsScores ? yield* matches.scores() : undefined;
  const sortKeyAt = sortBy ? yield* sortKeysOf(sortBy.name, matches, request, snapshot) : noKey;
  const ties = tiesAmong(matches.docIds, snapshot);
  const compare = sortBy
    ? byKey(sortKeyAt, sortBy.isDescending, ties)
    : byScore(isRanked ? scores : undefined, ties);
  const places = yield* sortedPlaces(
    sortBy || isRanked || compareKeys ? length : end,
    end,
    compare,
    snapshot.memory,
  );
  return { places: places.subarray(offset), scores, sortKeyAt };
}

const noKey: KeyAt = () => undefined;

/** With WITHOUTCOUNT, results are ranked by score only if the query contains words. */
export const isRankedBy = ({ sortBy, isCounted, query }: SearchRequest): boolean =>
  sortBy === undefined && (isCounted || hasWords(query));

const hasWords = (query: Query): boolean => 'text' in query || childrenOf(query).some(hasWords);

const byPlace: Comparison = (a, b) => a - b;

/** The order of matches that are otherwise equal: the older first, or in a ring by key (protocol, Q14). */
export const tiesAmong = (docIds: DocIdList, { compareKeys }: Snapshot): Comparison =>
  compareKeys === undefined ? byPlace : (a, b) => compareKeys(docIds[a] ?? 0, docIds[b] ?? 0);

export function byScore(scores: ArrayLike<number> | undefined, ties: Comparison): Comparison {
  return scores === undefined ? ties : (a, b) => (scores[b] ?? 0) - (scores[a] ?? 0) || ties(a, b);
}

/** DESC also reverses the order of ties. */
export function byKey(keyAt: KeyAt, isDescending: boolean, ties: Comparison): Comparison {
  const sign = isDescending ? -1 : 1;
  let last = -1;
  let right: Value | undefined;
  return (a, b) => {
    const left = keyAt(a);
    // Cache the right-hand key, because most comparisons are against the worst result so far.
    if (b !== last) right = keyAt(b);
    last = b;
    return compareSortKeys(left, right, sign) || sign * ties(a, b);
  };
}

function* sortKeysOf(
  name: string,
  { docIds, distances }: Matches,
  { isMultiValued, limit }: SearchRequest,
  snapshot: Snapshot,
): Work<KeyAt> {
  const field = fieldNamed(snapshot.schema, name);
  if (field === undefined) return distances.get(name) ?? noKey;
  const indexed: KeyAt = (place) => snapshot.fields.sortValueOf(field, docIds[place] ?? 0);
  if (field.kind === 'NUMERIC') return indexed;
  if (field.flags.has('SORTABLE')) {
    const isFew = limit.offset + limit.count < docIds.length * KEPT_KEYS_SHARE_MIN;
    return isFew ? keepingLong(indexed, snapshot) : yield* kept(indexed, docIds.length, snapshot);
  }
  const load = loaderOf(name, snapshot, isMultiValued);
  const loaded = (docId = 0): Value | undefined => load(snapshot.documentOf(docId), docId);
  return yield* kept((place) => loaded(docIds[place]), docIds.length, snapshot);
}

/** Reads every sort key once, and returns a lookup into the cached keys. */
function* kept(keyAt: KeyAt, length: number, { memory }: Snapshot): Work<KeyAt> {
  const keys: (Value | undefined)[] = [];
  while (keys.length < length) {
    const value = keyAt(keys.length);
    const key = value === undefined ? undefined : singleOf(value);
    memory.take(weightOf(key));
    keys.push(key);
    yield;
  }
  return (place) => keys[place];
}

/** Caches only the long sort keys, since each comparison would otherwise copy them out of the index. */
function keepingLong(keyAt: KeyAt, { memory }: Snapshot): KeyAt {
  const long = new Map<number, string>();
  return (place) => {
    const key = long.get(place) ?? keyAt(place);
    if (typeof key === 'string' && key.length > LONG_KEY_BYTES && !long.has(place)) {
      memory.take(weightOf(key));
      long.set(place, key);
    }
    return key;
  };
}
