/** How a time series becomes a chart. */
import { expect } from 'chai';

import { fieldsOf, pathOf, plotOf, pointsOf } from '../../../src/dashboard/data/module-types.ts';

const commandFor = (count: number, last: number): string =>
  plotOf('k', fieldsOf(['totalSamples', count, 'firstTimestamp', 0, 'lastTimestamp', last])).command.join(
    ' ',
  );

describe('the chart of a time series', () => {
  it('has the samples of a short series, and averages of the latest part of a long one', () => {
    expect(commandFor(3, 2)).to.equal('TS.RANGE k - + COUNT 400');
    expect(commandFor(1e6, 4e6)).to.equal('TS.RANGE k 3600000 + COUNT 800 AGGREGATION avg 1000');
  });

  it('fills its box, and leaves out NaN', () => {
    const points = pointsOf([10, 20, 50].map((at) => [at, at === 20 ? 'NaN' : `${-at}`]));
    expect(pathOf(points, -50, -10)).to.equal('M0.00 0.0L100.00 100.0');
    expect(pathOf(points.slice(1), -50, -50)).to.equal('M0 50.0H100');
  });
});
