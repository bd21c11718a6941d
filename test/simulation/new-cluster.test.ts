/** A new cluster of three machines loses its leader's machine at the instant at which it is first `healthy`. */
import { expect } from 'chai';

import { QUIET_POLICY } from '../../src/coordination/membership/grace.ts';
import { Cluster } from './cluster.ts';
import { crashMachine, MACHINES, slaveAt } from './machines.ts';
import { SETTINGS } from './three-machines.ts';
import { World } from './world.ts';

const ARRANGEMENT = { servers: 3, slaves: 3, readFrom: 'owner', zones: 0, graces: QUIET_POLICY } as const;

describe('a new cluster that says healthy', () => {
  for (const [mode, partitions] of [
    ['one Redis', 1],
    ['a ring of separate programs', 4],
  ] as const)
    it(`elects another leader after losing a machine, as ${mode}`, () => {
      for (const seed of [1, 2, 3]) {
        const world = new World(seed);
        const cluster = new Cluster(
          world,
          { ...SETTINGS, replication: 'successor', partitions },
          ARRANGEMENT,
        );
        for (const place of MACHINES) cluster.addSlave(slaveAt(place));
        // Slow disks make each change of voters take long.
        for (const server of cluster.servers) server.slowUntil = Infinity;
        world.runUntil(30_000, () => cluster.health === 'healthy');
        expect(cluster.health, `seed ${seed}`).to.equal('healthy');
        const isLed = (): boolean => cluster.servers.some(({ isLeading }) => isLeading);
        crashMachine(cluster, cluster.servers.indexOf(cluster.coordination));
        world.runUntil(world.now + 30_000, isLed);
        expect(isLed(), `seed ${seed}`).to.equal(true);
      }
    });
});
