import { expect } from 'chai';

import { indexAt, type Plot, shapesOf } from '../../../src/dashboard/charts/plot.ts';

const TRAFFIC: Plot = {
  kind: 'traffic',
  from: 0,
  to: 40,
  times: [10, 20, 30],
  lines: [[undefined, 7, undefined]],
  readingAt: String,
};

describe('a plot', () => {
  it('of traffic has a step from a lone value to the next time, and reads it all that time', () => {
    expect(shapesOf(TRAFFIC, 0).map(({ stroke }) => stroke.join(' '))).to.deep.equal(['20,7 30,7']);
    expect([5, 20, 29, 30].map((time) => indexAt(TRAFFIC, time))).to.deep.equal([-1, 1, 1, 2]);
  });

  it('of ranges has a closed outline around the highest and the lowest values', () => {
    const [{ stroke }] = shapesOf(
      {
        ...TRAFFIC,
        kind: 'ranges',
        lines: [
          [9, 9],
          [1, 1],
        ],
      },
      0,
    );
    expect(stroke.join(' ')).to.equal('10,9 20,9 20,1 10,1 10,9');
  });
});
