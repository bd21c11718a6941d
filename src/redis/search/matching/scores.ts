/** The scores of matching rows. The formulas have RediSearch's order of operations and precision, so that ties are the same. */
import type { Snapshot } from '../index/snapshot.ts';
import { countBits } from '../text/document-frequencies.ts';
import type { TextIndex } from '../text/text-index.ts';
import type { Work } from '../work.ts';
import { type Cursor, cursorOf, scoredCountOf } from './cursor.ts';
import { evaluateOptionals } from './evaluation.ts';
import type { MatchOptions } from './options.ts';
import { matchedBy, type Plan } from './plan.ts';
import { Proximity } from './proximity.ts';
import type { Scorer } from './scorers.ts';
import { addStatistics, bm25Idf, plainIdf } from './statistics.ts';
import { Traversal } from './traversal.ts';

const K1 = Math.fround(1.2);
const K1_PLUS_ONE = Math.fround(K1 + 1);
const B = 0.5;

export function* scoresOf(
  plan: Plan,
  { scorer, payload }: MatchOptions,
  snapshot: Snapshot,
): Work<Float64Array> {
  const rows = matchedBy(plan);
  snapshot.memory.take(rows.length * Float64Array.BYTES_PER_ELEMENT);
  const scores = new Float64Array(rows.length);
  const traversal = new Traversal(snapshot);
  if (scorer === 'DOCSCORE') {
    yield* traversal.visit(rows, (row, place) => {
      scores[place] = snapshot.fields.scoreOf(row);
    });
  } else if (scorer === 'HAMMING') {
    for (const [place, row] of rows.entries()) {
      scores[place] = similarityOf(payload, payloadOf(row, snapshot));
      yield;
    }
  } else if (rows.length > 0 && !isAlwaysZero(scorer, snapshot)) {
    yield* evaluateOptionals(plan, snapshot);
    yield* addStatistics(plan, scorer === 'BM25STD' ? bm25Idf : plainIdf, snapshot);
    const cursor = yield* cursorOf(plan, traversal);
    const relevance = new Relevance(scorer, traversal);
    yield* traversal.visit(rows, (row, place) => {
      const root = cursor.moveTo(row);
      relevance.scoreRow(root, row);
      scores[place] = root.score;
    });
  }
  return scores;
}

/** The TFIDF scorers and BM25STD divide by a word count, so they give 0 in an index without text, which is common. */
const isAlwaysZero = (scorer: Scorer, { totalLength }: Snapshot): boolean =>
  totalLength === 0 && scorer !== 'BM25' && scorer !== 'DISMAX';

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
    const { definition, fields, totalLength, count } = traversal.snapshot;
    this.#scorer = scorer;
    this.#fields = fields;
    this.#text = fields.text;
    this.#proximity = new Proximity(traversal);
    this.#hasFrequencies = !definition.options.has('NOFREQS');
    this.#averageLength = totalLength / count;
  }

  scoreRow(root: Cursor, row: number): void {
    const scorer = this.#scorer;
    this.#scoreNode(root, row);
    if (scorer === 'DISMAX') return;
    root.score *= this.#fields.scoreOf(row);
    if (scorer === 'BM25STD') return;
    if (scorer !== 'BM25') {
      const norm = scorer === 'TFIDF' ? this.#text.topFrequencyOf(row) : this.#text.lengthOf(row);
      root.score = norm === 0 ? 0 : root.score / norm;
    }
    root.score /= this.#proximity.penaltyOf(root);
  }

  #scoreNode(node: Cursor, row: number): void {
    const count = scoredCountOf(node);
    if (count === 0) return this.#scoreLeaf(node, row);
    const takesBest = this.#scorer === 'DISMAX' && node.kind === 'union';
    let total = 0;
    for (let index = 0; index < count; index++) {
      const hit = node.hits[index] ?? node;
      this.#scoreNode(hit, row);
      total = takesBest ? Math.max(total, hit.score) : total + hit.score;
    }
    node.score = node.plan.weight * total;
  }

  #scoreLeaf(leaf: Cursor, row: number): void {
    const { weight, idf } = leaf.plan;
    const frequency = this.#frequencyOf(leaf);
    if (this.#scorer === 'BM25STD') {
      const damping = K1 * (1 - B + (B * this.#text.lengthOf(row)) / this.#averageLength);
      leaf.score = (weight * idf * frequency * K1_PLUS_ONE) / (frequency + damping);
    } else if (this.#scorer === 'BM25') {
      leaf.score = (weight * idf * frequency) / (frequency + K1 * (1 - B + B * this.#averageLength));
    } else {
      leaf.score = weight * frequency * (this.#scorer === 'DISMAX' ? 1 : idf);
    }
  }

  #frequencyOf({ kind, posting, fieldWeights }: Cursor): number {
    if (kind === 'word')
      return this.#hasFrequencies ? this.#text.occurrences.frequencyOf(posting, fieldWeights) : 1;
    if (kind === 'range') return this.#scorer === 'BM25STD' ? 0 : 1;
    return kind === 'tag' || kind === 'all' ? 1 : 0;
  }
}

function payloadOf(row: number, snapshot: Snapshot): Buffer | undefined {
  const { payloadField } = snapshot.definition;
  if (payloadField === undefined) return undefined;
  const document = snapshot.documentOf(row);
  return document.kind === 'HASH' ? document.get(payloadField) : undefined;
}

function similarityOf(wanted: Buffer | undefined, found: Buffer | undefined): number {
  if (wanted === undefined || wanted.length === 0 || wanted.length !== found?.length) return 0;
  return 1 / wanted.reduce((sum, byte, at) => sum + countBits(byte ^ (found[at] ?? 0)), 1);
}
