/** A slave that has lost its data names no cluster, but its replica of the metadata log still has a history. */
import { expect } from 'chai';

import { votersOf } from '../../src/common/metadata-log/votes.ts';
import { QUIET_POLICY } from '../../src/coordination/membership/grace.ts';
import { Cluster } from './cluster.ts';
import { strike } from './faults.ts';
import { SETTINGS } from './three-machines.ts';
import { World } from './world.ts';

const ARRANGEMENT = { servers: 1, readFrom: 'owner', zones: 0, graces: QUIET_POLICY } as const;

describe('a wiped slave that has lost its vote while it was away', () => {
  for (const replication of ['raft', 'successor'] as const)
    it(`is sent the metadata log when it gets a vote again, with ${replication}`, () => {
      const cluster = new Cluster(new World(1), { ...SETTINGS, replication }, ARRANGEMENT);
      for (const name of ['s1', 's2', 's3']) cluster.addSlave(name);
      const { world, coordination: leader } = cluster;
      const slave = cluster.slaves.get('s3');
      const hasVoteAt = (time: number): boolean => {
        world.runUntil(time);
        return votersOf(leader.leadership.election.lists).has(slave.voter.store);
      };
      expect(hasVoteAt(5_000)).to.equal(true);
      strike(cluster, { at: 5_000, kind: 'wipe', slave: 3, other: 1, ms: 6_000 });
      expect([hasVoteAt(10_900), hasVoteAt(16_000)]).to.deep.equal([false, true]);
      expect(slave.voter.durable).to.deep.include({ isWhole: true, at: leader.voter.durable.at });
    });
});
