/**
 * Three machines with slow names, of which some or all are put back to a snapshot, and go on without the directory that has every write.
 *
 * Invariants
 *   1. Each acknowledged write that a disk had when the machines started again is still on a disk at the end.
 *   2. The cluster takes writes again. With `raft` the complete machine may have to be stopped for that: it can win the election, and
 *      then lacks the log to bring a majority up to date.
 *   3. Where there is only one history, no machine is refused for having another.
 */
import { invariant } from '../../src/common/invariant.ts';
import { compare } from '../../src/common/metadata-log/votes.ts';
import { Failure } from '../../src/common/reply.ts';
import type { Replication } from '../../src/common/replication.ts';
import { DivergedLog } from '../../src/slave/replication/history.ts';
import { replicasOf } from '../../src/slave/state.ts';
import { FILL_MS } from '../support/fakes/slave-bench.ts';
import { Cluster } from './cluster.ts';
import { cutFor } from './damage.ts';
import { strike } from './faults.ts';
import { crashMachine, MACHINES, slaveAt, startMachine } from './machines.ts';
import { Names } from './names.ts';
import { USUAL_PACE } from './plan.ts';
import type { SlaveProcess } from './slave.ts';
import { serverAt } from './weather.ts';
import { World } from './world.ts';
import { QUIET_POLICY } from '../../src/coordination/membership/grace.ts';

const SETTINGS = { ...USUAL_PACE, minCopies: 1, membersMin: 2, tokens: 32, replicas: 3 };
const ARRANGEMENT = { servers: 3, slaves: 3, readFrom: 'owner', zones: 0, graces: QUIET_POLICY } as const;
const EVERYTHING = [Buffer.alloc(0), Buffer.from([255]), { records: 1e6, bytes: 1e9 }] as const;

const WRITE_EVERY_MS = 200;
/** By then a follower has heard of a commit, and has logged a further write. */
const MARKED_MS = 2 * WRITE_EVERY_MS;
const SETTLED_MS = 20_000;
/** So long a value soon pushes older entries out of the log in memory. */
const LONG_VALUE_BYTES = 2_048;

export type Ending = 'refused' | 'joined' | 'stalled';

/** What was so when the complete machine returned. A test that is named for one of these asserts it. */
export type RevertSituation =
  | 'stepped-down'
  | 'not-missed'
  | 'metadata-log-taken-over'
  | 'later-epoch'
  | 'second-history-longer'
  | 'log-outlasted';

/** What a test decides in place of the seed. */
export interface RevertScript {
  /** Both histories have changes of the owner, and the second one outlasts the log in memory. */
  readonly isLong?: boolean;
  /** The third machine dies at the time of the snapshot. Otherwise it is put back, too. */
  readonly isThirdKilled?: boolean;
  /** How often a slave restarts in a long first history. */
  readonly restarts?: number;
  readonly stepsDown?: boolean;
  /** How long the others run before the complete machine returns. */
  readonly awayMs?: number;
  /** For so long the servers that were put back cannot reach each other, and need the complete one for a quorum. */
  readonly apartMs?: number;
}

export class RevertTrial {
  readonly situations = new Set<RevertSituation>();
  readonly cluster: Cluster;
  readonly #world: World;
  readonly #acknowledged: string[] = [];
  readonly #refused = new Set<SlaveProcess>();
  #sent = 0;
  #valueBytes = 0;

  constructor(seed: number, replication: Replication) {
    const world = (this.#world = new World(seed));
    const settings = { ...SETTINGS, replication, partitions: world.pick([1, 1, 4]) };
    const cluster = (this.cluster = new Cluster(world, settings, ARRANGEMENT));
    const all = MACHINES.flatMap((place) => [slaveAt(place), cluster.servers[place].name]);
    cluster.control.names = cluster.peers.names = new Names(world, all, () => cluster.peers.connect());
    cluster.onOtherHistory = (slave) => this.#refuse(slave);
    for (const place of MACHINES) cluster.addSlave(slaveAt(place));
  }

  run(script: RevertScript = {}): Ending {
    const { cluster } = this;
    const world = this.#world;
    const first = world.between(0, 2);
    const [reverted, complete, third] = MACHINES.map((at) => (first + at) % 3);
    this.#found();
    Object.assign(cluster.peers.names, {
      lookupMs: world.pick([300, 2_000, 30_000]),
      isSilent: world.chance(50),
    });

    const putBack = this.#writeFirstHistory([reverted, complete, third], script);
    for (const place of MACHINES) crashMachine(cluster, place);
    const owed = this.#onDisks([complete]);

    this.#forgetHistory();
    for (const one of putBack) one();
    for (const place of [reverted, third]) startMachine(cluster, place);
    if (script.apartMs !== undefined) cutFor(cluster, script.apartMs, [serverAt(reverted), serverAt(third)]);
    if (script.isLong) this.#outlastLog([reverted, third]);
    this.#pass(script.awayMs ?? world.pick([0, 500, 1_500, 8_000]) + world.between(0, 1_000));
    this.#bringBack(complete);
    return this.#judge(owed, complete);
  }

  /** Takes the snapshots, and writes what they lack. Returns the functions that put them back. */
  #writeFirstHistory(
    [reverted, complete, third]: readonly number[],
    script: RevertScript,
  ): readonly (() => void)[] {
    const { cluster } = this;
    const world = this.#world;
    const putBack = [this.#snapshot(reverted)];
    const isThirdKilled = script.isThirdKilled ?? world.chance(60);
    if (isThirdKilled) crashMachine(cluster, third);
    else putBack.push(this.#snapshot(third));
    if (script.isLong) this.#restartSlaves([reverted, complete], script.restarts ?? world.between(1, 4));
    this.#writeMore(world.between(2, 10));
    // Without a later epoch, only a commit mark or a checkpoint proves that entries were committed.
    if (!isThirdKilled || cluster.settings.replication === 'raft')
      this.#pass(world.pick([MARKED_MS, MARKED_MS, FILL_MS]) + world.between(0, 500));
    if (!isThirdKilled && (script.stepsDown ?? world.chance(50))) this.#stepDown(complete);
    return putBack;
  }

  /** All machines are put back. When the second history is the longer one, a machine gets its later directory again. */
  runWithAllReverted(): Ending {
    const { cluster } = this;
    const world = this.#world;
    const complete = world.between(0, 2);
    this.#found();
    const putBack = MACHINES.map((place) => this.#snapshot(place));
    const { length: shared } = this.#acknowledged;
    this.#restartSlaves(MACHINES, world.pick([0, 0, 1, 3]));
    this.#writeMore(world.between(2, 10));
    this.#pass(FILL_MS);
    for (const place of MACHINES) crashMachine(cluster, place);
    const first = this.#onDisks([complete]);
    const attachLater = this.#snapshot(complete);

    this.#forgetHistory();
    for (const one of putBack) one();
    for (const place of MACHINES) startMachine(cluster, place);
    const { length: beforeSecond } = this.#acknowledged;
    this.#writeMore(2 * (beforeSecond - shared));
    this.#restartSlaves(MACHINES, world.pick([0, 0, 2, 6]));
    crashMachine(cluster, complete);
    this.#pass(world.pick([100, 4_000, 4_000]));
    if (world.chance(50)) cluster.coordination.order({ kind: 'forget', slave: slaveAt(complete) });
    this.#pass(200);
    const second = this.#acknowledged.slice(beforeSecond);
    attachLater();
    this.#bringBack(complete);
    invariant(!this.#slaveAt(complete).directory.hasFailed, 'the later directory is to be set aside');
    return this.#judge([...first, ...second], complete);
  }

  /** One machine is put back, while the others keep running. */
  runWithOneReverted(): Ending {
    const reverted = this.#world.between(0, 2);
    this.#found();
    this.#restartSlaves(MACHINES, this.#world.between(0, 2));
    const putBack = this.#snapshot(reverted);
    this.#restartSlaves(MACHINES, this.#world.between(0, 4));
    this.#writeMore(this.#world.between(2, 10));
    crashMachine(this.cluster, reverted);
    this.#pass(this.#world.pick([2_000, 8_000]));
    this.#forgetHistory();
    putBack();
    return this.#returnOf(reverted);
  }

  /** One machine is away for as long as a second history lasts, but nothing is put back. */
  runWithoutRevert(): Ending {
    const away = this.#world.between(0, 2);
    const others = MACHINES.filter((place) => place !== away);
    this.#found();
    this.#restartSlaves(MACHINES, this.#world.between(0, 2));
    this.#pass(this.#world.between(0, FILL_MS));
    crashMachine(this.cluster, away);
    this.#restartSlaves(others, this.#world.pick([1, 20]));
    this.#outlastLog(others);
    return this.#returnOf(away);
  }

  /** Starts the complete machine, lets the cluster settle, and notes the situations. */
  #bringBack(place: number): void {
    const { servers, coordination } = this.cluster;
    startMachine(this.cluster, place);
    this.#compareLogs(place);
    const isMissed = coordination.state.view.slaves.get(slaveAt(place))?.stage === 'dead';
    if (!coordination.isLeading || !isMissed) this.situations.add('not-missed');
    const { at } = servers[place].voter.durable;
    const others = servers.filter((server) => server !== servers[place]);
    const isNewest = others.every(({ voter }) => compare(voter.durable.at, at) < 0);
    this.#pass(SETTLED_MS);
    if (isNewest && servers.some(({ electedAt }) => electedAt.some((end) => compare(end, at) === 0)))
      this.situations.add('metadata-log-taken-over');
  }

  #compareLogs(place: number): void {
    const others = MACHINES.filter((other) => other !== place).map((other) => this.#slaveAt(other));
    for (const { partition, log } of replicasOf(this.#slaveAt(place).state)) {
      const theirs = others.flatMap(({ state }) => state.replicas[partition]?.log ?? []);
      if (theirs.every(({ end }) => end.epoch < log.end.epoch)) this.situations.add('later-epoch');
      if (theirs.some(({ end }) => end.seq > log.end.seq)) this.situations.add('second-history-longer');
      if (theirs.some(({ base }) => base.seq > log.end.seq)) this.situations.add('log-outlasted');
    }
  }

  #returnOf(place: number): Ending {
    startMachine(this.cluster, place);
    this.#pass(SETTLED_MS);
    invariant(this.#refused.size === 0, 'a sound machine was refused');
    this.#until('healthy again', () => this.cluster.health === 'healthy');
    return 'joined';
  }

  #found(): void {
    this.#write();
    this.#until('founded', () => this.#acknowledged.length > 3 && this.cluster.health === 'healthy');
  }

  #writeMore(writes: number): void {
    for (let done = 0; done <= writes; done += 1) {
      const { length } = this.#acknowledged;
      this.#until('written after the snapshot', () => this.#acknowledged.length > length);
    }
  }

  #restartSlaves(places: readonly number[], times: number): void {
    for (let done = 0; done < times; done += 1) {
      const slave = this.#slaveAt(this.#world.pick(places));
      if (slave.isUp) this.cluster.crashSlave(slave);
      this.cluster.startSlave(slave);
      this.#pass(3_000);
    }
  }

  #outlastLog(places: readonly number[]): void {
    this.#valueBytes = LONG_VALUE_BYTES;
    this.#pass(3 * FILL_MS);
    this.#valueBytes = 0;
    this.#restartSlaves(places, this.#world.between(0, 4));
  }

  #judge(owed: readonly string[], complete: number): Ending {
    const kept = new Set(this.#onDisks(MACHINES));
    const lost = owed.filter((mark) => !kept.has(mark));
    invariant(lost.length === 0, () => `no disk has ${lost.join(' ')} any more`);
    const { length } = this.#acknowledged;
    const isWritten = (): boolean => this.#acknowledged.length > length || this.#refused.size > 1;
    this.#pass(SETTLED_MS, isWritten);
    const isStalled = !isWritten() && this.cluster.settings.replication === 'raft';
    if (isStalled) crashMachine(this.cluster, complete);
    this.#until('written again', isWritten);
    if (isStalled) return 'stalled';
    return this.#refused.size > 0 ? 'refused' : 'joined';
  }

  #slaveAt(place: number): SlaveProcess {
    return this.cluster.slaves.get(slaveAt(place));
  }

  /** It is stopped in order, and so leaves its partitions. */
  #stepDown(place: number): void {
    const [slave, { now }] = [this.#slaveAt(place), this.#world];
    strike(this.cluster, { at: now, kind: 'step-down', slave: place + 1, other: 1, ms: 10 * SETTLED_MS });
    this.#until('stopped', () => !slave.isUp);
    if (this.cluster.coverage.steppedDown > 0) this.situations.add('stepped-down');
  }

  #snapshot(place: number): () => void {
    const [slave, server] = [this.#slaveAt(place), this.cluster.servers[place].snapshot()];
    const directory = slave.directory.clone();
    return () => {
      slave.directory = directory;
      server();
    };
  }

  /** The usual checks hold all servers to one history. */
  #forgetHistory(): void {
    const { invariants, losses } = this.cluster;
    const { leaders, metadataLog, failovers, writes } = invariants;
    for (const checks of [invariants, leaders, metadataLog, failovers, writes.dedup, losses])
      for (const [name, { value }] of Object.entries(
        Object.getOwnPropertyDescriptors(Object.getPrototypeOf(checks)),
      ))
        if (typeof value === 'function') checks[name] = () => undefined;
  }

  #refuse(slave: SlaveProcess): void {
    this.#refused.add(slave);
    const place = MACHINES.find((one) => this.#slaveAt(one) === slave);
    this.#world.in(0, () => crashMachine(this.cluster, place));
  }

  /** The acknowledged writes that these machines have. */
  #onDisks(places: readonly number[]): readonly string[] {
    const stores = places.flatMap((place) => {
      const { log, tables } = this.#slaveAt(place).directory;
      return [log, tables];
    });
    const bytes = Buffer.concat(
      stores.flatMap((store) => store.range(...EVERYTHING).map(({ value }) => value)),
    );
    return this.#acknowledged.filter((mark) => bytes.includes(mark));
  }

  /** Each write has a key and a connection of its own. */
  #write(): void {
    this.#world.in(WRITE_EVERY_MS, () => this.#write());
    const { gateway } = this.cluster;
    if (!gateway.isUp) return;
    const mark = `<write ${(this.#sent += 1)}>`;
    const connection = gateway.accept((reply) => reply instanceof Failure || this.#acknowledged.push(mark));
    const args = ['SET', mark, mark.padEnd(this.#valueBytes)].map((word) => Buffer.from(word));
    connection.carry(() => gateway.process.to(() => gateway.take(connection, args)));
  }

  #until(what: string, isDone: () => boolean): void {
    this.#pass(SETTLED_MS, isDone);
    invariant(isDone(), `not ${what}`);
  }

  /** A slave that is to cut off committed entries ends, as in production. */
  #pass(ms: number, isDone?: () => boolean): void {
    for (const end = this.#world.now + ms; this.#world.now < end && isDone?.() !== true;)
      try {
        this.#world.runUntil(end, isDone);
      } catch (error) {
        if (!(error instanceof DivergedLog)) throw error;
        const slave = [...this.cluster.slaves.values()].find(({ id }) => id === error.slave);
        this.cluster.crashSlave(slave);
        this.#refuse(slave);
      }
  }
}

/** Each protocol's seeds take these in turn. */
const KINDS: readonly ((trial: RevertTrial) => Ending)[] = [
  (trial) => trial.run(),
  (trial) => trial.runWithAllReverted(),
  (trial) => trial.run({ isLong: true }),
  (trial) => trial.runWithoutRevert(),
  (trial) => trial.runWithAllReverted(),
  (trial) => trial.run({ isLong: true }),
  (trial) => trial.runWithOneReverted(),
];

/** Returns whether all seeds pass. */
export function runRevertTrials(seeds: Iterable<number>, replications: readonly Replication[]): boolean {
  const counts = { refused: 0, joined: 0, stalled: 0, failed: 0 };
  for (const seed of seeds) {
    const replication = replications[seed % replications.length];
    const trial = new RevertTrial(seed, replication);
    try {
      counts[KINDS[Math.floor(seed / replications.length) % KINDS.length](trial)] += 1;
    } catch (error) {
      counts.failed += 1;
      console.log(`seed ${seed}, ${replication}: ${error.message}`);
      if (counts.failed === 1) console.log(`${trial.cluster.story.join('\n')}\n${error.stack}`);
    }
  }
  console.log(
    `${counts.refused} with a machine refused, ${counts.joined} with all joined, ${counts.stalled} stalled`,
  );
  console.log(`${counts.refused + counts.joined + counts.stalled} passed, ${counts.failed} failed`);
  return counts.failed === 0;
}
