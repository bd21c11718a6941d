import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { decodeReply } from '../../../../src/redis/resp/decoder.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { searchModel } from '../model.ts';

/** By words, `tea` ranks a before b. By vectors, 0 ranks c, b, d, a. */
const DOCUMENTS = { a: ['tea tea', 'x', 4], b: ['tea cup', 'x', 1], c: ['pot', 'y', 0], d: ['mug', 'x', 2] };

function shop(algorithm = 'FLAT', metric = 'L2') {
  const model = searchModel();
  const ask = (line: string, ...rest: readonly Buffer[]) =>
    decodeReply(encodeReply(model.answer([...line.split(' ').map((arg) => Buffer.from(arg)), ...rest]), 2));
  const bytesOf = (value) => Buffer.from(Float32Array.of(value).buffer);
  ask(`FT.CREATE i SCHEMA t TEXT g TAG v VECTOR ${algorithm} 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC ${metric}`);
  for (const [name, [text, tag, value]] of Object.entries(DOCUMENTS))
    ask(`HSET ${name} g ${tag} t`, Buffer.from(text), Buffer.from('v'), bytesOf(value));
  /** The total and the rows, with scores in three digits. */
  const hybrid = (line: string, value = 0): string => {
    const reply = ask(`FT.HYBRID i ${line} PARAMS 2 q`, bytesOf(value));
    if (reply instanceof Failure) return reply.text;
    const rows = reply[3].map((row) => row.join(' ').replace(/(\.\d{3})\d+/g, '$1'));
    return `${reply[1]}: ${rows.join(', ')}`;
  };
  return { ask, hybrid };
}

describe('FT.HYBRID', () => {
  const { ask, hybrid } = shop();

  for (const [line, rows] of Object.entries({
    'SEARCH tea VSIM @v $q COMBINE RRF 2 CONSTANT 0':
      '4: __key a __score 1.25, __key b __score 1, __key c __score 1, __key d __score 0.333',
    'SEARCH tea VSIM @v $q COMBINE RRF 4 CONSTANT 0 WINDOW 1 LOAD 1 @__key': '2: __key a, __key c',
    'SEARCH none VSIM @v $q KNN 2 K 2 FILTER @g:{x} YIELD_SCORE_AS near LOAD 1 @t':
      '2: near 0.5 t tea cup, near 0.2 t mug',
    'SEARCH none VSIM @v $q RANGE 2 RADIUS 1 FILTER 1 @g:{x} LOAD 1 @__key': '1: __key b',
    'SEARCH tea SCORER BM25STD.NORM VSIM @v $q COMBINE LINEAR 6 ALPHA 2 BETA 1 YIELD_SCORE_AS s LIMIT 0 1':
      '4: s 2.058 __key a',
    'SEARCH @g:{y} YIELD_SCORE_AS words VSIM @v $q KNN 2 K 1 LOAD 1 @g': '1: words 0 g y',
    'SEARCH pot VSIM @v $q KNN 2 K 1 LOAD 1 *': '1: g y t pot v \0\0\0\0',
    'SEARCH tea VSIM @v $q GROUPBY 1 @g REDUCE COUNT 0 AS n SORTBY 2 @n DESC': '2: g x n 3, g y n 1',
    'SEARCH tea VSIM @v $q FILTER * LOAD 2 @__key @g FILTER @g=="y"': '1: __key c g y',
  }))
    it(`answers ${line}`, () => {
      expect(hybrid(line)).to.equal(rows);
    });

  for (const [line, error] of Object.entries({
    'SEARCH tea VSIM @t $q': 'Expected a VECTOR field',
    'SEARCH tea VSIM @v $other': 'No such parameter',
    'SEARCH tea VSIM @v $q DIALECT 2': 'DIALECT is not supported',
    'SEARCH tea VSIM @v $q WITHCURSOR': 'not supported',
    'SEARCH tea VSIM @v $q COMBINE LINEAR 2 ALPHA 1': 'Missing value for BETA',
    'SEARCH tea VSIM @v $q COMBINE RRF 2 CONSTANT -1': 'outside acceptable bounds',
    'SEARCH tea VSIM @v $q COMBINE RRF 2 CONSTANT 100001': 'outside acceptable bounds',
    'SEARCH tea VSIM @v $q COMBINE RRF 2 WINDOW 10001': 'LIMIT',
    'SEARCH tea YIELD_SCORE_AS s VSIM @v $q YIELD_SCORE_AS s': 'more than once',
    'SEARCH @v:[VECTOR_RANGE\t1\t$q] VSIM @v $q': 'not allowed',
  }))
    it(`refuses ${line}`, () => {
      expect(hybrid(line)).to.include(error);
    });

  it('ranks by words alone if no distance can be computed', () => {
    const line = 'SEARCH pot SCORER BM25STD.NORM VSIM @v $q COMBINE LINEAR 4 ALPHA 1 BETA 1';
    expect(shop('FLAT', 'COSINE').hybrid(line, 0)).to.equal('1: __key c __score 1');
  });

  it('scores the greatest inner product best', () => {
    const line = 'SEARCH none VSIM @v $q COMBINE LINEAR 4 ALPHA 0 BETA 1 LIMIT 0 1';
    expect(shop('SVS-VAMANA', 'IP').hybrid(line, 1)).to.equal('4: __key a __score 2.5');
  });

  it('has scorers that map BM25STD into 0 to 1, for all queries', () => {
    const scoresOf = (scorer: string): number[] =>
      [2, 4].map((at) => Number(ask(`FT.SEARCH i tea NOCONTENT WITHSCORES SCORER ${scorer}`)[at].toString()));
    const [first, second] = scoresOf('BM25STD');
    expect(scoresOf('BM25STD.NORM')).to.deep.equal([1, second / first]);
    expect(scoresOf('BM25STD.TANH')).to.deep.equal([Math.tanh(first / 4), Math.tanh(second / 4)]);
  });
});
