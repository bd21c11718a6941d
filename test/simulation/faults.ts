/**
 * Faults: everything that is done to a cluster in a run, each as a value that can be planned, told and left out.
 *
 * A plan is a list of these with their times; what each comes to when its time is there (a slave that is
 * down already cannot crash) is decided by the world as it is then. Whatever is broken is mended: processes
 * start again, cuts heal, and an operator replaces what is not to be trusted. What destroys a store strikes
 * only while another slave is there with a whole copy of everything that it holds.
 */
import { slaveId } from '../../src/common/ids.ts';
import type { Cluster } from './cluster.ts';
import { crashServer, crashServerBehind, cutFor, LAST_MOMENTS_MS, standStill } from './damage.ts';
import { USUAL_DELAYS } from './delays.ts';
import { isOfServers, type ServerFaultKind, strikeServers } from './server-faults.ts';
import type { SlaveProcess } from './slave.ts';
import { canSpare } from './spares.ts';
import { COORDINATION_WORDS, SLAVE_WORDS, wordOf } from './traps.ts';
import { QUIET, type Weather } from './weather.ts';
import { type FaultKind, type Fault, STARVING, CHOICES, textOf } from './fault-kinds.ts';

/** They cost a slave its store. */
const DESTROYERS: ReadonlySet<FaultKind> = new Set<FaultKind>(['failing-disk', 'wipe', 'flipped-byte']);

const SLAVES_MAX = 7;

export function strike(cluster: Cluster, fault: Fault): void {
  if (isOfServers(fault.kind)) {
    cluster.say(`── ${textOf(fault)}`);
    return strikeServers(cluster, { ...fault, kind: fault.kind });
  }
  const all = [...cluster.slaves.values()];
  const target = all[(fault.slave - 1) % all.length];
  const other = all[(fault.other - 1) % all.length];
  if (target === undefined || other === undefined) return;
  if (DESTROYERS.has(fault.kind) && !canSpare(cluster, target)) return;
  const named = CHOICES[fault.kind] === undefined ? Number(other.id.slice(1)) : fault.other;
  cluster.say(`── ${textOf({ ...fault, slave: Number(target.id.slice(1)), other: named })}`);
  injectors[fault.kind](cluster, { target, other, ms: fault.ms, number: fault.other });
}

interface Struck {
  readonly target: SlaveProcess;
  readonly other: SlaveProcess;
  readonly ms: number;
  readonly number: number;
}

type Hand = (cluster: Cluster, struck: Struck) => void;

const injectors: Readonly<Record<Exclude<FaultKind, ServerFaultKind>, Hand>> = {
  crash: (cluster, { target, ms }) =>
    ms % 2 === 0 ? crash(cluster, [target], ms) : crashInSystemCall(cluster, target, ms),
  'crash-two': (cluster, { target, other, ms }) => crash(cluster, [target, other], ms),
  'crash-all': (cluster, { ms }) => {
    crash(cluster, [...cluster.slaves.values()], ms);
    if (ms % 2 === 0) for (const server of cluster.servers) crashServer(cluster, server, ms);
  },
  'crash-coordination': (cluster, { ms }) => crashServer(cluster, cluster.coordination, ms),
  'crash-behind': crashBehind,
  'crash-coordination-behind': (cluster, { ms, number }) => {
    crashServerBehind(cluster, cluster.coordination, { word: wordOf(COORDINATION_WORDS, number), ms });
  },
  'lone-return': (cluster, { target, ms }) => {
    cluster.coverage.loneReturns += 1;
    loneReturn(cluster, target, ms);
  },
  pause: (_, { target, ms }) => target.process.pause(ms),
  'pause-coordination': (cluster, { ms }) => cluster.coordination.process.pause(ms),
  sleep: (_, { target, ms }) => target.process.pause(ms, true),
  // Too short for its clocks to tell.
  nap: (_, { target, ms }) => target.process.pause(ms, true),
  // The thread that beats does not know.
  hang: (cluster, { target, ms }) => {
    target.hangsUntil = cluster.world.now + ms;
    target.process.pause(ms);
  },
  // One long piece of work: between two steps, in a command, or in the step that answers one.
  busy: (cluster, { target, ms }) => {
    cluster.coverage.busySlaves += 1;
    if (ms % 3 === 0) target.standStill({ ms, isBusy: true });
    else target.stall = { within: ms % 3 === 1 ? 'command' : 'answer', ms, isBusy: true };
  },
  // Taken off its processor between two looks at its clock.
  stall: (_, { target, ms }) => {
    target.stall = { within: ms % 2 === 0 ? 'command' : 'answer', ms };
  },
  starve,
  cut: (cluster, { target, other, ms }) => {
    cutFor(cluster, ms, [target.id, other.id], [other.id, target.id]);
    cluster.peers.notice(target, other);
  },
  'cut-one-way': (cluster, { target, other, ms }) => {
    cutFor(cluster, ms, [target.id, other.id]);
    cluster.peers.notice(target, other);
  },
  'cut-off': cutOff,
  'break-link': (cluster, { target, other }) => cluster.peers.breakBetween(target, other),
  // In one direction, and in order: what others have seen already it tells late. Large values slow down data alone, and by more.
  'slow-link': (cluster, { target, other, ms }) => {
    cluster.coverage.slowPeerLinks += 1;
    const isOfData = ms % 2 === 0;
    const lagMs = cluster.world.between(5, 120) * (isOfData ? 20 : 1);
    cluster.peers.lag(target, other, { until: cluster.world.now + ms, ms: lagMs, isOfData });
  },
  'break-control': (cluster, { target }) => cluster.control.break(target),
  'slow-control': (cluster, { target, ms }) => {
    cluster.coverage.slowControlLinks += 1;
    const slowMs = cluster.world.between(50, 2_500);
    const [toSlaveMs = 0, toServerMs = 0] = [[slowMs], [0, slowMs], [slowMs, slowMs]][ms % 3] ?? [];
    cluster.control.lags.set(target, { until: cluster.world.now + ms, toSlaveMs, toServerMs });
  },
  storm: (cluster, { ms }) => storm(cluster, ms),
  // No fault, but what shows many: the clients ask as fast as they are answered.
  rush: (cluster, { ms }) => {
    cluster.coverage.rushes += 1;
    cluster.rushesUntil = cluster.world.now + ms;
  },
  'slow-disk': (cluster, { target, ms }) => {
    target.directory.slowUntil = cluster.world.now + ms;
  },
  'stalled-tables': (cluster, { target, ms }) => {
    target.directory.tablesStallUntil = cluster.world.now + ms;
  },
  'slow-metadata-log': (cluster, { ms }) => {
    cluster.coordination.slowUntil = cluster.world.now + ms;
  },
  // Nobody has warned it: the disk had promised more space than it has.
  'full-at-flush': (cluster, { target, ms }) => {
    cluster.coverage.flushesWithoutSpace += 1;
    target.directory.fullUntil = cluster.world.now + ms;
  },
  'full-disk': (cluster, { target, ms }) => {
    target.process.to(() => target.feed({ kind: 'space', isLow: true }));
    cluster.world.in(ms, () => target.process.to(() => target.feed({ kind: 'space', isLow: false })));
  },
  veto: (cluster, { target, ms }) => {
    const order = (isOn: boolean) => (): void =>
      target.feed({ kind: 'control', message: { kind: 'veto', isOn } });
    target.process.to(order(true));
    cluster.world.in(ms, () => target.process.to(order(false)));
  },
  'failing-disk': (cluster, { target }) => {
    // A process that stands still meets the error later; by then the others may have lost what it holds.
    target.process.to(() => {
      if (canSpare(cluster, target)) target.fail('an error of the disk');
    });
  },
  wipe: (cluster, { target, ms }) => replaced(cluster, target, ms, () => target.directory.wiped()),
  'lose-metadata-log': (cluster, { target, ms }) => {
    if (!cluster.loseMetadataLogOf(target)) return;
    cluster.world.in(ms, () => cluster.startSlave(target));
  },
  'lose-coordination': (cluster, { ms }) => {
    const { coordination } = cluster;
    if (cluster.loseServer(coordination)) cluster.world.in(ms, () => cluster.startServer(coordination));
  },
  'old-copy': (cluster, { target, ms }) => putBack(cluster, target, ms, () => undefined),
  'old-copy-alone': (cluster, { target, ms }) =>
    putBack(cluster, target, ms, () => {
      cluster.coverage.oldCopiesAlone += 1;
      awayFor(cluster, cluster.partnersOf(target), ms);
    }),
  'flipped-byte': (cluster, { target, ms }) =>
    replaced(cluster, target, ms, () => {
      target.directory.damage();
      return target.directory;
    }),
  'wall-jump': (_, { target, ms }) => target.process.clock.jump(ms % 2 === 0 ? ms : -ms),
  // By minutes or by a day, ahead or back.
  'wall-slip': (cluster, { target, ms, number }) => {
    const byMs = (number % 4 < 2 ? 1 : -1) * (number % 2 === 0 ? 5 * 60_000 : 24 * 3_600_000);
    target.process.clock.slip(byMs, ms);
    cluster.coverage.wallSlips += 1;
  },
  forfeit,
  drain: (cluster, { target }) => cluster.coordination.order({ kind: 'drain', slave: target.id }),
  'step-down': stepDown,
  join: (cluster) => {
    if (cluster.slaves.size < SLAVES_MAX) cluster.addSlave(`s${cluster.slaves.size + 1}`);
  },
  stranger: (cluster, { target, other, ms }) => {
    cluster.coverage.strangersAtThePorts += 1;
    cluster.stranger.haunt(target, other, cluster.world.now + ms);
  },
  repeat: (cluster, { target, ms }) => {
    cluster.coverage.repeatedControl += 1;
    cluster.control.repeats.set(target, cluster.world.now + ms);
  },
};

function starve(cluster: Cluster, { target, ms, number }: Struck): void {
  const { world, coverage, slaves, servers, coordination } = cluster;
  const starving = {
    slave: [target],
    coordination: [coordination],
    all: [...servers, ...slaves.values()],
  }[wordOf(STARVING, number)];
  for (const machine of starving) standStill(cluster, machine, world.now + ms);
  coverage.starved += 1;
  if (starving.length > 1) coverage.allStarved += 1;
}

/**
 * The last one that is up and knows the metadata log stays: without it, nobody could tell new ones that there is a
 * cluster.
 */
function strikeDown(cluster: Cluster, target: SlaveProcess): void {
  const others = [...cluster.slaves.values(), ...cluster.servers].filter((one) => one !== target);
  if (others.some(({ isUp, voter }) => isUp && voter.mark.isWhole)) cluster.crashSlave(target);
}

function crash(cluster: Cluster, targets: readonly SlaveProcess[], ms: number): void {
  for (const target of targets) {
    strikeDown(cluster, target);
    cluster.world.in(cluster.world.between(20, 20 + ms), () => cluster.startSlave(target));
  }
}

/** A slave that makes too few calls crashes after this time. */
const SYSTEM_CALL_MS_MAX = 100;

function crashInSystemCall(cluster: Cluster, target: SlaveProcess, ms: number): void {
  const { world, coverage } = cluster;
  const { kernel } = target.store;
  const end = (): void => {
    kernel.crashAfter(Infinity, end);
    if (kernel.isAlive && !cluster.isAtPeace) crash(cluster, [target], ms);
  };
  kernel.crashAfter(world.between(0, 20), () => {
    coverage.crashesInSystemCalls += 1;
    end();
  });
  world.in(SYSTEM_CALL_MS_MAX, end);
}

const STEP_DOWN_MS_MAX = 5_000;

/** It stops when it has stepped down or its time is over, now and then together with a coordination server, and comes back. */
function stepDown(cluster: Cluster, { target, ms, number }: Struck): void {
  const { world, stopping, servers } = cluster;
  if (!target.isUp) return;
  const { nonce } = target.state.config;
  const stop = (): void => {
    if (!target.isUp || target.state.config.nonce !== nonce) return;
    cluster.crashSlave(target);
    world.in(ms, () => cluster.startSlave(target));
    const beside = number % 2 === 0 ? undefined : servers[number % servers.length];
    if (beside !== undefined && !cluster.isAtPeace) crashServer(cluster, beside, ms);
  };
  stopping.set(target, stop);
  target.process.to(() => target.feed({ kind: 'step-down' }));
  world.in(STEP_DOWN_MS_MAX, stop);
}

/** Down now, and back one after the other behind so long. */
function awayFor(cluster: Cluster, targets: readonly SlaveProcess[], ms: number): void {
  for (const target of targets) {
    strikeDown(cluster, target);
    cluster.world.in(ms + cluster.world.between(0, 500), () => cluster.startSlave(target));
  }
}

/** All who hold a partition are down, for longer than an operator has patience. */
function forfeit(cluster: Cluster, { target, ms }: Struck): void {
  awayFor(cluster, [target, ...cluster.partnersOf(target)], ms);
  cluster.world.in((ms * 3) / 4, () => cluster.forfeit());
}

/** All who share a partition with it are down, and it comes back before the others. */
function loneReturn(cluster: Cluster, target: SlaveProcess, ms: number): void {
  const partners = cluster.partnersOf(target);
  cluster.crashSlave(target);
  awayFor(cluster, partners, ms + 500);
  cluster.world.in(cluster.world.between(20, 500), () => cluster.startSlave(target));
}

function crashBehind(cluster: Cluster, { target, ms, number }: Struck): void {
  const { world, coverage } = cluster;
  if (ms % 3 === 0) target.directory.slowUntil = world.now + ms;
  // Of what is wanted meanwhile, who shares partitions with it may hear nothing, or late.
  const partners = cluster.partnersOf(target);
  const { name } = cluster.coordination;
  if (ms % 4 === 0) cutFor(cluster, ms, ...partners.map(({ id }) => [name, id] as const));
  const lag = { until: world.now + ms, toSlaveMs: world.between(500, 2_500), toServerMs: 0 };
  if (ms % 4 === 2) for (const partner of partners) cluster.control.lags.set(partner, lag);
  const spring = (): void => {
    target.directory.isHeld = true;
    coverage.crashesBehindAWord += 1;
    world.in(world.between(2, LAST_MOMENTS_MS), () => {
      // Nothing of what it had not said survives; it is back before anybody knows what to think of it.
      if (!target.directory.isHeld) return;
      cluster.crashSlave(target);
      world.in(world.between(20, 500), () => cluster.startSlave(target));
    });
    if (ms % 2 === 0) return;
    // Who has heard it goes too, but later, and stays away for longer.
    world.in(world.between(LAST_MOMENTS_MS, 2 * LAST_MOMENTS_MS), () =>
      awayFor(cluster, cluster.partnersOf(target), world.between(800, 4_000)),
    );
  };
  cluster.traps.arm(target.id, { word: wordOf(SLAVE_WORDS, number), until: world.now + ms, spring });
}

/** The directory as it was is put under a later start of the slave. */
function putBack(cluster: Cluster, target: SlaveProcess, ms: number, meanwhile: () => void): void {
  const copy = target.directory.copy();
  // It was started since, and the metadata log knows: a copy of the present start cannot be told from it (I2).
  crash(cluster, [target], 1);
  const tryTo = (triesLeft: number): void => {
    if (cluster.isAtPeace) return;
    const known = cluster.coordination.state.view.slaves.get(target.id);
    const isPassed = known?.store === copy.store && known.boot.count > copy.boots;
    if (canSpare(cluster, target) && isPassed) {
      replaced(cluster, target, cluster.world.between(20, 1_000), () => copy);
      meanwhile();
    } else if (triesLeft > 0) {
      cluster.world.in(PUT_BACK_AGAIN_MS, () => tryTo(triesLeft - 1));
    }
  };
  cluster.world.in(ms, () => tryTo(PUT_BACK_TRIES));
}

/** There must be a moment at which nothing is lost by it. */
const PUT_BACK_TRIES = 20;
const PUT_BACK_AGAIN_MS = 100;

/** The slave goes down, and comes up with another directory, or the same one after something was done to it. */
function replaced(
  cluster: Cluster,
  target: SlaveProcess,
  ms: number,
  directory: () => SlaveProcess['directory'],
): void {
  cluster.crashSlave(target);
  cluster.exchangeDirectory(target, directory());
  cluster.world.in(ms, () => cluster.startSlave(target));
}

/** Away from the coordination servers, from everybody, or from everybody in one direction only. */
function cutOff(cluster: Cluster, { target, ms }: Struck): void {
  const everybody = [...cluster.slaves.keys()].filter((id) => id !== target.id);
  const servers = cluster.servers.map(({ name }) => name);
  const others = [servers, [...servers, ...everybody], everybody][ms % 3] ?? [];
  // It is not heard, or it does not hear.
  const [isMute, isDeaf] = [ms % 5 === 0, ms % 5 === 1];
  cutFor(
    cluster,
    ms,
    ...others.flatMap((other): (readonly [string, string])[] =>
      isMute
        ? [[target.id, other]]
        : isDeaf
          ? [[other, target.id]]
          : [
              [target.id, other],
              [other, target.id],
            ],
    ),
  );
  for (const other of others) {
    const peer = cluster.slaves.get(slaveId(other));
    if (peer !== undefined) cluster.peers.notice(target, peer);
  }
}

const STORM: Weather = { lostPercent: 8, twicePercent: 8, latePercent: 15 };

function storm(cluster: Cluster, ms: number): void {
  const usual = cluster.peers.weather;
  cluster.peers.weather = STORM;
  cluster.control.weather = STORM;
  cluster.world.in(ms, () => {
    // It may be over already: peace was made, or another storm has ended with this one.
    if (cluster.peers.weather === STORM) cluster.peers.weather = usual;
    cluster.control.weather = QUIET;
  });
}

/** Everything is mended at once, however it was left. */
export function makePeace(cluster: Cluster): void {
  cluster.isAtPeace = true;
  Object.assign(cluster.delays, USUAL_DELAYS);
  cluster.peers.weather = QUIET;
  cluster.control.weather = QUIET;
  cluster.cuts.mendAll();
  cluster.traps.disarm();
  cluster.control.lags.clear();
  cluster.control.repeats.clear();
  cluster.between.lags.clear();
  cluster.rushesUntil = 0;
  for (const slave of cluster.slaves.values()) {
    slave.process.clock.right();
    slave.stall = undefined;
  }
  cluster.peers.forgetLags();
  for (const server of cluster.servers) server.slowUntil = 0;
  for (const { directory } of cluster.slaves.values())
    directory.slowUntil = directory.tablesStallUntil = directory.fullUntil = 0;
  for (const server of cluster.servers) cluster.startServer(server);
  for (const slave of cluster.slaves.values()) cluster.startSlave(slave);
  cluster.peers.connect();
}
