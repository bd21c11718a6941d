/** Slaves that step down and return in turn while clients are busy: no write is interrupted. */
import { expect } from 'chai';

import { slaveId } from '../../src/common/ids.ts';
import { REPLICATIONS } from '../../src/common/replication.ts';
import { Cluster } from './cluster.ts';
import { strike } from './faults.ts';
import { USUAL_PACE } from './plan.ts';
import type { SlaveProcess } from './slave.ts';
import { Workload } from './workload.ts';
import { World } from './world.ts';

const SETTINGS = { ...USUAL_PACE, minCopies: 1, tokens: 32, replicas: 3, partitions: 1 };
const FOUNDED_MS = 2_500;
const AWAY_MS = 500;
const HEALING_MS = 10_000;

describe('three slaves that step down in turn while clients are busy', () => {
  for (const replication of REPLICATIONS)
    it(`leave no outcome unknown, with ${replication}`, () => {
      const world = new World(1);
      const cluster = new Cluster(world, { ...SETTINGS, replication });
      // Clients of a gateway inside a slave lose their connections with it.
      cluster.inSlavesPercent = 0;
      for (const name of ['s1', 's2', 's3']) cluster.addSlave(name);
      const workload = new Workload(cluster);
      world.runUntil(FOUNDED_MS);
      workload.start(['gateway', 'gateway', 'gateway', 'gateway']);
      world.runUntil(world.now + AWAY_MS);
      for (const slave of [1, 2, 3]) {
        const { acknowledged } = workload;
        strike(cluster, { at: world.now, kind: 'step-down', slave, other: 2, ms: AWAY_MS });
        // It may have to finish a copy first.
        const isGone = (): boolean => cluster.slaves.get(slaveId(`s${slave}`))?.isUp === false;
        world.runUntil(world.now + HEALING_MS, isGone);
        expect(isGone()).to.equal(true);
        world.runUntil(world.now + AWAY_MS);
        world.runUntil(world.now + HEALING_MS, () => cluster.health === 'healthy');
        expect(workload.acknowledged).to.be.above(acknowledged);
        expect(cluster.health).to.equal('healthy');
        // With raft a member counts as soon as it has registered, but it may still lack its links, or need a copy.
        const committedAt = (one: SlaveProcess): number => one.state.replicas[0]?.committed ?? 0;
        const slaves = [...cluster.slaves.values()];
        const committed = Math.max(...slaves.map(committedAt));
        const hasCaughtUp = (): boolean =>
          cluster.health === 'healthy' && slaves.every((one) => committedAt(one) >= committed);
        world.runUntil(world.now + HEALING_MS, hasCaughtUp);
        expect(hasCaughtUp()).to.equal(true);
      }
      expect(cluster.coverage).to.include({ steppedDown: 3, unknownOutcomes: 0 });
    });
});
