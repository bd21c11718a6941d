/** Percentiles of the times of a command. */
import { expect } from 'chai';

import { LatencyHistogram } from '../../../../src/redis/frontend/info/latency-histogram.ts';

describe('a histogram of latencies', () => {
  it('knows a time to within a sixteenth, and never as shorter', () => {
    for (const micros of [1, 3, 17, 999, 65_536, 5e7]) {
      const histogram = new LatencyHistogram();
      histogram.add(micros / 1_000, 1);
      expect(histogram.percentile(50)).to.be.within(micros, (micros * 17) / 16);
    }
  });

  it('counts calls that were timed together one by one', () => {
    const histogram = new LatencyHistogram();
    histogram.add(0.003, 99);
    histogram.add(1, 1);
    expect([0, 99, 99.9].map((percent) => Math.floor(histogram.percentile(percent)))).to.deep.equal([
      3, 3, 1_024,
    ]);
    expect(Object.fromEntries(histogram.cumulated())).to.deep.equal({ 4: 99, 1_024: 100 });
  });
});
