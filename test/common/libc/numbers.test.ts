import { expect } from 'chai';

import { doubleText } from '../../../src/common/libc/numbers.ts';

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
