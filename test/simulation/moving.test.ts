/** A move in, among faults (T1 to T3). `MOVING_SEEDS=200` tries more worlds. */
import { expect } from 'chai';

import type { MoveChange } from '../../src/common/move.ts';
import { REPLICATIONS, type Replication } from '../../src/common/replication.ts';
import { replyOf } from '../judge/answer.ts';
import { k0, k1 } from '../support/fakes/gateway-world.ts';
import { Cluster } from './cluster.ts';
import type { FaultKind } from './fault-kinds.ts';
import { makePeace, strike } from './faults.ts';
import { ask, LAG, MOVE_ID, Mover } from './mover.ts';
import { USUAL_PACE } from './plan.ts';
import { World } from './world.ts';

const SEEDS = Number(process.env.MOVING_SEEDS ?? 1);

const FAULTS: readonly FaultKind[] = [
  'crash',
  'crash-two',
  'crash-all',
  'crash-coordination',
  'pause',
  'cut-off',
  'storm',
  'wipe',
  'join',
  'drain',
];

const TROUBLED_MS = 8_000;
const CLIENT_TIMEOUT_MS = 30_000;

function until({ world }: Cluster, isOver: () => boolean): void {
  world.runUntil(world.now + CLIENT_TIMEOUT_MS, isOver);
  expect(isOver(), isOver.toString()).to.equal(true);
}

function order(cluster: Cluster, step: MoveChange['step'], stage: string | undefined): void {
  cluster.coordination.order({ kind: 'move', change: { step, id: MOVE_ID } });
  until(cluster, () =>
    [...cluster.slaves.values()].every(({ isUp, state }) => !isUp || state.move?.stage === stage),
  );
}

function begun(seed: number, replication: Replication, partitions: number): Cluster {
  const replicas = replication === 'successor' ? 2 : 3;
  const settings = { minCopies: 1, tokens: 8, partitions, replication, replicas, ...USUAL_PACE };
  const cluster = new Cluster(new World(seed), settings);
  for (const name of ['s1', 's2', 's3', 's4']) cluster.addSlave(name);
  until(cluster, () => cluster.health === 'healthy');
  order(cluster, 'begin', 'checking');
  order(cluster, 'open', 'in');
  return cluster;
}

function trouble(cluster: Cluster): void {
  const { world } = cluster;
  // Every world has a failover.
  const [owner] = cluster.coordination.state.view.configurations[0]?.members ?? [];
  const failover = { kind: 'crash', slave: Number(owner?.slave.slice(1)) } as const;
  for (let count = 0; count < 5; count += 1) {
    const at = world.now + world.between(200, TROUBLED_MS);
    const which = count === 0 ? failover : { kind: world.pick(FAULTS), slave: world.between(1, 4) };
    const fault = { at, other: world.between(1, 4), ms: world.between(50, 2_500), ...which };
    world.at(at, () => strike(cluster, fault));
  }
  world.runUntil(world.now + TROUBLED_MS);
  makePeace(cluster);
  world.runUntil(world.now + 4_000);
  until(cluster, () => cluster.health === 'healthy');
}

function replyTo(cluster: Cluster, ...words: readonly string[]): unknown {
  const heard: unknown[] = [];
  ask(cluster, words, (reply) => heard.push(replyOf(reply)));
  until(cluster, () => heard.length > 0);
  return heard[0];
}

function moveIn(cluster: Cluster): void {
  const movers = [k0, k1].map((name) => new Mover(cluster, name));
  trouble(cluster);
  for (const mover of movers) mover.finish();
  until(cluster, () => movers.every(({ isDone }) => isDone));
  order(cluster, 'keep', undefined);
  cluster.world.runUntil(cluster.world.now + 2_000);
  for (const { tag, appliedOffset, complaints } of movers) {
    expect(complaints).to.deep.equal([]);
    expect(appliedOffset).to.be.above(2 * LAG);
    expect(replyTo(cluster, 'INCR', `${tag}count`), 'each INCR counts once').to.equal(appliedOffset + 1);
    expect(replyTo(cluster, 'HLEN', `${tag}hash`), 'prolonged fields').to.equal(appliedOffset - LAG);
  }
  // No expired key is left, though nobody has read one.
  const keys = movers.reduce((sum, { appliedOffset }) => sum + 2 + appliedOffset - LAG, 0);
  expect(replyTo(cluster, 'DBSIZE'), 'prolonged keys').to.equal(keys);
}

describe('a move in, with kills and with batches that are repeated or late', () => {
  const shapes = [...REPLICATIONS.map((replication) => [replication, 4] as const), ['successor', 1] as const];
  for (let seed = 1; seed <= SEEDS; seed += 1)
    for (const [index, [replication, partitions]] of shapes.entries())
      it(`does each command once, and loses no prolonged key: ${replication}, ${partitions} partitions, seed ${seed}`, () =>
        moveIn(begun(seed * shapes.length + index, replication, partitions)));
});
