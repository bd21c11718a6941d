import { expect } from 'chai';

import { ConcurrencyLimit } from '../../../src/common/wire/concurrency-limit.ts';

/** Replies that a client waits for, which has always as many commands under way as are taken. */
function answer(concurrencyLimit: ConcurrencyLimit, times: number, tookMs: number): void {
  for (let count = 0; count < times; count += 1) concurrencyLimit.onAnswered(tookMs, concurrencyLimit.size);
}

describe('a concurrency limit', () => {
  it('doubles with each round of quick replies, up to its most', () => {
    const concurrencyLimit = new ConcurrencyLimit(1_000, 500);
    const before = concurrencyLimit.size;
    answer(concurrencyLimit, before, 5);
    expect(concurrencyLimit.size).to.equal(2 * before);
    answer(concurrencyLimit, 5_000, 5);
    expect(concurrencyLimit.size).to.equal(1_000);
  });

  it('does not grow for a client that makes no use of it', () => {
    const concurrencyLimit = new ConcurrencyLimit(1_000, 500);
    const before = concurrencyLimit.size;
    for (let count = 0; count < 100; count += 1) concurrencyLimit.onAnswered(1, 1);
    expect(concurrencyLimit.size).to.equal(before);
  });

  it('shrinks while replies take long, and never to nothing', () => {
    const concurrencyLimit = new ConcurrencyLimit(1_000, 500);
    answer(concurrencyLimit, 10, 501);
    expect(concurrencyLimit.size).to.equal(54);
    answer(concurrencyLimit, 1_000, 501);
    expect(concurrencyLimit.size).to.equal(16);
    answer(concurrencyLimit, 1, 500);
    expect(concurrencyLimit.size).to.equal(17);
  });
});
