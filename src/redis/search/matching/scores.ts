/**
 * The scores of matching docs. The formulas have RediSearch's order of operations and precision, so that ties are the
 * same.
 */
import type { Snapshot } from '../index/snapshot.ts';
import { setBitsIn } from '../../../common/util/bit-count.ts';
import type { TextIndex } from '../text/text-index.ts';
import type { Work } from '../work.ts';
import { type MatchIterator, iteratorOf, scoredCountOf } from './match-iterator.ts';
import { evaluateOptionals } from './evaluation.ts';
import type { MatchOptions } from './options.ts';
import { matchedBy, type Plan } from './plan.ts';
import { Proximity } from './proximity.ts';
import type { Scorer } from './scorers.ts';
import { addStatistics, bm25Idf, corpusOf, plainIdf } from './statistics.ts';
import { Traversal } from './traversal.ts';

const K1 = Math.fround(1.2);
const K1_PLUS_ONE = Math.fround(K1 + 1);

/** How much a document's length counts. */
const B = 0.5;
const STANDARD_B = 0.75;

/** BM25STD.TANH divides a score by this, so that usual scores lie in the steep part of the curve. */
const TANH_FACTOR = 4;

export function* scoresOf(plan: Plan, options: MatchOptions, snapshot: Snapshot): Work<Float64Array> {
  const { scorer } = options;
  if (scorer !== 'BM25STD.NORM' && scorer !== 'BM25STD.TANH')
    return yield* plainScoresOf(plan, options, snapshot);
  const scores = yield* plainScoresOf(plan, { ...options, scorer: 'BM25STD' }, snapshot);
  const traversal = new Traversal(snapshot);
  let highest = snapshot.lexicon?.corpus?.highestScore ?? 0;
  yield* traversal.visit(
    matchedBy(plan),
    (_, place) => void (highest = Math.max(highest, scores[place] ?? 0)),
  );
  yield* traversal.visit(matchedBy(plan), (_, place) => {
    const score = scores[place] ?? 0;
    scores[place] = scorer === 'BM25STD.TANH' ? Math.tanh(score / TANH_FACTOR) : score / (highest || 1);
  });
  return scores;
}

function* plainScoresOf(
  plan: Plan,
  { scorer, payload }: MatchOptions,
  snapshot: Snapshot,
): Work<Float64Array> {
  const docIds = matchedBy(plan);
  snapshot.memory.take(docIds.length * Float64Array.BYTES_PER_ELEMENT);
  const scores = new Float64Array(docIds.length);
  const traversal = new Traversal(snapshot);
  if (scorer === 'DOCSCORE') {
    yield* traversal.visit(docIds, (docId, place) => {
      scores[place] = snapshot.fields.scoreOf(docId);
    });
  } else if (scorer === 'HAMMING') {
    for (const [place, docId] of docIds.entries()) {
      scores[place] = similarityOf(payload, payloadOf(docId, snapshot));
      yield;
    }
  } else if (docIds.length > 0 && !isAlwaysZero(scorer, snapshot)) {
    yield* evaluateOptionals(plan, snapshot);
    yield* addStatistics(plan, scorer === 'BM25STD' ? bm25Idf : plainIdf, snapshot);
    const iterator = yield* iteratorOf(plan, traversal);
    const relevance = new Relevance(scorer, traversal);
    yield* traversal.visit(docIds, (docId, place) => {
      const root = iterator.moveTo(docId);
      relevance.scoreDoc(root, docId);
      scores[place] = root.score;
    });
  }
  return scores;
}

/** The TFIDF scorers and BM25STD divide by a word count, so they give 0 in an index without text, which is common. */
const isAlwaysZero = (scorer: Scorer, snapshot: Snapshot): boolean =>
  corpusOf(snapshot).totalLength === 0 && scorer !== 'BM25' && scorer !== 'DISMAX';

/**
 * Implements the scorers that depend on the query's terms. Each scoring method stores its result in the node's `score`.
 */
class Relevance {
  readonly #scorer: Scorer;
  readonly #fields: Snapshot['fields'];
  readonly #text: TextIndex;
  readonly #proximity: Proximity;
  readonly #hasFrequencies: boolean;
  readonly #averageLength: number;

  constructor(scorer: Scorer, traversal: Traversal) {
    const { schema, fields } = traversal.snapshot;
    const { totalLength, count } = corpusOf(traversal.snapshot);
    this.#scorer = scorer;
    this.#fields = fields;
    this.#text = fields.text;
    this.#proximity = new Proximity(traversal);
    this.#hasFrequencies = !schema.options.has('NOFREQS');
    this.#averageLength = totalLength / count;
  }

  scoreDoc(root: MatchIterator, docId: number): void {
    const scorer = this.#scorer;
    this.#scoreNode(root, docId);
    if (scorer === 'DISMAX') return;
    root.score *= this.#fields.scoreOf(docId);
    if (scorer === 'BM25STD') return;
    if (scorer !== 'BM25') {
      const norm = scorer === 'TFIDF' ? this.#text.topFrequencyOf(docId) : this.#text.lengthOf(docId);
      root.score = norm === 0 ? 0 : root.score / norm;
    }
    root.score /= this.#proximity.penaltyOf(root);
  }

  #scoreNode(node: MatchIterator, docId: number): void {
    const count = scoredCountOf(node);
    if (count === 0) return this.#scoreLeaf(node, docId);
    const takesBest = this.#scorer === 'DISMAX' && node.kind === 'union';
    let total = 0;
    for (let index = 0; index < count; index++) {
      const hit = node.hits[index] ?? node;
      this.#scoreNode(hit, docId);
      total = takesBest ? Math.max(total, hit.score) : total + hit.score;
    }
    node.score = node.plan.weight * total;
  }

  #scoreLeaf(leaf: MatchIterator, docId: number): void {
    const { weight, idf } = leaf.plan;
    const frequency = this.#frequencyOf(leaf);
    if (this.#scorer === 'BM25STD') {
      const damping = K1 * (1 - STANDARD_B + (STANDARD_B * this.#text.lengthOf(docId)) / this.#averageLength);
      leaf.score = (weight * idf * frequency * K1_PLUS_ONE) / (frequency + damping);
    } else if (this.#scorer === 'BM25') {
      leaf.score = (weight * idf * frequency) / (frequency + K1 * (1 - B + B * this.#averageLength));
    } else {
      leaf.score = weight * frequency * (this.#scorer === 'DISMAX' ? 1 : idf);
    }
  }

  #frequencyOf({ kind, posting, fieldWeights }: MatchIterator): number {
    if (kind === 'word')
      return this.#hasFrequencies ? this.#text.occurrences.frequencyOf(posting, fieldWeights) : 1;
    if (kind === 'range') return this.#scorer === 'BM25STD' ? 0 : 1;
    return kind === 'tag' || kind === 'all' ? 1 : 0;
  }
}

function payloadOf(docId: number, snapshot: Snapshot): Buffer | undefined {
  const { payloadField } = snapshot.schema;
  if (payloadField === undefined) return undefined;
  const document = snapshot.documentOf(docId);
  return document.kind === 'HASH' ? document.get(payloadField) : undefined;
}

function similarityOf(wanted: Buffer | undefined, found: Buffer | undefined): number {
  if (wanted === undefined || wanted.length === 0 || wanted.length !== found?.length) return 0;
  return 1 / wanted.reduce((sum, byte, at) => sum + setBitsIn(byte ^ (found[at] ?? 0)), 1);
}
