/** A slave leaves a cluster whose clients are busy: soon, and without a client who does not know what became of his write. */
import { expect } from 'chai';

import { slaveId } from '../../src/common/ids.ts';
import { Cluster } from './cluster.ts';
import { Workload } from './workload.ts';
import { World } from './world.ts';

const SETTINGS = {
  minCopies: 1,
  tokens: 32,
  replicas: 2,
  partitions: 32,
  heartbeatMs: 200,
  failureTimeoutMs: 600,
  leaseMs: 500,
  requestTimeoutMs: 3_000,
};
const CLIENTS = 8;
const FOUNDED_MS = 2_200;
/** One partition after the other would take twice as long. */
const LEAVING_MS = 500;

describe('a slave that leaves while clients are busy', () => {
  for (const replication of ['successor', 'chain'] as const) {
    it(`hands over many partitions at a time, with ${replication}`, () => {
      const world = new World(1);
      const cluster = new Cluster(world, { ...SETTINGS, replication });
      for (const name of ['s1', 's2', 's3']) cluster.addSlave(name);
      const workload = new Workload(cluster);
      workload.start(Array.from({ length: CLIENTS }, () => 'gateway'));
      cluster.rushesUntil = Infinity;
      world.runUntil(FOUNDED_MS);
      const { state } = cluster.coordination;
      const leaving = slaveId('s3');
      const isHeld = ({ members }: (typeof state.view.configurations)[number]): boolean =>
        members.some(({ slave }) => slave === leaving);
      expect(state.view.configurations.filter(isHeld).length).to.be.above(15);
      const acknowledged = workload.acknowledged;
      cluster.coordination.order({ kind: 'drain', slave: leaving });
      const isGone = (): boolean => !state.view.slaves.has(leaving);
      world.runUntil(FOUNDED_MS + LEAVING_MS, isGone);
      expect(isGone(), 'it has left').to.equal(true);
      expect(workload.acknowledged - acknowledged).to.be.above(50);
      expect(cluster.coverage).to.include({ unknownOutcomes: 0 });
    });
  }
});
