import { expect } from 'chai';

import { healingText } from '../../../src/cli/format/healing-text.ts';
import { RateEstimator } from '../../../src/transfer/rate-estimator.ts';
import type { Status } from '../../../src/common/message/admin.ts';
import { status } from '../string-world.ts';

const healing = (partitions: number, more = {}): Status => ({
  ...status,
  state: 'healing',
  healing: { partitions, copiedBytes: 0, bytesPerSecond: 0, ...more },
});

describe('how far the healing is', () => {
  it('is nothing while nothing heals, or nothing was given out', () => {
    expect(healingText(status)).to.equal(undefined);
    expect(healingText({ ...healing(256), state: 'unavailable' })).to.equal(undefined);
  });

  it('is nothing while no slave is left for the missing replicas', () => {
    expect(healingText({ ...healing(64), replicas: 3 })).to.equal(undefined);
  });

  it('is a bar with what is settled, copied, and how fast', () => {
    expect(healingText(healing(64, { copiedBytes: 13 << 20, bytesPerSecond: 4_300_000 }))).to.equal(
      '[#######################.......]   75%  192 of 256 partitions settled  13.0 MiB copied  4.1 MiB/s',
    );
  });

  it('says how long it may take to whoever keeps looking', () => {
    const rate = new RateEstimator();
    rate.add(0, 128);
    rate.add(2_000, 64);
    expect(healingText(healing(64), rate)).to.match(
      /192 of 256 partitions settled {2}0 B copied {2}0 B\/s {2}about 2 s$/,
    );
  });
});
