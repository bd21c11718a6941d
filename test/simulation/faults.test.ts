/** Faults that take processors away: who stands still, for how long, and who does not notice. */
import { expect } from 'chai';

import { Cluster } from './cluster.ts';
import { makePeace, strike } from './faults.ts';
import { type Fault } from './fault-kinds.ts';
import { USUAL_PACE } from './plan.ts';
import type { Process } from './process.ts';
import { World } from './world.ts';

const SETTINGS = {
  minCopies: 1,
  tokens: 8,
  replication: 'successor' as const,
  replicas: 2,
  partitions: 1,
  ...USUAL_PACE,
};

const FOUNDED_MS = 3_000;

/** Two slaves, founded; `struck` by a fault on the first. */
function struck(kind: Fault['kind'], other: number, ms: number) {
  const cluster = new Cluster(new World(1), SETTINGS);
  const slaves = [cluster.addSlave('s1'), cluster.addSlave('s2')] as const;
  cluster.world.runUntil(FOUNDED_MS);
  strike(cluster, { at: FOUNDED_MS, kind, slave: 1, other, ms });
  return { cluster, slaves };
}

/** Of so many looks, one each millisecond, at how many it stood still. */
function standing({ world }: Cluster, process: Process, looks: number): number {
  let count = 0;
  for (let look = 0; look < looks; look += 1) {
    world.runUntil(world.now + 1);
    if (process.isPaused) count += 1;
  }
  return count;
}

describe('a process that starves', () => {
  it('stands still most of the time, runs in between, and is itself again when that is over', () => {
    const { cluster, slaves } = struck('starve', 1, 2_000);
    const [{ process }, { process: other }] = slaves;
    expect(standing(cluster, process, 2_000)).to.be.within(1_600, 1_995);
    expect(process.pauses, 'each time counts').to.be.above(4);
    expect(other.pauses).to.equal(0);
    standing(cluster, process, 400);
    expect(standing(cluster, process, 1_000)).to.equal(0);
  });

  it('may be all of them at once, until there is peace', () => {
    const { cluster, slaves } = struck('starve', 4, 60_000);
    const all = [cluster.coordination, ...slaves];
    cluster.world.runUntil(FOUNDED_MS + 2_000);
    expect(Math.min(...all.map(({ process }) => process.pauses))).to.be.above(4);
    makePeace(cluster);
    cluster.world.runUntil(cluster.world.now + 500);
    for (const { process } of all) expect(standing(cluster, process, 500)).to.equal(0);
  });
});

describe('heartbeats', () => {
  it('go on while the main loop hangs, and wait for a process that stands still', () => {
    const beatsIn = (kind: 'hang' | 'pause'): number => {
      const { cluster, slaves } = struck(kind, 1, 2_000);
      const before = slaves[0].beats;
      cluster.world.runUntil(FOUNDED_MS + 1_900);
      return slaves[0].beats - before;
    };
    expect(beatsIn('hang')).to.be.within(9, 10);
    expect(beatsIn('pause')).to.equal(0);
  });
});
