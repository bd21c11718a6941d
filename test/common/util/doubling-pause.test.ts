import { expect } from 'chai';

import { doublingPauseMs } from '../../../src/common/util/doubling-pause.ts';

describe('a doubling pause', () => {
  it('grows to its limit, and stays there when the power overflows', () => {
    const pauses = [0, 1, 2, 3, 32, 2_000].map((count) =>
      doublingPauseMs({ firstMs: 20, maxMs: 100 }, count),
    );
    expect(pauses).to.deep.equal([20, 40, 80, 100, 100, 100]);
  });
});
