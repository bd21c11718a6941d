/** The seeded documents and queries of `search.ts`. All are encoded before a clock starts, so that sending them costs little. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

import { below, prng, type Prng } from '../../src/common/util/prng.ts';
import { encodeCommand } from '../../src/redis/resp/writer.ts';
import type { Args } from '../support/clients/bulk-client.ts';

export interface Batch {
  readonly bytes: Buffer;
  readonly count: number;
}

const BATCH = 500;
const QUERIES = 1_000;
const VOCABULARY = 100_000;
const WORDS_PER_TEXT = 20;
const OWNERS = 1_000;
const PRICES = 1_000_000;
const TOPICS = 1_000;
const VECTOR_QUERIES = 40;
const NEAREST = 10;
export const STEPS_PER_THREAD = 10;

/** RediSearch would otherwise answer with a part of the result after 500 ms. */
const OPTIONS = ['TIMEOUT', '0', 'DIALECT', '2'];

const times = <Item>(length: number, itemOf: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => itemOf(at));

const batchesOf = (count: number, commandsOf: (at: number) => readonly Args[]): readonly Batch[] =>
  times(Math.ceil(count / BATCH), (batch) => {
    const from = batch * BATCH;
    const commands = times(Math.min(BATCH, count - from), (at) => commandsOf(from + at)).flat();
    return { bytes: Buffer.concat(commands.map(encodeCommand)), count: commands.length };
  });

function queriesOf(wordsOf: (random: Prng) => Args): readonly Buffer[] {
  const random = prng(1);
  return times(QUERIES, () => encodeCommand(wordsOf(random)));
}

const SYLLABLES = ['ba', 'de', 'fi', 'go', 'ku', 'lan', 'mer', 'nis', 'por', 'tum'];
const WORDS = times(VOCABULARY, (rank) => `${rank}`.replaceAll(/\d/g, (digit) => SYLLABLES[Number(digit)]));

/** Zipf's law: a word's probability is the inverse of its rank. */
const wordOf = (random: Prng, from = 1, to = VOCABULARY): string =>
  WORDS[Math.floor(from * (to / from) ** random.next())];

export const DOCUMENTS_INDEX =
  'FT.CREATE documents PREFIX 1 document: SCHEMA text TEXT owner TAG kind TAG SORTABLE price NUMERIC SORTABLE';

export function documentsOf(count: number): readonly Batch[] {
  const random = prng(2);
  return batchesOf(count, (at) => {
    const text = times(WORDS_PER_TEXT, () => wordOf(random)).join(' ');
    const rest = `owner o${below(random, OWNERS)} kind k${below(random, 20)} price ${below(random, PRICES)}`;
    return [['HSET', `document:${at}`, 'text', text, ...rest.split(' ')]];
  });
}

function rangeOf(random: Prng, share: number): string {
  const from = below(random, PRICES * (1 - share));
  return `@price:[${from} ${from + PRICES * share}]`;
}

const searchFor = (query: string): Args => ['FT.SEARCH', 'documents', query, ...OPTIONS];
const GROUPING = 'GROUPBY 1 @kind REDUCE COUNT 0 AS n REDUCE AVG 1 @price AS mean SORTBY 2 @n DESC'.split(
  ' ',
);

/** A tag and a range match a thousandth of the documents, and each word 0.2 to 15 %. An aggregation reads a hundredth. */
export const DOCUMENT_QUERIES: Readonly<Record<string, readonly Buffer[]>> = {
  tag: queriesOf((random) => searchFor(`@owner:{o${below(random, OWNERS)}}`)),
  range: queriesOf((random) => searchFor(rangeOf(random, 0.001))),
  words: queriesOf((random) => searchFor(times(2, () => wordOf(random, 10, 1_000)).join(' '))),
  aggregation: queriesOf((random) => [
    'FT.AGGREGATE',
    'documents',
    rangeOf(random, 0.01),
    ...GROUPING,
    ...OPTIONS,
  ]),
};

export const SETS = queriesOf((random) => ['SET', `string:${below(random, QUERIES)}`, 'v'.repeat(100)]);

export const vectorsIndexOf = (dimensions: number): string =>
  `FT.CREATE vectors PREFIX 1 vector: SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM ${dimensions} DISTANCE_METRIC COSINE`;

/** The vectors to store, which are drawn in order, and those to search for. */
export interface VectorSource {
  readonly dimensions: number;
  readonly targets: readonly Float32Array[];
  next(): Float32Array;
}

export interface Vectors {
  readonly batches: readonly Batch[];
  readonly queries: readonly Buffer[];
  /** For each query, the keys that a plain computation finds. */
  readonly nearest: readonly (readonly string[])[];
}

function productOf(one: Float32Array, other: Float32Array): number {
  let sum = 0;
  for (let at = 0; at < one.length; at += 1) sum += one[at] * other[at];
  return sum;
}

function withNoise(centre: Float32Array, random: Prng): Float32Array {
  const vector = centre.slice();
  for (let at = 0; at < vector.length; at += 1) vector[at] += random.next() - 0.5;
  return vector;
}

/** A vector is its topic plus noise of the same length. */
export function madeVectors(dimensions: number): VectorSource {
  const random = prng(3);
  const topics = times(TOPICS, () => withNoise(new Float32Array(dimensions), random));
  const next = (): Float32Array => withNoise(topics[below(random, TOPICS)], random);
  return { dimensions, targets: times(VECTOR_QUERIES, next), next };
}

const PICTURES = '/usr/share/datasets/fashion-mnist';
const SIDE = 28;
const IDX_HEAD_BYTES = 16;

/** The 70,000 pictures of Zalando's Fashion-MNIST, from Debian's `dataset-fashion-mnist`, and then the same mirrored. */
export function pictures(): VectorSource {
  const dimensions = SIDE * SIDE;
  const read = (name: string): Buffer =>
    gunzipSync(readFileSync(`${PICTURES}/${name}-images-idx3-ubyte.gz`)).subarray(IDX_HEAD_BYTES);
  const pixels = Buffer.concat([read('t10k'), read('train')]);
  const pictureAt = (at: number): Float32Array =>
    new Float32Array(pixels.subarray(at * dimensions, (at + 1) * dimensions));
  const stored = pixels.length / dimensions - VECTOR_QUERIES;
  let drawn = 0;
  const next = (): Float32Array => {
    const picture = pictureAt(VECTOR_QUERIES + (drawn % stored));
    if (drawn++ >= stored) times(SIDE, (row) => picture.subarray(row * SIDE, (row + 1) * SIDE).reverse());
    return picture;
  };
  return { dimensions, targets: times(VECTOR_QUERIES, pictureAt), next };
}

/** Redis' vector sets, with their defaults. */
export function vectorSetOf(count: number, { targets, next }: VectorSource): Omit<Vectors, 'nearest'> {
  const blobOf = ({ buffer }: Float32Array): Args => ['vectors', 'FP32', Buffer.from(buffer)];
  return {
    batches: batchesOf(count, (at) => [['VADD', ...blobOf(next()), `vector:${at}`]]),
    queries: targets.map((target) => encodeCommand(['VSIM', ...blobOf(target), 'COUNT', `${NEAREST}`])),
  };
}

export function vectorsOf(count: number, { targets, next }: VectorSource): Vectors {
  const best = targets.map((): { key: string; score: number }[] => []);
  const batches = batchesOf(count, (at) => {
    const key = `vector:${at}`;
    const vector = next();
    const length = Math.sqrt(productOf(vector, vector));
    best.forEach((list, query) => {
      const score = productOf(vector, targets[query]) / length;
      if (list.length === NEAREST && score <= list[NEAREST - 1].score) return;
      best[query] = [...list, { key, score }].sort((a, b) => b.score - a.score).slice(0, NEAREST);
    });
    return [['HSET', key, 'v', Buffer.from(vector.buffer)]];
  });
  const head = ['FT.SEARCH', 'vectors', `*=>[KNN ${NEAREST} @v $q]`, 'NOCONTENT', ...OPTIONS];
  const queries = targets.map(({ buffer }) =>
    encodeCommand([...head, 'PARAMS', '2', 'q', Buffer.from(buffer)]),
  );
  return { batches, queries, nearest: best.map((list) => list.map(({ key }) => key)) };
}

const checkpointIdOf = (at: number): string => `1f000000-0000-6000-8000-${`${at}`.padStart(12, '0')}`;

/** What LangGraph's `RedisSaver` stores for a step of a thread: the checkpoint, a channel's value, and a pending write. */
function checkpointOf(at: number, random: Prng): readonly Args[] {
  const thread = `thread${Math.floor(at / STEPS_PER_THREAD)}`;
  const step = at % STEPS_PER_THREAD;
  const id = checkpointIdOf(at);
  const messages = [{ role: 'user', content: times(2 * WORDS_PER_TEXT, () => wordOf(random)).join(' ') }];
  const names = { thread_id: thread, checkpoint_ns: '__empty__', checkpoint_id: id };
  const channel = { channel: 'messages', type: 'json', value: messages, ...names };
  const versions = { channel_versions: { messages: step + 1 }, versions_seen: {} };
  const documents = {
    [`checkpoint_blob:${thread}::messages:${step + 1}`]: { version: `${step + 1}`, ...channel },
    [`checkpoint_write:${thread}::${id}:task:0`]: { task_id: 'task', idx: 0, ...channel, checkpoint_ns: '' },
    [`checkpoint:${thread}::${id}`]: {
      parent_checkpoint_id: step === 0 ? null : checkpointIdOf(at - 1),
      checkpoint: { v: 4, id, ts: new Date(at).toISOString(), channel_values: { messages }, ...versions },
      metadata: { source: 'loop', step, parents: {} },
      checkpoint_ts: at,
      has_writes: 'true',
      source: 'loop',
      step,
      ...names,
    },
  };
  return Object.entries(documents).map(([key, value]) => ['JSON.SET', key, '$', JSON.stringify(value)]);
}

export function checkpointsOf(count: number): readonly Batch[] {
  const random = prng(4);
  return batchesOf(count, (at) => checkpointOf(at, random));
}
