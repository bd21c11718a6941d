import { expect } from 'chai';

import { emptyHistogram, observe } from '../../../src/common/histogram.ts';
import type { Usage } from '../../../src/common/message/usage.ts';
import { Trends } from '../../../src/coordination/reporting/trends.ts';
import { statusOf } from '../../status/diagnosis/scenes.ts';

function trendBetween(before: Partial<Usage>, now: Partial<Usage>) {
  const trends = new Trends();
  trends.look(statusOf({ a: { usage: before } }), 0);
  return trends.look(statusOf({ a: { usage: now } }), 2_000);
}

const errors = (count: number) => ({ errors: ['OOM', 'NOSCRIPT'].map((name) => ({ name, count })) });

describe('the trends', () => {
  it('have no rates after one look, and nothing without reports', () => {
    expect(new Trends().look(statusOf(), 0)).to.deep.equal({ memoryMib: 128 });
    expect(new Trends().look(statusOf({ status: { slaves: [] } }), 0)).to.deep.equal({});
  });

  it('count errors and evictions per second, without redirections', () => {
    const trend = trendBetween({ ...errors(10), evictedKeys: 1 }, { ...errors(30), evictedKeys: 9 });
    expect(trend).to.include({ errors: 10, evictions: 4, writeP99Ms: undefined });
  });

  it('do not fall below 0 when a count is reset', () => {
    expect(trendBetween(errors(30), errors(0)).errors).to.equal(0);
  });

  it('have the p99 of the new writes only', () => {
    const before = emptyHistogram();
    for (let write = 0; write < 50; write += 1) observe(before, 900);
    const now = structuredClone(before);
    for (const ms of [...new Array<number>(98).fill(1), 20, 400]) observe(now, ms);
    expect(trendBetween({ writeDurations: before }, { writeDurations: now }).writeP99Ms).to.equal(25);
  });
});
