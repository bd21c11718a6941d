/** Which docs a query matches. */
import { expect } from 'chai';
import fc from 'fast-check';

import type { Snapshot } from '../../../../src/redis/search/index/snapshot.ts';
import { accountOf, finished } from '../structures/scopes.ts';
import { Corpus } from './corpus.ts';

const SEEDED = { seed: 7, numRuns: 150 };
const SCHEMA = 'SCHEMA a TEXT WEIGHT 2 b TEXT t TAG n NUMERIC';
const WORDS = ['ant', 'ape', 'apt', 'bee', 'cow'];

type Sample = Record<'a' | 'b' | 't' | 'n', string>;
type Condition = readonly [query: string, holds: (sample: Sample) => boolean];

const word = fc.constantFrom(...WORDS);
const text = fc.array(word, { minLength: 1, maxLength: 3 }).map((words) => words.join(' '));
const samples = fc.array(fc.record({ a: text, b: text, t: word, n: fc.nat(4).map(String) }));

const leaf = fc.oneof(
  word.map((one): Condition => [one, ({ a, b }) => `${a} ${b}`.includes(one)]),
  word.map((one): Condition => [`@b:${one}`, ({ b }) => b.includes(one)]),
  word.map((one): Condition => [`@t:{${one}|cow}`, ({ t }) => t === one || t === 'cow']),
  fc.nat(4).map((min): Condition => [`@n:[${min} inf]`, ({ n }) => Number(n) >= min]),
  fc.constant<Condition>(['@a:ap*', ({ a }) => a.includes('ap')]),
  fc
    .shuffledSubarray(WORDS, { minLength: 2, maxLength: 2 })
    .map((words): Condition => [`"${words.join(' ')}"`, ({ a, b }) => `${a} ${b}`.includes(words.join(' '))]),
);

function conditions(depth: number): fc.Arbitrary<Condition> {
  if (depth === 0) return leaf;
  const child = conditions(depth - 1);
  const pair = fc.tuple(child, child);
  return fc.oneof(
    leaf,
    pair.map(([[p, isP], [q, isQ]]): Condition => [`(${p}) (${q})`, (one) => isP(one) && isQ(one)]),
    pair.map(([[p, isP], [q, isQ]]): Condition => [`(${p})|(${q})`, (one) => isP(one) || isQ(one)]),
    pair.map(([[p, isP], [q]]): Condition => [`(${p}) ~(${q})`, isP]),
    child.map(([p, isP]): Condition => [`-(${p})`, (one) => !isP(one)]),
  );
}

const textsOf = (...texts: string[]): Corpus =>
  new Corpus(
    SCHEMA,
    texts.map((a) => ({ a })),
  );

const vectorOf = (value: number): Buffer => Buffer.from(Float32Array.of(value).buffer);

describe('a query', () => {
  it('matches the documents for which its condition holds', () => {
    const property = fc.property(samples, conditions(3), (all, [query, holds]) => {
      expect(new Corpus(SCHEMA, all).docIds(query)).to.eql(
        all.flatMap((one, docId) => (holds(one) ? [docId] : [])),
      );
    });
    fc.assert(property, SEEDED);
  });

  it('scores alike with invisible rows, and with rows that are added while it is paused', () => {
    const scorers = fc.constantFrom('TFIDF', 'BM25STD');
    const property = fc.property(samples, conditions(3), scorers, (all, [query], scorer) => {
      const corpus = new Corpus(SCHEMA, all);
      const grow = (): void => corpus.add({ a: 'apex ant', b: 'bee', t: 'cow', n: '3' });
      const matches = finished(
        corpus.match(
          query,
          { scorer },
          corpus.snapshot((docId) => docId % 3 > 0),
        ),
        grow,
      );
      const compacted = new Corpus(
        SCHEMA,
        all.filter((_, docId) => docId % 3 > 0),
      );
      expect([...finished(matches.scores(), grow)]).to.eql(compacted.scores(query, { scorer }));
    });
    fc.assert(property, SEEDED);
  });

  it('finds other forms of a word, unless it is verbatim', () => {
    const corpus = textsOf('walk', 'Walked', 'walking', 'wall');
    expect(corpus.docIds('walking')).to.eql([0, 1, 2]);
    expect(corpus.docIds('walking', { isVerbatim: true })).to.eql([2]);
  });

  it('stems each document in its own language', () => {
    const corpus = new Corpus('LANGUAGE_FIELD l SCHEMA a TEXT', [
      { a: 'Häuser' },
      { a: 'Häuser', l: 'german' },
    ]);
    expect(corpus.docIds('haus', { language: 'german' })).to.eql([1]);
  });

  it('allows as many words in between as its slop, where stop words do not count', () => {
    const corpus = textsOf('ant and the bee', 'bee ant', 'ant cow bee', 'ant cow cow bee');
    expect(corpus.docIds('ant bee', { slop: 0 })).to.eql([0, 1]);
    expect(corpus.docIds('ant bee', { slop: 1, isInOrder: true })).to.eql([0, 2]);
    expect(corpus.docIds('ant bee', { isInOrder: true })).to.eql([0, 2, 3]);
  });

  it('needs a slop of 99 to span two values of an array', () => {
    const corpus = new Corpus('SCHEMA a TEXT', [{}]);
    const index = corpus.fields.text;
    const values = [Buffer.from('ant'), Buffer.from('bee')];
    const texts = index.fields.map((field) => ({ field, values }));
    finished(index.add(0, texts, 'english'));
    expect([98, 99].map((slop) => corpus.docIds('ant bee', { slop }))).to.eql([[], [0]]);
  });

  it('warns if a prefix has too many visible terms', () => {
    const corpus = textsOf(...Array.from({ length: 201 }, (_, index) => `ab${index}`));
    const warningsIn = (snapshot: Snapshot) => finished(corpus.match('ab*', {}, snapshot)).warnings;
    expect(warningsIn(corpus.snapshot())).to.eql(['Max prefix expansions limit was reached']);
    expect(warningsIn(corpus.snapshot((docId) => docId > 0))).to.eql([]);
  });

  it('names the terms by which a row matches', () => {
    const matches = finished(textsOf('walked dog', 'walk').match('walk ~dog -cat'));
    const terms = finished(matches.termsOf(0)).map((term) => [term.text, term.isStem]);
    expect(terms).to.have.deep.members([
      ['walk', true],
      ['dog', false],
    ]);
  });

  it('is refused if it needs more memory than there is', () => {
    const corpus = textsOf('ant');
    const snapshot = { ...corpus.snapshot(), memory: accountOf(10_000) };
    expect(() => finished(corpus.match('an* '.repeat(100), {}, snapshot)))
      .to.throw()
      .with.nested.property('failure.text', 'LIMIT');
  });

  it('is refused if one document would hold the thread', () => {
    const corpus = textsOf(`${'ant '.repeat(1000)} cow bee`);
    expect(() => corpus.docIds(`${'ant '.repeat(200)} bee`, { slop: 0 }))
      .to.throw()
      .with.nested.property('failure.text')
      .match(/too often/);
  });

  describe('with vectors', () => {
    const schema = 'SCHEMA t TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';
    const distancesOf = (query: string): number[] => {
      const corpus = new Corpus(
        schema,
        ['x', 'x', 'y', 'y'].map((t, docId) => ({ t, v: vectorOf(docId) })),
      );
      const { docIds, distances } = finished(corpus.match(query, { params: new Map([['q', vectorOf(0)]]) }));
      return [...docIds.keys()].map(distances.get('d'));
    };

    it('takes the nearest among the rows of its filter', () => {
      expect(distancesOf('@t:{y}=>[KNN 1 @v $q AS d]')).to.eql([4]);
    });

    it('has no distance for a row that matches otherwise', () => {
      expect(distancesOf('@t:{y} | @v:[VECTOR_RANGE 0.5 $q]=>{$yield_distance_as: d}')).to.eql([
        0,
        undefined,
        undefined,
      ]);
    });
  });
});
