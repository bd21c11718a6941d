/** Nine machines in three zones, as `piazza-server` has them: each zone fails in turn while a client counts. */
import { expect } from 'chai';

import { Failure, type Reply } from '../../../src/common/reply.ts';
import { QUIET_POLICY } from '../../../src/coordination/membership/grace.ts';
import { Cluster } from '../../simulation/cluster.ts';
import { crashMachine, slaveAt, startMachine } from '../../simulation/machines.ts';
import { USUAL_PACE } from '../../simulation/plan.ts';
import { World } from '../../simulation/world.ts';

const ZONES = 3;
const PLACES = [...Array(9).keys()];

const SETTINGS = { minCopies: 2, tokens: 8, replication: 'successor' as const, replicas: 3, ...USUAL_PACE };

const OUTAGE_MS_MAX = 5_000;
const DOWN_MS = 7_000;
const HEALING_MS = 30_000;
const WRITE_EVERY_MS = 50;

/** Sends `INCR` to one gateway after the other. */
class Counter {
  /** The replies that were numbers, and when each came. */
  readonly counts: { readonly value: number; readonly at: number }[] = [];
  sent = 0;
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#send();
  }

  #send(): void {
    const { servers, world } = this.#cluster;
    const { gateway } = world.pick(servers.filter(({ isUp }) => isUp));
    const hear = (reply: Reply): void => {
      if (!(reply instanceof Failure)) this.counts.push({ value: Number(reply), at: world.now });
    };
    this.sent += 1;
    gateway.take(gateway.accept(hear), [Buffer.from('INCR'), Buffer.from('n')]);
    world.in(WRITE_EVERY_MS, () => this.#send());
  }
}

describe('nine machines in three zones', () => {
  for (const partitions of [1, 8])
    it(`go on within five seconds without any zone, and lose no write to ${partitions} partitions`, () => {
      const world = new World(partitions);
      const arrangement = {
        servers: 9,
        slaves: 9,
        readFrom: 'owner',
        zones: ZONES,
        graces: QUIET_POLICY,
      } as const;
      const cluster = new Cluster(world, { ...SETTINGS, partitions }, arrangement);
      for (const place of PLACES) cluster.addSlave(slaveAt(place));
      const heal = (): void => {
        world.runUntil(world.now + 3_000);
        world.runUntil(world.now + HEALING_MS, () => cluster.health === 'healthy');
        expect(cluster.health).to.equal('healthy');
      };
      heal();
      const counter = new Counter(cluster);
      for (let zone = 0; zone < ZONES; zone += 1) {
        const places = PLACES.filter((place) => place % ZONES === zone);
        const failedAt = world.now;
        for (const place of places) crashMachine(cluster, place);
        world.runUntil(failedAt + DOWN_MS);
        const times = [failedAt, ...counter.counts.flatMap(({ at }) => (at > failedAt ? at : [])), world.now];
        const pauses = times.slice(1).map((at, index) => at - (times[index] ?? 0));
        expect(Math.max(...pauses), `the pause without zone ${zone}`).to.be.below(OUTAGE_MS_MAX);
        for (const place of places) startMachine(cluster, place);
        heal();
      }
      // After a lost write, its number would be given again.
      const values = counter.counts.map(({ value }) => value);
      expect(new Set(values).size).to.equal(values.length);
      expect(Math.max(...values)).to.be.at.most(counter.sent);
    });
});
