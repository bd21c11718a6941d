/** The counts of INFO after CONFIG RESETSTAT. */
import { expect } from 'chai';

import { ResetCounts } from '../../../../src/redis/frontend/info/reset-counts.ts';

describe('counts that were reset', () => {
  it('begin at 0 each time, never fall below it, and leave other fields alone', () => {
    const counts = new ResetCounts();
    const shown = (count: number) =>
      counts.shown([
        [
          'Stats',
          [
            ['keyspace_hits', count],
            ['pubsub_channels', count],
          ],
        ],
      ]);
    const values = (count: number) => shown(count)[0]?.[1].map(([, value]) => value);
    counts.reset(shown(10));
    counts.reset(shown(15));
    expect([17, 4, 5].map(values)).to.deep.equal([
      [2, 17],
      [0, 4],
      [1, 5],
    ]);
  });
});
