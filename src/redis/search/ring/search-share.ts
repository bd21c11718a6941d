/** FT.SEARCH in a ring: each slave sends its best results up to the end of the page, and the gateway merges them. */
import { EMPTY } from '../../../common/util/empty.ts';
import type { Reply } from '../../../common/reply.ts';
import { singleOf } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { match, nearnessOf } from '../matching/matches.ts';
import { byKey, byScore, isRankedBy, pageOf } from '../results/order.ts';
import { replyOfEncoded } from '../results/replies.ts';
import { headOf, resultsOf, type SearchRequest } from '../results/search.ts';
import { sortedPlaces } from '../results/sorting.ts';
import type { Work } from '../work.ts';
import { type Gathered, nearestOf, rowsOf, tiesAmongRows, totalOf, warningsOf } from './gathered.ts';
import type { Summary } from './messages.ts';
import type { Row } from './rows.ts';

export interface Output {
  readonly protocol: 2 | 3;
  send(row: Row): void;
}

/** With KNN, a slave cannot know which of its matches are among the nearest of the ring, so it sends them all. */
export function* searchShare(request: SearchRequest, snapshot: Snapshot, output: Output): Work<Summary> {
  const { query, limit } = request;
  const matches = yield* match(query, request.matchOptions, snapshot);
  const distanceAt = nearnessOf(query, matches);
  const count = distanceAt === undefined ? limit.offset + limit.count : Infinity;
  const settings =
    distanceAt === undefined ? snapshot.settings : { ...snapshot.settings, maxSearchResults: count };
  const wanted = { ...request, limit: { offset: 0, count: limit.count === 0 ? 0 : count } };
  const page = yield* pageOf(matches, wanted, { ...snapshot, settings });
  const results = yield* resultsOf({ request, snapshot, matches, page });
  for (const [index, place] of page.places.entries()) {
    const sortKey = page.sortKeyAt(place);
    output.send({
      key: snapshot.keyOf(matches.docIds[place] ?? 0).toString('latin1'),
      score: page.scores?.[place],
      distance: distanceAt?.(place),
      values: sortKey === undefined ? undefined : [singleOf(sortKey)],
      reply: results.encodedAt(index, output.protocol),
    });
    yield;
  }
  return { total: matches.docIds.length, warnings: matches.warnings };
}

export function* mergeSearch(request: SearchRequest, gathered: Gathered, protocol: 2 | 3): Work<Reply> {
  const { query, limit, sortBy, content, isCounted, isExpanded } = request;
  const { memory, settings } = gathered;
  const nearest = query.kind === 'nearest' ? query.count : undefined;
  const all = yield* rowsOf(gathered);
  const rows = nearest === undefined ? all : yield* nearestOf(all, nearest, memory);
  const ties = tiesAmongRows(rows);
  const compare = sortBy
    ? byKey((place) => rows[place]?.values?.[0], sortBy.isDescending, ties)
    : byScore(isRankedBy(request) ? rows.map(({ score = 0 }) => score) : undefined, ties);
  const end = Math.min(limit.offset + limit.count, settings.maxSearchResults);
  const places = (yield* sortedPlaces(rows.length, end, compare, memory)).subarray(limit.offset);
  const total = isCounted ? Math.min(totalOf(gathered), nearest ?? Infinity) : places.length;
  return replyOfEncoded(
    { total, warnings: warningsOf(gathered), isExpanded },
    Array.from(places, (place) => rows[place]?.reply ?? EMPTY),
    { width: headOf(request).length + Number(content !== undefined), protocol },
  );
}
