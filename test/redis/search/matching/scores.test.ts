/** The scores of each scorer. */
import { expect } from 'chai';

import type { Scorer } from '../../../../src/redis/search/matching/scorers.ts';
import { Corpus } from './corpus.ts';

const corpus = new Corpus('SCORE_FIELD rank SCHEMA title TEXT WEIGHT 3 body TEXT tag TAG size NUMERIC', [
  { title: 'green tea', body: 'tea leaves brewed in a pot', tag: 'hot,sweet', size: '1' },
  {
    title: 'coffee',
    body: 'green beans, roasted for brewing, unlike tea',
    tag: 'hot',
    size: '2',
    rank: '0.5',
  },
  { title: 'water', tag: 'cold', size: '3' },
]);

/** The scores of RediSearch 2.10. Those of BM25STD are calculated by the formula of 8.4. */
const SCORES: readonly (readonly [Scorer, string, readonly number[]])[] = [
  ['TFIDF', 'green tea', [1.75, 0.066666666667]],
  ['TFIDF.DOCNORM', 'green tea', [0.7, 0.022222222222]],
  ['BM25', 'green tea', [0.81944442532, 0.03333333223]],
  ['BM25STD', 'green tea', [1.433481324662, 0.430022237084]],
  ['DISMAX', 'green tea', [7, 2]],
  ['DOCSCORE', 'green tea', [1, 0.5]],
  ['TFIDF', '*', [0.25, 0.166666666667, 0.333333333333]],
  ['TFIDF', '@tag:{hot|sweet}', [0.75, 0.166666666667]],
  ['TFIDF', '@size:[2 3]', [0.166666666667, 0.333333333333]],
  ['TFIDF', 'brew ~pot', [0.75, 0.166666666667]],
  ['BM25STD', '*', [0.870503595086, 0.457466918012, 1.318801097512]],
  ['BM25STD', '@tag:{hot|sweet}', [1.26295520096, 0.215011118542]],
  ['BM25STD', '@size:[2 3]', [0, 0]],
  ['BM25STD', 'brew ~pot', [1.26295520096, 0.215011118542]],
  ['DISMAX', 'green|tea', [4, 1]],
  ['TFIDF', '(green tea)=>{$weight:2}', [3.5, 0.133333333333]],
  ['TFIDF', 'tea green brewed', [0.625, 0.1]],
  ['TFIDF', '*ea*', [0.5, 0.333333333333]],
  ['TFIDF', 'tea -pot', [0.166666666667]],
  ['TFIDF', 'tea @tag:{hot|cold}', [0.416666666667, 0.041666666667]],
];

describe('the scores of a search', () => {
  for (const [scorer, query, scores] of SCORES) {
    it(`are those of RediSearch for ${query} by ${scorer}`, () => {
      expect(corpus.scores(query, { scorer }).map((score) => Number(score.toFixed(12)))).to.eql(scores);
    });
  }

  it('count the bits in which payloads differ, by HAMMING', () => {
    const payloads = new Corpus('PAYLOAD_FIELD p SCHEMA a TEXT', [{ p: 'aa' }, { p: 'bc' }, { p: 'a' }, {}]);
    expect(payloads.scores('*', { scorer: 'HAMMING', payload: Buffer.from('aa') })).to.eql([1, 0.25, 0, 0]);
  });

  it('add up all matching children of a wide union', () => {
    const tags = Array.from({ length: 30 }, (_, index) => `t${index}`);
    const parts = tags.map((_, docId) =>
      tags.filter((_tag, index) => (index * 7 + docId) % (docId + 1) === docId),
    );
    const wide = new Corpus(
      'SCHEMA a TEXT t TAG',
      parts.map((part) => ({ a: 'x', t: part.join() })),
    );
    const scoresOf = (query: string): number[] => wide.scores(query, { scorer: 'BM25STD' });
    const sums = parts.map((part) => part.reduce((sum, tag) => sum + (scoresOf(`@t:{${tag}}`)[0] ?? 0), 0));
    expect(scoresOf(`@t:{${tags.join('|')}}`)).to.eql(sums);
  });
});
