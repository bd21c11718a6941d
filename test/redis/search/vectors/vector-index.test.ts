import { expect } from 'chai';
import fc from 'fast-check';

import { below, prng, type Prng } from '../../../../src/common/util/prng.ts';
import type { VectorField } from '../../../../src/redis/search/schema/index-schema.ts';
import { distanceOf, normalize } from '../../../../src/redis/search/vectors/distance.ts';
import { decodeVector } from '../../../../src/redis/search/vectors/elements.ts';
import { fieldOf, floats, hashOf, jsonOf, pairsOf, Scene } from './scene.ts';

const METRICS = ['L2', 'IP', 'COSINE'] as const;
const ODD_SCALES = [0, NaN, Infinity, 1e-320, 1e-160, 1e-44, 1e-22, 1e17, 1e19, 1e38, 1e99, 1e160];

const fields = fc
  .record({
    metric: fc.constantFrom(...METRICS),
    type: fc.constantFrom('FLOAT32', 'FLOAT64', 'FLOAT16', 'BFLOAT16'),
    dimensions: fc.constantFrom(1, 2, 3, 15, 32, 70),
  })
  .map(fieldOf);

const shapes = fc.record({
  offset: fc.constantFrom(0, 1, 1e5),
  spread: fc.constantFrom(1, 1, 1e-3, 1e-7, 1e-22, 1e12),
  levels: fc.constantFrom(3, 1e6),
  oddShare: fc.constantFrom(0, 0.05, 0.6),
});

type Shape = typeof shapes extends fc.Arbitrary<infer Value> ? Value : never;

function blobOf(
  { type, dimensions }: VectorField,
  { offset, spread, levels, oddShare }: Shape,
  random: Prng,
): Buffer {
  const scale = random.next() < oddShare ? (ODD_SCALES[below(random, ODD_SCALES.length)] ?? 0) : 1;
  const values = new Float64Array(dimensions).map(
    () => scale * (offset + spread * (below(random, levels) / (levels - 1) - 0.5)),
  );
  if (type === 'FLOAT64') return Buffer.from(values.buffer);
  const blob = floats(values);
  // The upper half of a float is some number in either of the short types.
  return type === 'FLOAT32' ? blob : Buffer.from(blob.filter((_, at) => at % 4 >= 2));
}

const rankOf = ([, distance = 0]: number[]): number => (Number.isNaN(distance) ? Infinity : distance);

/** Overlapping parts of one run of numbers, far from the origin. */
function blobsOf(count: number, dimensions: number): Buffer[] {
  const random = prng(3);
  const run = floats(Array.from({ length: count + dimensions }, () => 3 + random.next()));
  return Array.from({ length: count }, (_, at) => run.subarray(4 * at, 4 * (at + dimensions)));
}

describe('a vector index', () => {
  it('answers as if it read all documents, also while it grows', () => {
    fc.assert(
      fc.property(fields, shapes, fc.noBias(fc.nat()), (field, shape, seed) => {
        const random = prng(seed);
        const blobs = Array.from({ length: below(random, seed % 8 === 0 ? 3000 : 60) }, () =>
          blobOf(field, shape, random),
        );
        const scene = new Scene(field, blobs.map(hashOf));
        const docIds = [...blobs.keys()].filter((docId) => random.next() < 0.8 || !scene.hidden.add(docId));
        const among =
          random.next() < 0.5 ? undefined : Uint32Array.from(docIds.filter(() => random.next() < 0.5));
        const target = blobOf(field, shape, random);
        const decode = (blob = target): Float64Array => normalize(decodeVector(blob, field), field);
        const all = Array.from(among ?? docIds, (docId) => [
          docId,
          distanceOf(decode(blobs[docId]), decode(), field),
        ]);
        const count = below(random, 30);
        const nearest = all.toSorted((a, b) => rankOf(a) - rankOf(b) || 0).slice(0, count);
        const radius = rankOf(nearest.at(-1) ?? []);
        expect(pairsOf(scene.inRange(target, radius, among))).to.deep.equal(
          all.filter(([, distance = 0]) => distance <= radius),
        );
        expect(pairsOf(scene.nearest(target, count, among), () => scene.add(hashOf(target)))).to.deep.equal(
          all.filter((pair) => nearest.includes(pair)),
        );
      }),
    );
  });

  it('rounds distances to 32 bits', () => {
    const distances = METRICS.map((metric) => {
      const scene = new Scene(fieldOf({ metric }), [hashOf(floats([0.1, 0.7]))]);
      return pairsOf(scene.nearest(floats([0.3, 0.2]), 1))[0]?.[1]?.toPrecision(12);
    });
    expect(distances).to.deep.equal(['0.290000021458', '0.829999983311', '0.333205163479']);
  });

  it('counts a document once, by its nearest vector, also across pages', () => {
    const many = Array.from({ length: 1500 }, (_, at) => [at / 1024, 0]);
    const scene = new Scene(
      fieldOf({}),
      [
        many,
        [],
        [
          [9, 0],
          [3, 0],
        ],
        [[4, 0]],
      ].map(jsonOf),
    );
    expect(pairsOf(scene.nearest(floats([1, 0]), 2)).join(' ')).to.equal('0,0 2,4');
    expect(pairsOf(scene.nearest(floats([1, 0]), 1, Uint32Array.of(1, 2, 3)))).to.deep.equal([[2, 4]]);
  });

  it('reads one of many equal vectors, and prefers the oldest', () => {
    const scene = new Scene(fieldOf({}), Array(1000).fill(hashOf(floats([1, 2]))));
    expect(pairsOf(scene.nearest(floats([1, 0]), 2)).join(' ')).to.equal('0,4 1,4');
    expect(scene.reads).to.equal(1);
  });

  it('reads few documents, although the first vector is huge', () => {
    const [target = floats([]), ...blobs] = blobsOf(3000, 32);
    for (const metric of METRICS) {
      const scene = new Scene(
        fieldOf({ metric, dimensions: 32 }),
        [floats(Array(32).fill(1e9)), ...blobs].map(hashOf),
      );
      expect(pairsOf(scene.nearest(target, 10))).to.have.length(10);
      expect(scene.reads, metric).to.be.below(150);
    }
  });

  it('finds near vectors among many without a graph', () => {
    const blobs = blobsOf(50_000, 256);
    const scene = new Scene(fieldOf({ algorithm: 'HNSW', dimensions: 256 }), blobs.map(hashOf));
    const docIds = [5, 2000, 20_000, 49_999];
    const mean = Array.from({ length: 256 }, (_, at) =>
      docIds.reduce((sum, docId) => sum + (blobs[docId]?.readFloatLE(4 * at) ?? 0) / docIds.length, 0),
    );
    expect(pairsOf(scene.nearest(floats(mean), 4)).map(([docId]) => docId)).to.deep.equal(docIds);
  });

  it('takes little memory for few vectors', () => {
    expect(new Scene(fieldOf({ dimensions: 768 }), []).memory.bytes).to.equal(0);
    expect(new Scene(fieldOf({ dimensions: 768 }), blobsOf(3, 768).map(hashOf)).memory.bytes).to.be.below(
      20_000,
    );
  });
});
