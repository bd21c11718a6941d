import { expect } from 'chai';

import { doubleText, general, numberIn } from '../../../src/common/libc/numbers.ts';
import { below, prng } from '../../../src/common/util/prng.ts';

describe('a double', () => {
  for (const [value, text] of [
    [0.1, '0.1'] as const,
    [3, '3'] as const,
    [-0, '-0'] as const,
    [1e17, '100000000000000000'] as const,
    [2 ** 62, '4611686018427387904'] as const,
    [-1.23456789e19, '-1.23456789e+19'] as const,
    [-(2 ** 70), '-1180591620717411300000'] as const,
    [12345.678, '12345.678'] as const,
    [1700000000.1234567, '1.7000000001234567e+9'] as const,
    [0.00123456789, '0.00123456789'] as const,
    [1e-6, '0.000001'] as const,
    [-1.234e-6, '-1.234e-6'] as const,
    [-Infinity, '-inf'] as const,
    [NaN, 'nan'] as const,
  ])
    it(`is written as Redis does: ${text}`, () => {
      expect(doubleText(value)).to.equal(text);
    });
});

describe('a random number', () => {
  it('is read from its digits as JavaScript reads it', () => {
    const random = prng(1);
    for (let count = 0; count < 500; count += 1) {
      const text = Array.from({ length: 1 + below(random, 20) }, () => below(random, 10)).join('');
      expect(numberIn(text), text).to.equal(Number(text));
    }
  });

  it('is written by %g as by %#g, without the trailing zeros', () => {
    const random = prng(1);
    for (let count = 0; count < 1_000; count += 1) {
      const value = Number(`${below(random, 2_000) - 1_000}e${below(random, 30) - 10}`);
      const digits = 1 + below(random, 17);
      const whole = general(value, digits, true);
      expect(general(value, digits)).to.equal(whole.replace(/(?:\.|(\.\d*[1-9]))0*(?=e|$)/, '$1'));
    }
  });
});
