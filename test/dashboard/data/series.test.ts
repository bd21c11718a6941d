/** How a time series becomes a chart. */
import { expect } from 'chai';

import { indexAt, runsOf } from '../../../src/dashboard/charts/plot.ts';
import { plotOf, pointsOf, slicesOf, spanBetween } from '../../../src/dashboard/data/series.ts';

const span = { from: 0n, to: 1_000n };

describe('the chart of a time series', () => {
  it('is interrupted at a gap and at NaN, and reads the nearest sample', () => {
    const points = pointsOf([0, 1, 2, 3, 1_000].map((at) => [at, at === 1 ? 'NaN' : `${-at}`]));
    const plot = plotOf({ span, points }, String);
    expect(plot.lines).to.deep.equal([[0, undefined, -2, -3, undefined, -1_000]]);
    expect(runsOf(plot.lines[0])).to.deep.equal([[0], [2, 3], [5]]);
    const readings = [1, 400, 600].map((time) => plot.readingAt(indexAt(plot, time)));
    expect(readings).to.deep.equal(['1: NaN', '3: -3', '1000: -1000']);
  });

  it('has the highest and the lowest value of each bucket, and joins only adjacent buckets', () => {
    const points = pointsOf([0, 10, 30].map((at) => [at, '1', `${at + 2}`, '7']));
    const { times, lines, readingAt } = plotOf({ span, points, duration: 10n }, String);
    expect(times).to.deep.equal([0, 9, 10, 19, 20, 30, 39, 40]);
    expect(lines[0]).to.deep.equal([2, 2, 12, 12, undefined, 32, 32, undefined]);
    expect(readingAt(2)).to.equal('From 10: 1 to 12 in 7 samples');
  });

  it('is read in slices that cover its span once, the latest first', () => {
    const slices = slicesOf('k', { from: 7n, to: 2_006n }, 100_000).map((command) => command.join(' '));
    const buckets = 'ALIGN 7 AGGREGATION min,max,countall 4';
    expect(slices).to.deep.equal([`TS.RANGE k 1007 2006 ${buckets}`, `TS.RANGE k 7 1006 ${buckets}`]);
    expect(slicesOf('k', { from: 0n, to: 2n ** 63n - 1n }, 1e9)).to.have.length(500);
  });

  it('keeps every digit of timestamps beyond 2^53', () => {
    const large = { from: 2n ** 62n + 1n, to: 2n ** 62n + 9n };
    const plot = plotOf({ span: large, points: pointsOf([[{ integer: `${large.to}` }, '5']]) }, String);
    expect([plot.times, plot.readingAt(0)]).to.deep.equal([[8], `${large.to}: 5`]);
    expect(spanBetween(large, -3, 1.5)).to.deep.equal({ from: large.from, to: large.from + 2n });
    expect(spanBetween(large, 9, 10)).to.equal(undefined);
  });
});
