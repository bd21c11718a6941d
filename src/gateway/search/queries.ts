/** The commands that read an index, at a ring's gateway. */
import { Members, type Reply } from '../../common/reply.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import { wrongArity } from '../../redis/resp/errors.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { parseAggregate } from '../../redis/search/aggregation/aggregate.ts';
import { cursorStatsOf } from '../../redis/search/commands/info.ts';
import { tagFieldOf } from '../../redis/search/commands/queries.ts';
import { QUERY_MS_MAX, TIMED_OUT } from '../../redis/search/commands/running.ts';
import { UNKNOWN_INDEX } from '../../redis/search/commands/target.ts';
import { parseHybrid } from '../../redis/search/hybrid/request.ts';
import { sumOfFailures } from '../../redis/search/index/failure-counts.ts';
import { type Corpus, sumOfCorpora } from '../../redis/search/matching/corpus.ts';
import { isRankedBy } from '../../redis/search/results/order.ts';
import { parseSearch } from '../../redis/search/results/search.ts';
import { type Counted, needsCorpus } from '../../redis/search/ring/corpus-share.ts';
import { eachRowOf, type Gathered, inKeyOrder, rowsOf, totalOf } from '../../redis/search/ring/gathered.ts';
import type { Question } from '../../redis/search/ring/messages.ts';
import { mergeAggregate, mergeHybrid } from '../../redis/search/ring/pipeline-merge.ts';
import { mergeSearch } from '../../redis/search/ring/search-share.ts';
import { infoOf } from '../../redis/search/schema/info.ts';
import type { Work } from '../../redis/search/work.ts';
import type { Search } from './context.ts';
import { cover } from './covering.ts';
import type { SearchTask } from './search-task.ts';
import { type Index, queriedIndexOf } from './target.ts';

export function* gather(
  index: Index,
  question: Question = { kind: 'results', corpus: undefined },
): SearchTask<Gathered> {
  const { schema, catalog, memory } = index;
  return { schema, settings: catalog.settings, memory, shares: yield* cover(index, question) };
}

export function* corporaOf(index: Index, question: Question): SearchTask<readonly Corpus[]> {
  return (yield* cover(index, question)).flatMap(({ summary }) => summary.corpus ?? []);
}

/** Counts the query's terms first, if its results depend on that (protocol, Q23). */
function* gatherResults(index: Index, request: Counted, isScored: boolean): SearchTask<Gathered> {
  const { schema, catalog, memory } = index;
  if (!needsCorpus(request, schema, isScored)) return yield* gather(index);
  const parts = yield* corporaOf(index, { kind: 'corpus' });
  let corpus = yield* sumOfCorpora(parts, Math.max(1, catalog.settings.maxPrefixExpansions), memory);
  if (isScored && request.matchOptions.scorer === 'BM25STD.NORM') {
    const scores = (yield* corporaOf(index, { kind: 'highest', corpus })).map(
      ({ highestScore = 0 }) => highestScore,
    );
    corpus = { ...corpus, highestScore: Math.max(...scores) };
  }
  return yield* gather(index, { kind: 'results', corpus });
}

/** The gateway's part of a query has the same time limit as each slave's. */
export function* timed<Result>(
  { search, catalog }: Index,
  request: Pick<Counted, 'timeoutMs'>,
  work: Work<Result>,
): Work<Result> {
  const { clock } = search.state;
  const deadline =
    clock() + Math.min((request.timeoutMs ?? catalog.settings.timeoutMs) || Infinity, QUERY_MS_MAX);
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    if (clock() > deadline) throw TIMED_OUT;
    yield;
  }
}

export function* ftSearch(search: Search): SearchTask<Reply> {
  const index = yield* queriedIndexOf(search);
  const request = parseSearch(index.args, index.schema, index.catalog.settings);
  const { limit, flags, content } = request;
  const hasStyles = (content?.styles.length ?? 0) > 0;
  const isScored = limit.count > 0 && (isRankedBy(request) || flags.has('WITHSCORES') || hasStyles);
  const gathered = yield* gatherResults(index, request, isScored);
  return yield* timed(index, request, mergeSearch(request, gathered, search.protocol));
}

export function* ftAggregate(search: Search): SearchTask<Reply> {
  const { state, random } = search;
  const index = yield* queriedIndexOf(search);
  const { schema } = index;
  const request = parseAggregate(index.args, schema, index.catalog.settings);
  const gathered = yield* gatherResults(
    index,
    request,
    request.flags.has('ADDSCORES') || request.flags.has('WITHSCORES'),
  );
  const memory = search.account();
  const rows = yield* timed(index, request, mergeAggregate(request, { gathered, memory, random }));
  return yield* state.cursors.firstPage({ schema, rows }, request.cursor, memory, random);
}

export function* ftHybrid(search: Search): SearchTask<Reply> {
  const { state, random } = search;
  const index = yield* queriedIndexOf(search);
  const request = parseHybrid(index.args, index.schema, index.catalog.settings);
  const gathered = yield* gatherResults(index, request, true);
  return yield* timed(
    index,
    request,
    mergeHybrid(request, { gathered, memory: index.memory, random }, state.clock),
  );
}

export function* ftTagvals(search: Search): SearchTask<Reply> {
  if (search.args.length !== 3) return wrongArity(search.name);
  const index = yield* queriedIndexOf(search, UNKNOWN_INDEX);
  tagFieldOf(index.args, index.schema);
  const rows = yield* inKeyOrder(yield* rowsOf(yield* gather(index)), index.memory);
  const tags: Buffer[] = [];
  for (const [place, { key }] of rows.entries()) {
    if (key !== rows[place - 1]?.key) tags.push(bytesOfText(key));
    yield;
  }
  return new Members(tags);
}

const MGET = Buffer.from('FT.MGET');

export function* ftGet(search: Search): SearchTask<Reply> {
  const isSingle = search.name === 'ft.get';
  if (isSingle && search.args.length !== 3) return wrongArity(search.name);
  const index = yield* queriedIndexOf(search, UNKNOWN_INDEX);
  const documents = new KeyMap<Buffer | undefined, string>();
  for (const { key, reply } of eachRowOf(yield* gather({ ...index, args: index.args.with(0, MGET) }))) {
    documents.set(key, reply);
    yield;
  }
  const replies: Reply[] = [];
  for (const name of search.args.slice(2)) {
    const document = documents.get(name.toString('latin1'));
    index.memory.take(DECODED_FACTOR * (document?.length ?? 0));
    replies.push(document && decodeReply(document));
    yield;
  }
  return isSingle ? replies[0] : replies;
}

/** The memory of a decoded list of short strings, for each of its bytes. */
const DECODED_FACTOR = 16;

/** Sizes are those of the slaves' whole indexes, and so count each replica. */
export function* ftInfo(search: Search): SearchTask<Reply> {
  const index = yield* queriedIndexOf(search, 'Unknown index name');
  const gathered = yield* gather(index);
  const shares = gathered.shares.flatMap(({ summary }) => summary.stats ?? []);
  const slaves = [...new Map(gathered.shares.map(({ slave, summary }) => [slave, summary.stats])).values()];
  const sumOf = (name: 'docCount' | 'records' | 'bytes'): number =>
    slaves.reduce((sum, stats) => sum + (stats?.[name] ?? 0), 0);
  const highestOf = (name: 'terms' | 'uses'): number => Math.max(...shares.map((stats) => stats[name]));
  const progresses = shares.flatMap(({ progress }) => progress ?? []);
  return infoOf(index.schema, {
    documents: totalOf(gathered),
    docCount: sumOf('docCount'),
    records: sumOf('records'),
    bytes: sumOf('bytes'),
    terms: highestOf('terms'),
    uses: highestOf('uses'),
    progress: progresses.length === 0 ? undefined : Math.min(...progresses),
    dialects: new Set(shares.flatMap(({ dialects }) => dialects)),
    cursors: cursorStatsOf(search.state.cursors, index.schema.name),
    ...sumOfFailures(shares),
  });
}
