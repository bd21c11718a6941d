/** Doubles as Redis reads them: what a Redis 7.0 said to ZADD and ZCOUNT. */
import { expect } from 'chai';

import { doubleOf, endOf, weightOf } from '../../../../src/redis/resp/parse/double.ts';

const read = (texts: readonly string[], reader: typeof doubleOf): readonly (number | undefined)[] =>
  texts.map((text) => reader(Buffer.from(text, 'latin1')));

describe('a double', () => {
  it('has the spellings of C', () => {
    const texts = ['1', '+1.5', '1.', '.5', '-2e3', '0x1p3', '-0x.8', 'inf', '-Infinity', '0e9', '5e-324'];
    expect(read(texts, doubleOf)).to.deep.equal([
      1,
      1.5,
      1,
      0.5,
      -2_000,
      8,
      -0.5,
      Infinity,
      -Infinity,
      0,
      Number.MIN_VALUE,
    ]);
  });

  it('is neither something else nor out of range', () => {
    const texts = ['', ' 1', '1 ', '1\0', 'x', '1x', '1e', '0x', '.', 'nan', '1e400', '-1e400', '1e-400'];
    expect(new Set(read(texts, doubleOf))).to.deep.equal(new Set([undefined]));
  });

  it('may be out of range, be empty, and have blanks before it as the end of a range', () => {
    const texts = ['', ' 1', '1\0x', '1e400', '-1e400', '1e-400', '1 ', ' ', 'nan', 'x'];
    expect(read(texts, endOf)).to.deep.equal([
      0,
      1,
      1,
      Infinity,
      -Infinity,
      0,
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('has the same spellings for SORT, but all its digits', () => {
    const texts = ['', ' 1', '1\0x', 'inf', '0e9', '1e400', '1e-400', '1e-310', '1 ', ' ', 'nan', 'x'];
    expect(read(texts, weightOf)).to.deep.equal([
      0,
      1,
      1,
      Infinity,
      0,
      undefined,
      undefined,
      undefined,
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
  });
});
