/** Three machines as one Redis, for trials that bring their own clients, and strike one machine after the other. */
import { invariant } from '../../src/common/invariant.ts';
import type { Replication } from '../../src/common/replication.ts';
import { Failure, type Reply } from '../../src/common/reply.ts';
import { QUIET_POLICY } from '../../src/coordination/membership/grace.ts';
import { type Arrangement, Cluster } from './cluster.ts';
import type { Connection } from './connection.ts';
import { strike } from './faults.ts';
import { crashMachine, MACHINES, slaveAt, startMachine } from './machines.ts';
import { USUAL_PACE } from './plan.ts';
import type { SlaveProcess } from './slave.ts';
import { World } from './world.ts';

export const SETTINGS = {
  ...USUAL_PACE,
  minCopies: 1,
  membersMin: 2,
  tokens: 32,
  replicas: 3,
  partitions: 1,
};
const ARRANGEMENT = { servers: 3, slaves: 3, readFrom: 'owner', zones: 0, graces: QUIET_POLICY } as const;

/** The trial itself makes its clients hang up. */
export const FAULTS = [
  'crash',
  'silent-death',
  'pause',
  'broken-links',
  'cut',
  'step-down',
  'hang-ups',
] as const;

const SETTLED_MS = 40_000;

/** One connection, with one command in flight, or one transaction. */
export class Caller {
  readonly slave: SlaveProcess;
  /** The last commands that it has sent. */
  sent: readonly string[] = [];
  readonly #nonce: string;
  readonly #connection: Connection;
  readonly #expected: ((reply: Reply) => void)[] = [];

  constructor(slave: SlaveProcess) {
    this.slave = slave;
    this.#nonce = slave.nonce;
    this.#connection = slave.gateway.accept((reply) => this.#expected.shift()?.(reply));
  }

  get isOpen(): boolean {
    return this.#connection.isOpen && this.slave.nonce === this.#nonce;
  }

  get isAsking(): boolean {
    return this.#expected.length > 0;
  }

  /** `hear` gets the reply to the last, and all replies. */
  send(lines: readonly string[], hear: (reply: Reply, all: readonly Reply[]) => void): void {
    const all: Reply[] = [];
    this.sent = lines;
    const { gateway, process } = this.slave;
    for (const line of lines) {
      this.#expected.push((reply) => all.push(reply) === lines.length && hear(reply, all));
      const args = line.split(' ').map((word) => Buffer.from(word, 'latin1'));
      this.#connection.carry(() => process.to(() => this.isOpen && gateway.take(this.#connection, args)));
    }
  }

  hangUp(): void {
    this.slave.gateway.hangUp(this.#connection);
  }
}

export class ThreeMachines {
  readonly cluster: Cluster;
  readonly #world: World;

  constructor(seed: number, replication: Replication, configOf?: Arrangement['configOf']) {
    this.#world = new World(seed);
    this.cluster = new Cluster(this.#world, { ...SETTINGS, replication }, { ...ARRANGEMENT, configOf });
    for (const place of MACHINES) this.cluster.addSlave(slaveAt(place));
  }

  /** Returns the machines that are struck. A cut strikes both of its ends, whose links may stay silent until they are given up. */
  strike(fault: (typeof FAULTS)[number], place: number): readonly SlaveProcess[] {
    const { cluster } = this;
    const victim = cluster.slaves.get(slaveAt(place));
    const next = (place + 1) % MACHINES.length;
    const others = [...cluster.slaves.values()].filter((slave) => slave !== victim);
    const ms = this.#world.pick([100, 400, 1_500]);
    cluster.say(`── ${fault} ${victim.id}`);
    if (fault === 'broken-links') others.forEach((slave) => slave.gateway.breakLinks(victim));
    else if (fault === 'crash' || fault === 'silent-death') {
      // The others notice a crash at once, and a silent death only by their timeouts.
      if (fault === 'silent-death') victim.process.pause(ms);
      this.#world.in(fault === 'crash' ? 0 : ms - 1, () => crashMachine(cluster, place));
      this.#world.in(ms + 1_000, () => startMachine(cluster, place));
    } else if (fault !== 'hang-ups')
      strike(cluster, { kind: fault, at: this.#world.now, slave: place + 1, other: next + 1, ms });
    return fault === 'cut' ? [victim, cluster.slaves.get(slaveAt(next))] : [victim];
  }

  callerAt(place: number): Caller {
    return new Caller(this.cluster.slaves.get(slaveAt(place)));
  }

  ask(line: string): Reply {
    const heard: Reply[] = [];
    this.cluster.slaves.get(slaveAt(0)).gateway.breakSilentLinks();
    this.callerAt(0).send([line], (reply) => heard.push(reply));
    this.pass(SETTLED_MS, () => heard.length > 0);
    invariant(heard.length > 0 && !(heard[0] instanceof Failure), () => `${line}: ${heard[0]?.text}`);
    return heard[0];
  }

  settle(): void {
    const { cluster } = this;
    const isCalm = (): boolean =>
      cluster.health === 'healthy' && [...cluster.slaves.values()].every(({ isUp }) => isUp);
    for (const patience of [3_000, 2_000]) {
      this.pass(SETTLED_MS, isCalm);
      invariant(isCalm(), 'the cluster does not heal');
      this.pass(patience);
    }
  }

  pass(ms: number, isDone?: () => boolean): void {
    this.#world.runUntil(this.#world.now + ms, isDone);
  }
}

type Trial = new (
  seed: number,
  replication: Replication,
) => {
  readonly cluster: Cluster;
  run(): { readonly counts: Readonly<Record<string, number>> };
};

/** Returns whether all seeds pass. */
export function runMachineTrials(
  kind: Trial,
  seeds: Iterable<number>,
  replications: readonly Replication[],
): boolean {
  const counts = new Map<string, number>();
  let passed = 0;
  let failed = 0;
  for (const seed of seeds) {
    const replication = replications[seed % replications.length];
    const trial = new kind(seed, replication);
    try {
      for (const [name, count] of Object.entries(trial.run().counts))
        counts.set(name, (counts.get(name) ?? 0) + count);
      passed += 1;
    } catch (error) {
      failed += 1;
      console.log(`seed ${seed}, ${replication}: ${error.message}`);
      if (failed === 1) console.log(`${trial.cluster.story.join('\n')}\n${error.stack}`);
    }
  }
  console.log([...counts].map(([name, count]) => `${name}: ${count}`).join(', '));
  console.log(`${passed} passed, ${failed} failed`);
  return failed === 0;
}
