import { expect } from 'chai';

import { doubleText } from '../../../src/redis/lua/numbers.ts';

describe('a double', () => {
  // As printf('%.17g') writes them.
  for (const [value, text] of [
    [0.1, '0.10000000000000001'] as const,
    [3, '3'] as const,
    [-0, '-0'] as const,
    [1e17, '1e+17'] as const,
    [12345.678, '12345.678'] as const,
    [1e-5, '1.0000000000000001e-05'] as const,
    [1e16, '10000000000000000'] as const,
    [2 ** -25, '2.9802322387695312e-08'] as const,
    [-Infinity, '-inf'] as const,
    [NaN, 'nan'] as const,
  ])
    it(`is written as Redis does: ${text}`, () => {
      expect(doubleText(value)).to.equal(text);
    });
});
