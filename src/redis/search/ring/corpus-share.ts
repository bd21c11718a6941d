/** The rounds in which a ring counts a query's terms, before it runs the query (`../matching/corpus.ts`). */
import type { Snapshot } from '../index/snapshot.ts';
import { RecordingLexicon } from '../matching/corpus.ts';
import { match } from '../matching/matches.ts';
import { Planner } from '../matching/planner.ts';
import { childrenOf, type Query } from '../query/query.ts';
import type { QueryRequest } from '../results/query-options.ts';
import { type IndexSchema, isIndexedText } from '../schema/index-schema.ts';
import { DOCS_PER_STEP, type Work } from '../work.ts';
import type { Summary } from './messages.ts';

/** A request of FT.SEARCH, FT.AGGREGATE or FT.HYBRID. */
export type Counted = QueryRequest & { readonly vectorQuery?: Query };

const queriesOf = ({ query, vectorQuery }: Counted): readonly Query[] =>
  vectorQuery === undefined ? [query] : [query, vectorQuery];

/** Whether MAXPREFIXEXPANSIONS may choose among the terms of several slaves. */
function hasPatterns(query: Query): boolean {
  if (query.kind === 'tags') return query.patterns.some(({ kind }) => kind !== 'term');
  return 'text' in query ? query.kind !== 'term' : childrenOf(query).some(hasPatterns);
}

/** Whether the results depend on documents of other slaves. Most scorers give 0 in an index without text. */
export function needsCorpus(request: Counted, { fields }: IndexSchema, isScored: boolean): boolean {
  const { scorer } = request.matchOptions;
  const hasScores = fields.some(isIndexedText) || scorer === 'BM25' || scorer === 'DISMAX';
  const isRelative = scorer !== 'DOCSCORE' && scorer !== 'HAMMING' && hasScores;
  return (isScored && isRelative) || queriesOf(request).some(hasPatterns);
}

export function* corpusShare(request: Counted, snapshot: Snapshot): Work<Summary> {
  const { count, totalLength, memory } = snapshot;
  const lexicon = new RecordingLexicon(memory);
  for (const query of queriesOf(request))
    yield* new Planner(request.matchOptions, { ...snapshot, lexicon }).planOf(query);
  return { total: 0, corpus: { count, totalLength, lookups: lexicon.lookups, highestScore: undefined } };
}

/** Finds the score by which BM25STD.NORM divides. */
export function* highestShare({ query, matchOptions }: Counted, snapshot: Snapshot): Work<Summary> {
  const matches = yield* match(query, { ...matchOptions, scorer: 'BM25STD' }, snapshot);
  let highestScore = 0;
  for (const [place, score] of (yield* matches.scores()).entries()) {
    highestScore = Math.max(highestScore, score);
    if (place % DOCS_PER_STEP === 0) yield;
  }
  return { total: 0, corpus: { count: 0, totalLength: 0, lookups: [], highestScore } };
}
