/** Separate programs with default settings, and two slaves on each of three machines, which join one by one. */
import { expect } from 'chai';

import { replicasFor } from '../../src/common/config/redundancy-settings.ts';
import { slaveId } from '../../src/common/ids.ts';
import type { Replication } from '../../src/common/replication.ts';
import { Failure, type Reply } from '../../src/common/reply.ts';
import { Cluster } from './cluster.ts';
import { USUAL_PACE } from './plan.ts';
import { World } from './world.ts';

const SETTINGS = {
  ...USUAL_PACE,
  minCopies: 1,
  tokens: 8,

  followsMachines: true,
  partitions: 8,
};
const GRACES = { rejoinGraceMs: undefined, handBackGraceMs: 0, wantsTwoMachines: true };
const KEYS = [...Array(20).keys()].map((index) => Buffer.from(`k${index}`));

class Ring {
  readonly #cluster: Cluster;

  constructor(seed: number, replication: Replication) {
    const arrangement = { servers: 1, readFrom: 'owner', zones: 0, graces: GRACES } as const;
    this.#cluster = new Cluster(
      new World(seed),
      { ...SETTINGS, replication, replicas: replicasFor({ ...SETTINGS, replication }, 1) },
      arrangement,
    );
    for (const machine of 'abc') {
      for (const name of slavesOn(machine)) this.#cluster.addSlave(name, true);
      this.heal(machine === 'a' && replication === 'raft' ? 'degraded' : 'healthy');
    }
  }

  heal(health = 'healthy'): void {
    const { world } = this.#cluster;
    world.runUntil(world.now + 3_000);
    world.runUntil(world.now + 30_000, () => this.#cluster.health === health);
    expect(this.#cluster.health).to.equal(health);
  }

  set(change: 'crashSlave' | 'startSlave', machine: string): void {
    for (const name of slavesOn(machine))
      this.#cluster[change](this.#cluster.slaves.get(slaveId(name)) ?? expect.fail());
  }

  /** Raises each key, and returns the different numbers that are acknowledged, with `refused` for any error. */
  count(): readonly (number | string)[] {
    const { servers, world } = this.#cluster;
    const { gateway } = world.pick(servers);
    const replies: Reply[] = [];
    for (const key of KEYS)
      gateway.take(
        gateway.accept((reply) => void replies.push(reply)),
        [Buffer.from('INCR'), key],
      );
    world.runUntil(world.now + 20_000, () => replies.length === KEYS.length);
    expect(replies).to.have.length(KEYS.length);
    return [...new Set(replies.map((reply) => (reply instanceof Failure ? 'refused' : Number(reply))))];
  }
}

const slavesOn = (machine: string): readonly string[] => [`${machine}.1`, `${machine}.2`];

describe('two slaves on each of three machines', () => {
  for (const [seed, replication] of (['successor', 'chain', 'raft'] as const).entries())
    it(`lose nothing with any machine, and acknowledge nothing on the last one, with ${replication}`, () => {
      const ring = new Ring(seed, replication);
      for (const [round, machine] of ['a', 'b', 'c'].entries()) {
        expect(ring.count()).to.deep.equal([2 * round + 1]);
        ring.set('crashSlave', machine);
        expect(ring.count(), `without ${machine}`).to.deep.equal([2 * round + 2]);
        ring.set('startSlave', machine);
        ring.heal();
      }
      ring.set('crashSlave', 'a');
      ring.heal(replication === 'raft' ? 'degraded' : 'healthy');
      ring.set('crashSlave', 'b');
      expect(ring.count()).to.deep.equal(['refused']);
    });
});
