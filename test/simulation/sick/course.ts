/**
 * One machine after the other is sick, each when the one before has healed.
 *
 *     all are well ─► a sickness begins ─► it ends ─► all are well ─► every key is read ─► the next
 *
 * Invariants, beside those of every run
 *   1. The other machines keep their membership, unless one yields over a silent link. If all are equally slow, or one is cloned, all do.
 *      A leader that begins to lose packets may miss one slave for a whole window, which it cannot tell from a death.
 *   2. Their clients hear no error, wait for no write longer than 5 s, and have half their former rate after 15 s. Random
 *      losses have no such bound, nor have slow disks everywhere: there writes must go on within 15 s, and may time out.
 *   3. The sick one is a member again by itself, without flapping, and its damage is gone.
 *   4. No partition's clock runs away with one machine's, and no key expires by it.
 */
import type { SlaveId } from '../../../src/common/ids.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { traits } from '../../../src/common/replication.ts';
import type { View } from '../../../src/common/view.ts';
import { complaints } from '../../../src/coordination/health/heartbeat-tally.ts';
import { clockOf } from '../../../src/slave/replication/replica.ts';
import { replicasOf } from '../../../src/slave/state.ts';
import type { Cluster } from '../cluster.ts';
import type { CoordinationProcess } from '../coordination.ts';
import type { Leg } from '../leg.ts';
import type { SlaveProcess } from '../slave.ts';
import { DATED } from '../command-choice.ts';
import type { Workload } from '../workload.ts';
import type { Sickness, Situation } from './kinds.ts';
import { type Machine, machinesOf } from './machine.ts';
import { type Onset, ONSETS } from './onset.ts';
import { Writer } from './writer.ts';

const PAUSE_MS_MAX = 5_000;
const RATE_AFTER_MS = 15_000;
/** Rates are measured over this time. All are well for as long before a sickness. */
const RATE_MS = 3_000;

/** A scrub interval or two, the longest wait after relapses, and the copy. */
const HEALING_MS = 120_000;

/** Once too early, and once for good. */
const RETURNS_MAX = 2;

const LOOK_MS = 20;
const READING_MS = 2_000;

/** Longer than any run, and shorter than any clock is wrong. */
const LIFE_MS = 30 * 60_000;
/** Right clocks differ by seconds, and each hand-over may add a promise. */
const CLOCK_LEAD_MS_MAX = 120_000;

export class SickCourse {
  readonly situations: Situation[] = [];
  readonly #cluster: Cluster;
  readonly #workload: Workload;
  #machines: readonly Machine[] = [];
  #writers: readonly Writer[] = [];
  /** During the present sickness. */
  #hadSilentLink = false;
  #unlucky: SlaveId | undefined;

  constructor(cluster: Cluster, workload: Workload) {
    this.#cluster = cluster;
    this.#workload = workload;
  }

  /** To be called when the slaves have just started. */
  prepare(): void {
    const { control } = this.#cluster;
    this.#machines = machinesOf(this.#cluster);
    control.asksFirst = true;
    for (const { slave, server } of this.#machines)
      if (server !== undefined) control.beside.set(slave, server);
  }

  *go(sicknesses: readonly Sickness[]): Generator<Leg, void> {
    const cluster = this.#cluster;
    yield* this.#heal('the start');
    this.#writers = writersIn(cluster);
    for (const name of DATED) this.#workload.ask(['SET', name, name, 'PX', `${LIFE_MS}`]);
    for (const sickness of sicknesses) yield* this.#suffer(sickness);
    for (const writer of this.#writers) writer.isStopped = true;
  }

  *#suffer({ kind, role, ms, sequel }: Sickness): Generator<Leg, void> {
    const [cluster, workload] = [this.#cluster, this.#workload];
    const { world } = cluster;
    yield { until: world.now + RATE_MS + world.between(0, 2_000) };
    const fitting = this.#machines.filter((machine) => machine.is(role));
    const sick = world.pick(fitting.length > 0 ? fitting : this.#machines);
    const others = this.#machines.filter((machine) => machine !== sick);
    const roles = (['owner', 'leader', 'follower'] as const).filter((one) => sick.is(one));
    const what = `${kind} at ${sick.slave.id} (${roles.join(', ')})`;
    cluster.say(`── ${what} for ${ms} ms`);
    this.situations.push(kind, ...roles.map((one) => `sick-${one}` as const));
    const { store } = sick.slave.directory;
    const served = this.#writers.filter(({ gateway }) => !sick.processes.includes(gateway.process));
    const rates = served.map((writer) => writer.countIn(RATE_MS));
    const since = world.now;
    this.#hadSilentLink = false;
    this.#unlucky = undefined;
    const isLossyLeader = kind === 'lossy-network' && sick.is('leader');
    const onset = ONSETS[kind]({
      cluster,
      workload,
      sick,
      others,
      ms,
      sequel,
      note: (one) => this.#note(one),
    });
    const watched = { what, since, sick, served, isLossyLeader, isMember: true, returns: 0, ...onset };
    const check = (): void => this.#check(watched);
    yield* this.#watch(Math.min(ms, RATE_AFTER_MS), check);
    if (ms >= RATE_AFTER_MS && onset.expected === 'service') this.#compareRates(what, served, rates);
    yield* this.#watch(since + ms - world.now, check);
    cluster.say('── its time is over');
    onset.end?.();
    yield* this.#watch(READING_MS, check);
    yield* this.#heal(what, check);
    if (sick.slave.directory.store !== store) this.#note('damage-set-aside');
    invariant(
      sick.slave.directory.store === store || kind.startsWith('damaged') || kind === 'lost-wal-end',
      `${what}: its data was sound, and is set aside`,
    );
    workload.readAll(() => undefined);
    yield { until: world.now + READING_MS };
  }

  #note(situation: Situation): void {
    this.situations.push(situation);
    this.#cluster.say(`── ${situation}`);
  }

  *#watch(ms: number, check: () => void, isOver = (): boolean => false): Generator<Leg, void> {
    const { world } = this.#cluster;
    const end = world.now + ms;
    while (world.now < end && !isOver()) {
      yield { until: Math.min(end, world.now + LOOK_MS) };
      check();
    }
  }

  *#heal(what: string, check = (): void => undefined): Generator<Leg, void> {
    yield* this.#watch(HEALING_MS, check, () => this.#ailment() === undefined);
    const ailment = this.#ailment();
    invariant(ailment === undefined, () => `long after ${what}, ${ailment}\n${replicasText(this.#cluster)}`);
    this.#cluster.say('── all are well');
  }

  /** Why the cluster could not bear the next sickness. */
  #ailment(): string | undefined {
    const { health, coordination, servers, slaves, isLed } = this.#cluster;
    if (health !== 'healthy' || !isLed) return `the cluster is ${health}`;
    if (servers.some(({ isUp }) => !isUp)) return 'a coordination server is down';
    return [...slaves.values()].map((slave) => ailmentOf(slave, coordination)).find(Boolean);
  }

  #check(watched: Watched): void {
    const { what, since, sick, served, expected, pauseMsMax = PAUSE_MS_MAX } = watched;
    this.#checkClocks(what);
    if (expected === 'safety') return;
    this.#noteUnlucky(watched);
    this.#checkMembers(what, expected === 'calm' ? undefined : sick);
    this.#checkReturns(watched);
    const { now } = this.#cluster.world;
    for (const { name, acknowledged, trouble } of served.filter((one) => one.name !== this.#unlucky)) {
      invariant(
        now - Math.max(since, acknowledged.at(-1) ?? 0) <= pauseMsMax,
        () => `${what}: no write through ${name} for ${pauseMsMax} ms`,
      );
      invariant(
        trouble === undefined || trouble.at < since || (pauseMsMax > PAUSE_MS_MAX && trouble.isTimeout),
        () => `${what}: the client of ${name} hears ${trouble?.text}`,
      );
    }
  }

  #noteUnlucky({ isLossyLeader, since, sick }: Watched): void {
    const { coordination, world } = this.#cluster;
    const { slaves, settings } = coordination.state.view;
    if (!isLossyLeader || world.now - since > 2 * settings.failureTimeoutMs) return;
    this.#unlucky ??= [...slaves.values()].find(
      ({ id, stage }) => stage === 'dead' && id !== sick.slave.id,
    )?.id;
  }

  /** By what slaves were told: a leader that is cut off decides nothing. `sick`: the one that may go. */
  #checkMembers(what: string, sick: Machine | undefined): void {
    const { tally, now } = this.#cluster.coordination.state;
    // Until more is known, either end of a silent link may have to yield (U2).
    this.#hadSilentLink ||= sick !== undefined && complaints(tally, now).size > 0;
    for (const { slave } of this.#machines) {
      const { view } = slave.state;
      if (!slave.isUp || view === undefined || slave === sick?.slave) continue;
      checkAlive(what, view, [sick?.slave.id, this.#unlucky]);
      checkMembers(what, view, sick?.slave.id, Number(this.#hadSilentLink || this.#unlucky !== undefined));
    }
  }

  #checkReturns(watched: Watched): void {
    const { what, sick, isMember: wasMember, restarts = 0 } = watched;
    const { isLeading, state } = this.#cluster.coordination;
    if (!isLeading) return;
    const { configurations, settings, slaves } = state.view;
    // With a majority a sick slave stays, and leaves only to be copied anew. There its verdict must not come and go.
    watched.isMember = traits[settings.replication].isMajorityEnough
      ? slaves.get(sick.slave.id)?.sick === undefined
      : configurations.some(({ members }) => members.some(({ slave }) => slave === sick.slave.id));
    if (watched.isMember && !wasMember) watched.returns += 1;
    invariant(
      watched.returns <= RETURNS_MAX + restarts,
      () => `${what}: it is taken back ${watched.returns} times`,
    );
  }

  #checkClocks(what: string): void {
    for (const { id, isUp, process, state } of this.#cluster.slaves.values()) {
      const { clock } = process;
      for (const replica of isUp ? state.replicas : []) {
        const leadMs = replica === undefined ? 0 : clockOf(replica, clock.monotonic()) - clock.rightWall();
        invariant(
          leadMs <= CLOCK_LEAD_MS_MAX,
          () =>
            `${what}: at ${id}, the clock of partition ${replica?.partition} is ${leadMs.toFixed(0)} ms ahead`,
        );
      }
    }
  }

  #compareRates(what: string, served: readonly Writer[], before: readonly number[]): void {
    this.situations.push('rate-compared');
    served.forEach((writer, index) => {
      const [was, is] = [before[index] ?? 0, writer.countIn(RATE_MS)];
      invariant(
        2 * is >= was,
        `${what}: ${is} writes through ${writer.name} in ${RATE_MS} ms, and before it ${was}`,
      );
    });
  }
}

interface Watched extends Onset {
  readonly what: string;
  readonly since: number;
  readonly sick: Machine;
  readonly isLossyLeader: boolean;
  /** Those at the other machines. */
  readonly served: readonly Writer[];
  /** Of any partition, and how often it has become one again. */
  isMember: boolean;
  returns: number;
}

function ailmentOf(
  { id, isUp, nonce, directory, state }: SlaveProcess,
  leader: CoordinationProcess,
): string | undefined {
  const session = leader.state.sessions.get(id);
  if (!isUp || session?.nonce !== nonce || session.report === undefined) return `${id} is not back`;
  if (directory.hasDamagedTable || state.host.damage !== undefined) return `${id} is damaged`;
  const { sick } = leader.state.view.slaves.get(id) ?? {};
  if (sick !== undefined) return `${id} counts as sick: ${sick}`;
  return session.report.outOfSync ? `${id} is out of sync` : undefined;
}

function checkAlive(what: string, { slaves }: View, excused: readonly (SlaveId | undefined)[]): void {
  for (const { id, stage } of slaves.values())
    invariant(stage !== 'dead' || excused.includes(id), () => `${what}: ${id} is declared dead`);
}

/** `yielding`: so many sound members may be missing. */
function checkMembers(
  what: string,
  { slaves, configurations, settings }: View,
  sick: SlaveId | undefined,
  yielding: number,
): void {
  // There a member may fall behind the owner's log, which is very short here. It leaves to be copied anew.
  if (traits[settings.replication].isMajorityEnough) return;
  const soundMin = Math.min(settings.replicas, slaves.size) - (sick === undefined ? 0 : 1) - yielding;
  configurations.forEach(({ members }, partition) =>
    invariant(
      members.filter(({ slave }) => slave !== sick).length >= soundMin,
      () => `${what}: partition ${partition} is left with ${members.map(({ slave }) => slave).join(', ')}`,
    ),
  );
}

/** At the gateways of the slaves, if they have them. */
function writersIn(cluster: Cluster): readonly Writer[] {
  const inSlaves = [...cluster.slaves.values()].flatMap(({ id, gateway }) =>
    gateway === undefined ? [] : [new Writer(cluster, id, gateway)],
  );
  return inSlaves.length > 0
    ? inSlaves
    : cluster.servers.map(({ name, gateway }) => new Writer(cluster, name, gateway));
}

/** Where each slave stands, for whoever must find out why nothing moves. */
function replicasText({ slaves }: Cluster): string {
  const lines = [...slaves.values()].flatMap(({ id, state }) =>
    replicasOf(state).map(({ partition, role, fence, configuration: { epoch, members }, log }) => {
      const list = members.map(({ slave }) => slave).join(' ');
      return `  partition ${partition} at ${id}: ${role.kind} under ${epoch} (${list}), fence ${fence}, log ${log.base.seq} to ${log.end.seq}`;
    }),
  );
  return lines.sort().join('\n');
}
