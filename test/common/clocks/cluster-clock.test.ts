/** A slave goes by the time that it is told (U7). */
import { expect } from 'chai';

import { ClusterClock } from '../../../src/common/clocks/cluster-clock.ts';

describe('the wall clock of a slave', () => {
  it('is that of the others while it is told so, and still reports its own', () => {
    let ms = 0;
    const wall = new ClusterClock({ monotonic: () => ms, uptime: () => ms, wall: () => 9_000_000 + ms });
    wall.follow(5_000);
    ms += 100;
    expect([wall.now(), wall.readings.wallMs]).to.deep.equal([5_100, 9_000_100]);
    wall.follow(undefined);
    expect(wall.now()).to.equal(9_000_100);
  });
});
