/** A machine returns to a cluster that has gone on writing, and something breaks while it is sent what it has missed (G4). */
import { expect } from 'chai';

import { invariant } from '../../src/common/invariant.ts';
import { Failure } from '../../src/common/reply.ts';
import { QUIET_POLICY } from '../../src/coordination/membership/grace.ts';
import { ReplicationBacklog } from '../../src/slave/log/backlog.ts';
import type { State } from '../../src/slave/state.ts';
import { MemoryBacklog } from '../support/fakes/backlog-files.ts';
import { Cluster } from './cluster.ts';
import { crashMachine, MACHINES, slaveAt, startMachine } from './machines.ts';
import { USUAL_PACE } from './plan.ts';
import { firstReaching } from './situations.ts';
import { World } from './world.ts';

const SETTINGS = { ...USUAL_PACE, minCopies: 1, membersMin: 2, tokens: 32, replicas: 3, partitions: 1 };
const ARRANGEMENT = { servers: 3, slaves: 3, readFrom: 'owner', zones: 0, graces: QUIET_POLICY } as const;

const BACKLOG_BYTES = 64 << 20;
const WRITE_EVERY_MS = 50;
/** More than the log in memory keeps. */
const MISSED_WRITES = 300;
const SETTLED_MS = 60_000;

interface Resync {
  readonly kind: 'partial' | 'full';
  readonly owner: string;
}

class ReturnScene {
  readonly cluster: Cluster;
  readonly world: World;
  /** The resyncs that owners have begun, in order, as they count them for their logs. */
  readonly begun: Resync[] = [];
  #acknowledged = 0;

  constructor(seed: number) {
    this.world = new World(seed);
    this.cluster = new Cluster(this.world, { ...SETTINGS, replication: 'successor' }, ARRANGEMENT);
    for (const place of MACHINES) this.cluster.addSlave(slaveAt(place));
    this.#write(0);
    this.untilHealthy();
    // Two checkpoints pass, so that a killed slave has something to offer.
    this.written(200);
    this.begun.length = 0;
  }

  /** The owner first. */
  get places(): readonly number[] {
    const { members } = this.cluster.coordination.state.view.configurations[0];
    return members.map(({ slave }) => MACHINES.find((place) => slaveAt(place) === slave));
  }

  written(count: number): void {
    const wanted = this.#acknowledged + count;
    this.until('written', () => this.#acknowledged >= wanted);
  }

  untilHealthy(): void {
    this.until('healthy', () => this.cluster.health === 'healthy' && this.places.length === MACHINES.length);
  }

  until(what: string, isDone: () => boolean): void {
    this.world.runUntil(this.world.now + SETTLED_MS, () => {
      for (const { id, isUp, state } of this.cluster.slaves.values()) if (isUp) this.#look(id, state);
      return isDone();
    });
    invariant(isDone(), `not ${what}`);
  }

  #look(owner: string, { host, config }: State): void {
    for (const kind of ['partial', 'full'] as const)
      for (; host.resyncs[kind] > 0; host.resyncs[kind] -= 1) this.begun.push({ kind, owner });
    // Other worlds have backlogs that overflow or fail.
    if (config.backlogSizeBytes === BACKLOG_BYTES) return;
    Object.assign(config, { backlogSizeBytes: BACKLOG_BYTES });
    Object.assign(host, {
      backlog: new ReplicationBacklog(new MemoryBacklog(() => false), host.limits.streamBytes / 4),
    });
  }

  #write(number: number): void {
    this.world.in(WRITE_EVERY_MS, () => this.#write(number + 1));
    const { gateway } = this.cluster;
    if (!gateway.isUp) return;
    const connection = gateway.accept((reply) => reply instanceof Failure || (this.#acknowledged += 1));
    const args = ['SET', `key ${number % 50}`, `${number}`].map((word) => Buffer.from(word));
    connection.carry(() => gateway.process.to(() => gateway.take(connection, args)));
  }
}

/** Returns all resyncs from the return on. The `victim` is killed when the resync has begun, and is away for so long. */
function resyncsOf(seed: number, victim: 'owner' | 'learner', awayMs: number): readonly Resync[] {
  const scene = new ReturnScene(seed);
  const { cluster, world } = scene;
  const [owner, , learner] = scene.places;
  crashMachine(cluster, learner);
  scene.written(MISSED_WRITES);
  startMachine(cluster, learner);
  scene.until('resyncing', () => scene.begun.length > 0);
  invariant(!scene.places.includes(learner), 'the resync is still under way');
  const place = { owner, learner }[victim];
  crashMachine(cluster, place);
  world.runUntil(world.now + awayMs);
  startMachine(cluster, place);
  scene.written(20);
  scene.untilHealthy();
  return scene.begun;
}

/** The kinds of the resyncs, in a run where this owner sends the second one. The seed decides who owns after a restart. */
const kindsFrom = (
  owner: 'the same owner' | 'the next owner',
  run: (seed: number) => readonly Resync[],
): readonly string[] =>
  firstReaching(`a second resync from ${owner}`, (seed) => {
    const resyncs = run(seed);
    const isSame = resyncs[0].owner === resyncs[1].owner;
    return isSame === (owner === 'the same owner') ? resyncs.map(({ kind }) => kind) : undefined;
  });

describe('a partial resync that is interrupted', () => {
  it('goes on after a restart of the learner', () => {
    const kinds = kindsFrom('the same owner', (seed) => resyncsOf(seed, 'learner', 300));
    expect(kinds).to.deep.equal(['partial', 'partial']);
  });

  it('goes on at the next owner', () => {
    const kinds = kindsFrom('the next owner', (seed) => resyncsOf(seed, 'owner', 3_000));
    // The third is that of the former owner.
    expect(kinds).to.deep.equal(['partial', 'partial', 'partial']);
  });

  it('becomes a full one if the owner has lost its backlog in a quick restart', () => {
    const kinds = kindsFrom('the same owner', (seed) => resyncsOf(seed, 'owner', 300));
    expect(kinds).to.deep.equal(['partial', 'full']);
  });
});
