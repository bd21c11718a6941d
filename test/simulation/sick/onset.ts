/** How each sickness begins and ends, and what may be expected of the cluster meanwhile. */
import { invariant } from '../../../src/common/invariant.ts';
import type { Cluster } from '../cluster.ts';
import { cutFor, LAST_MOMENTS_MS } from '../damage.ts';
import { strike } from '../faults.ts';
import { type Loss, PacketLoss } from '../packet-loss.ts';
import type { Workload } from '../workload.ts';
import { Clone } from './clone.ts';
import { SEQUELS, type Sickness, type SicknessKind, type Situation } from './kinds.ts';
import type { Machine } from './machine.ts';

const SLOW_DISK_MS = 200;
const LOST_PERCENT = 30;
const PACKET_BYTES_MAX = 1_400;
const UNLUCKY_PAUSE_MS = 15_000;
const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;

/** How long a machine that is started again is away. */
const RESTART_MS = { least: 20, most: 900 };

/** Without F9, a lying disk is only outvoted by machines that are back within 15 s (F10). */
const BOOTS_MS = 14_000;

export interface Case extends Pick<Sickness, 'ms' | 'sequel'> {
  readonly cluster: Cluster;
  readonly workload: Workload;
  readonly sick: Machine;
  readonly others: readonly Machine[];
  /** Counts it, and puts it into the story. */
  note(situation: Situation): void;
}

export interface Onset {
  /**
   * `service`: the other machines keep their membership, and their clients go on. `calm`: nobody loses anything, not even the
   * sick one. `safety`: other machines are struck, too, so only the data is judged.
   */
  readonly expected: 'service' | 'calm' | 'safety';
  /** How long a write may wait, if that is longer than usual. It may then run into the request timeout. */
  readonly pauseMsMax?: number;
  /** How often the sick machine is restarted. It may leave and return each time. */
  readonly restarts?: number;
  /** Called when its time is over. */
  readonly end?: () => void;
}

export const ONSETS: Readonly<Record<SicknessKind, (one: Case) => Onset>> = {
  'damaged-table': (one) => {
    damageTable(one);
    return afterDamage(one);
  },
  'damaged-table-at-rest': (one) => {
    restart(one, one.sick, () => damageTable(one));
    return afterDamage(one);
  },
  'damaged-wal': (one) => {
    restart(one, one.sick, () => {
      one.sick.slave.directory.hasFailed = true;
    });
    return afterDamage(one);
  },
  'lost-wal-end': (one) => {
    const { world } = one.cluster;
    const { store } = one.sick.slave;
    store.onFalseFlush = () => world.in(world.between(2, LAST_MOMENTS_MS), () => failPower(one));
    return { expected: 'safety', end: () => void (store.onFalseFlush = undefined) };
  },
  'slow-disk': ({ sick }) => ({ expected: 'service', end: slowDisks(sick.processes) }),
  'hanging-disk': ({ cluster, sick, ms }) => {
    for (const process of sick.processes) process.diskHangsUntil = cluster.world.now + ms;
    return { expected: 'service' };
  },
  'nearly-full-disk': ({ cluster, sick: { slave } }) => {
    slave.feed({ kind: 'space', isLow: true });
    // That such a member votes against writes is the purpose of that protocol (V1).
    const expected = cluster.settings.replication === 'two-phase' ? 'safety' : 'service';
    return { expected, end: () => slave.feed({ kind: 'space', isLow: false }) };
  },
  'all-disks-slow': ({ cluster: { slaves, servers } }) => ({
    expected: 'calm',
    // A chain waits for three disks in turn, and a command for those before it on its gateway's link.
    pauseMsMax: UNLUCKY_PAUSE_MS,
    end: slowDisks([...slaves.values(), ...servers].map(({ process }) => process)),
  }),
  // By chance a packet is lost many times in a row, and TCP waits twice as long each time.
  'lossy-network': (one) => ({
    ...losePackets(one, { percent: LOST_PERCENT }),
    pauseMsMax: UNLUCKY_PAUSE_MS,
  }),
  'large-packets-lost': (one) => losePackets(one, { bytesMax: PACKET_BYTES_MAX }),
  'heartbeats-lost': (one) => losePackets(one, { isOfDatagrams: true }),
  'one-way-network': cutOneWay,
  'clock-ahead': (one) => startWithClock(one, YEAR_MS),
  'clock-behind': (one) => startWithClock(one, -HOUR_MS),
  clone: ({ cluster, sick, note }) => {
    const clone = new Clone(cluster, sick.slave);
    const end = (): void => {
      clone.remove();
      if (clone.refusals > 0) note('clone-refused');
    };
    return { expected: 'calm', end };
  },
};

function restart({ cluster: { world } }: Case, machine: Machine, meanwhile?: () => void): void {
  if (world.chance(50)) machine.crash();
  else machine.losePower();
  meanwhile?.();
  world.in(world.between(RESTART_MS.least, RESTART_MS.most), () => machine.start());
}

function damageTable({ cluster, sick, note }: Case): void {
  const damaged = sick.slave.directory.damageTable();
  if (damaged === undefined) return;
  note(`${damaged.how}-record`);
  cluster.say(`── it is ${JSON.stringify(damaged.key.toString('latin1'))}`);
}

/** Damage is left to the scrub, or meets what could spread it: reads, a restart of all, a failover and a copy. */
function afterDamage(one: Case): Onset {
  const { cluster, workload, others, ms, note } = one;
  const { world } = cluster;
  const sequel = one.sequel ?? world.pick(SEQUELS);
  if (sequel === 'none') return { expected: 'service' };
  world.in(world.between(0, ms - 1), () => {
    note(`damage-then-${sequel}`);
    if (sequel === 'reads') workload.readAll(() => undefined);
    else if (sequel === 'power-failure') failPower(one, world.chance(50));
    else restart(one, world.pick(others));
  });
  return { expected: sequel === 'reads' ? 'service' : 'safety' };
}

/** All machines lose power, or their processes are killed. Their slaves become ready one by one, mostly the sick one first; their servers may be quicker. */
function failPower({ cluster, sick, others, ms }: Case, isKill = false): void {
  const { world, servers } = cluster;
  cluster.say(isKill ? '── all processes are killed' : '── all machines lose power');
  const order = world.chance(70) ? [sick, ...others] : [...others, sick];
  for (const machine of order) {
    if (isKill) machine.crash();
    else machine.losePower();
  }
  for (const server of servers) cluster.crashServer(server);
  const areServersQuick = sick.server === undefined || world.chance(70);
  if (areServersQuick)
    for (const server of servers) world.in(world.between(20, 300), () => cluster.startServer(server));
  const stepMs = cluster.settings.membersMin === undefined ? Math.min(ms, BOOTS_MS / others.length) : ms;
  order.forEach((machine, place) => world.in(300 + place * stepMs, () => machine.start()));
}

/** Returns what ends it. */
function slowDisks(processes: Machine['processes']): () => void {
  const lagBy = (ms: number): void => {
    for (const process of processes) process.diskLagMs = ms;
  };
  lagBy(SLOW_DISK_MS);
  return () => lagBy(0);
}

function losePackets({ cluster, sick, ms }: Case, which: Partial<Loss>): Onset {
  const { world, cuts } = cluster;
  const direction = world.pick(['in', 'out', 'both'] as const);
  cluster.say(`── direction: ${direction}`);
  cuts.loss = new PacketLoss(world, { places: sick.places, direction, until: world.now + ms, ...which });
  return { expected: 'service' };
}

function cutOneWay({ cluster, sick, others, ms }: Case): Onset {
  const isMute = cluster.world.chance(50);
  cluster.say(`── direction: ${isMute ? 'out' : 'in'}`);
  const everybody = [...cluster.slaves.keys(), ...cluster.servers.map(({ name }) => name)];
  for (const there of everybody.filter((place) => !sick.places.includes(place)))
    cutFor(
      cluster,
      ms,
      ...sick.places.map((here) => (isMute ? [here, there] : [there, here]) as [string, string]),
    );
  for (const { slave } of others) cluster.peers.notice(sick.slave, slave);
  return { expected: 'service' };
}

/** It starts with a wrong clock, and again when that has been set right. Meanwhile the owner may be stopped for a moment. */
function startWithClock(one: Case, wrongMs: number): Onset {
  const { cluster, sick, others, ms, note } = one;
  const { world } = cluster;
  const restartWith = (byMs: number): void =>
    restart(one, sick, () => {
      for (const { clock } of sick.processes) clock.wrongMs = byMs;
    });
  restartWith(wrongMs);
  const end = (): void => restartWith(0);
  if (world.chance(30)) return { expected: 'service', restarts: 2, end };
  world.in(world.between(RESTART_MS.most, ms >> 1), () => {
    const { slave } = others.find((machine) => machine.is('owner')) ?? world.pick(others);
    const number = [...cluster.slaves.values()].indexOf(slave) + 1;
    invariant(number > 0, 'it is of this cluster');
    note('wrong-clock-then-hand-over');
    strike(cluster, { at: world.now, kind: 'step-down', slave: number, other: 2, ms: RESTART_MS.most });
  });
  return { expected: 'safety', end };
}
