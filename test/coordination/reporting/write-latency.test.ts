import { expect } from 'chai';

import type { SlaveId } from '../../../src/common/ids.ts';
import { NO_WRITES } from '../../../src/common/message/trace.ts';
import { WriteLatency } from '../../../src/coordination/reporting/write-latency.ts';

describe('the latency of writes', () => {
  it('is the mean since the last look, without slaves that are new or have started again', () => {
    const latency = new WriteLatency();
    const look = (...sums: readonly (readonly [writes: number, committedUs: number])[]): number | undefined =>
      latency.meanMs(
        new Map(
          sums.map(([writes, committedUs], at) => [
            `s${at}` as SlaveId,
            { report: { writeTimes: { ...NO_WRITES, writes, committedUs } } },
          ]),
        ),
      );
    expect(look([10, 90_000], [10, 90_000])).to.equal(undefined);
    expect(look([11, 91_000], [13, 97_000])).to.equal(2);
    expect(look([13, 97_000], [1, 500], [50, 1_000_000])).to.equal(3);
    expect(look([13, 97_000])).to.equal(undefined);
  });
});
