/**
 * Three machines as one Redis, with clients that block and watch at each, and one fault after the other.
 *
 * Invariants, checked after each fault
 *   1. No element is given twice.
 *   2. An acknowledged element is given to a client, or is still there. Only a wait whose outcome its client never heard may have
 *      lost one, and only one that was pushed before that client or its machine died.
 *   3. Once the cluster is calm, no client stays blocked beside an element.
 *   4. No EXEC runs if its key was written, there and back, between its WATCH and itself.
 */
import { invariant } from '../../src/common/invariant.ts';
import type { Replication } from '../../src/common/replication.ts';
import { Failure, isList, type Reply } from '../../src/common/reply.ts';
import { QUIET_POLICY } from '../../src/coordination/membership/grace.ts';
import { Cluster } from './cluster.ts';
import type { Connection } from './connection.ts';
import { strike } from './faults.ts';
import { crashMachine, MACHINES, slaveAt, startMachine } from './machines.ts';
import { USUAL_PACE } from './plan.ts';
import type { SlaveProcess } from './slave.ts';
import { World } from './world.ts';

const SETTINGS = { ...USUAL_PACE, minCopies: 1, membersMin: 2, tokens: 32, replicas: 3, partitions: 1 };
const ARRANGEMENT = { servers: 3, slaves: 3, readFrom: 'owner', zones: 0, graces: QUIET_POLICY } as const;

const FAULTS = ['crash', 'silent-death', 'pause', 'broken-links', 'cut', 'step-down', 'hang-ups'] as const;
const ROUNDS = 4;

/** A write counts on a gateway that was heard 10 ms before it, and messages take up to 2 ms. */
const UNNOTICED_MS = 15;
/** A gateway gives up a link that is silent for twice the request timeout. */
const SILENT_LINK_MS = 2 * SETTINGS.requestTimeoutMs + 2_000;
const SETTLED_MS = 40_000;

interface Span {
  readonly from: number;
  readonly to: number;
}

/** One connection, with one command in flight, or one transaction. */
class Caller {
  readonly slave: SlaveProcess;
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

  /** `hear` gets the reply to the last. */
  send(lines: readonly string[], hear: (reply: Reply) => void): void {
    const { gateway, process } = this.slave;
    for (const [index, line] of lines.entries()) {
      this.#expected.push(index === lines.length - 1 ? hear : () => undefined);
      const args = line.split(' ').map((word) => Buffer.from(word));
      this.#connection.carry(() => process.to(() => this.isOpen && gateway.take(this.#connection, args)));
    }
  }

  hangUp(): void {
    this.slave.gateway.hangUp(this.#connection);
  }
}

export class WaitTrial {
  readonly cluster: Cluster;
  readonly counts = { given: 0, excused: 0, executed: 0, aborted: 0 };
  readonly #world: World;
  /** When each acknowledged element was sent. */
  readonly #pushed = new Map<string, number>();
  readonly #given = new Set<string>();
  /** For each wait with an unknown outcome: until when it may have taken an element. */
  #unknownUntil: number[] = [];
  readonly #toggles: Span[] = [];
  readonly #executed: Span[] = [];
  #consumers: Caller[] = [];
  #victim: SlaveProcess | undefined;
  #isBusy = false;
  #sent = 0;

  constructor(seed: number, replication: Replication) {
    this.#world = new World(seed);
    this.cluster = new Cluster(this.#world, { ...SETTINGS, replication }, ARRANGEMENT);
    for (const place of MACHINES) this.cluster.addSlave(slaveAt(place));
  }

  run(): this {
    const world = this.#world;
    this.#settle();
    for (let round = 0; round < ROUNDS; round += 1) {
      this.#begin();
      this.#pass(world.between(200, 800));
      this.#strike(world.pick(FAULTS), world.between(0, 2));
      this.#pass(world.between(1_500, 3_000));
      this.#isBusy = false;
      this.#settle();
      this.#pass(SILENT_LINK_MS, () => this.#isAllGiven);
      this.#audit();
    }
    return this;
  }

  #begin(): void {
    this.#isBusy = true;
    this.#victim = undefined;
    for (const place of MACHINES) {
      for (let count = this.#world.between(0, 3); count > 0; count -= 1) this.#addConsumer(place);
      this.#push(this.#callerAt(place), this.#world.pick([20, 150, 600]));
      this.#watch(this.#callerAt(place));
    }
    this.#toggle(this.#callerAt(this.#world.between(0, 2)));
  }

  #callerAt(place: number): Caller {
    return new Caller(this.cluster.slaves.get(slaveAt(place)));
  }

  #addConsumer(place: number): void {
    const caller = this.#callerAt(place);
    this.#consumers.push(caller);
    this.#consume(caller);
  }

  #consume(caller: Caller): void {
    const timeout = this.#isBusy ? this.#world.pick([0, 0, 0.01, 0.05, 0.4]) : 0;
    caller.send([`BLPOP ${this.#world.pick(['q', 'empty q'])} ${timeout}`], (reply) => {
      if (isList(reply)) this.#onElement(String(reply[1]));
      // Only the machine that is struck may not know what has become of its own writes.
      else if (isUncertain(reply) && caller.slave === this.#victim) this.#unknownUntil.push(this.#world.now);
      this.#world.in(this.#world.between(0, 10), () => caller.isOpen && this.#consume(caller));
    });
  }

  #onElement(element: string): void {
    invariant(!this.#given.has(element), () => `${element} is given twice`);
    this.#given.add(element);
    this.counts.given += 1;
  }

  #repeat(caller: Caller, everyMs: number, again: () => void): void {
    this.#world.in(this.#world.between(0, everyMs), () => this.#isBusy && caller.isOpen && again());
  }

  #push(caller: Caller, everyMs: number): void {
    const [element, sentAt] = [`e${(this.#sent += 1)}`, this.#world.now];
    caller.send([`RPUSH q ${element}`], (reply) => {
      if (typeof reply === 'number') this.#pushed.set(element, sentAt);
      this.#repeat(caller, everyMs, () => this.#push(caller, everyMs));
    });
  }

  #toggle(caller: Caller): void {
    const from = this.#world.now;
    const lines = this.#world.pick([
      ['SET w 1', 'DEL w'],
      ['MULTI', 'SET w 1', 'DEL w', 'EXEC'],
    ]);
    caller.send(lines, (reply) => {
      if (reply === 1 || isList(reply)) this.#toggles.push({ from, to: this.#world.now });
      this.#repeat(caller, 900, () => this.#toggle(caller));
    });
  }

  #watch(caller: Caller): void {
    const again = (): void => this.#repeat(caller, 20, () => this.#watch(caller));
    caller.send(['WATCH w'], (watched) => {
      if (watched instanceof Failure) return caller.send(['UNWATCH'], again);
      const from = this.#world.now;
      this.#world.in(this.#world.pick([5, 200, 1_500]), () => {
        const to = this.#world.now;
        caller.send(['MULTI', 'INCR n', 'EXEC'], (reply) => {
          if (isList(reply)) this.#executed.push({ from, to });
          this.counts[isList(reply) ? 'executed' : 'aborted'] += 1;
          again();
        });
      });
    });
  }

  #strike(fault: (typeof FAULTS)[number], place: number): void {
    const { cluster } = this;
    const victim = (this.#victim = cluster.slaves.get(slaveAt(place)));
    const others = [...cluster.slaves.values()].filter((slave) => slave !== victim);
    const ms = this.#world.pick([100, 400, 1_500]);
    const usual = { at: this.#world.now, slave: place + 1, other: ((place + 1) % 3) + 1, ms };
    cluster.say(`── ${fault} ${victim.id}`);
    if (fault === 'hang-ups') return this.#abandon(victim, (caller) => caller.hangUp());
    if (fault === 'broken-links') return others.forEach((slave) => slave.gateway.breakLinks(victim));
    if (fault !== 'crash' && fault !== 'silent-death') return strike(cluster, { kind: fault, ...usual });
    this.#abandon(victim, () => undefined);
    // The others notice a crash at once, and a silent death only by their timeouts.
    if (fault === 'silent-death') victim.process.pause(ms);
    this.#world.in(fault === 'crash' ? 0 : ms - 1, () => crashMachine(cluster, place));
    this.#world.in(ms + 1_000, () => startMachine(cluster, place));
  }

  /** The consumers of this machine hear nothing more. */
  #abandon(slave: SlaveProcess, end: (caller: Caller) => void): void {
    for (const caller of this.#consumers.filter((one) => one.slave === slave)) {
      if (caller.isAsking) this.#unknownUntil.push(this.#world.now + UNNOTICED_MS);
      end(caller);
    }
    this.#consumers = this.#consumers.filter((one) => one.slave !== slave);
  }

  get #isAllGiven(): boolean {
    return (
      this.#consumers.length === 0 || [...this.#pushed.keys()].every((element) => this.#given.has(element))
    );
  }

  #audit(): void {
    const left = this.#ask('LRANGE q 0 -1').map(String);
    // Clients of a machine that has stepped down, or was cut off, are sent away.
    for (const caller of this.#consumers)
      if (!caller.isOpen && caller.isAsking) this.#unknownUntil.push(this.#world.now);
    const blocked = this.#consumers.filter(({ isOpen }) => isOpen);
    invariant(
      left.length === 0 || blocked.length === 0,
      () => `${blocked.length} wait beside ${left.join(' ')}`,
    );
    for (const element of left) this.#onElement(element);
    this.#auditLosses();
    for (const { from, to } of this.#executed.splice(0)) {
      const missed = this.#toggles.find((toggle) => toggle.from > from && toggle.to < to);
      invariant(missed === undefined, () => `the WATCH of ${from} has missed the write of ${missed?.from}`);
    }
    for (const caller of this.#consumers.splice(0)) caller.hangUp();
    this.#pass(100);
    this.#ask('DEL q');
  }

  #auditLosses(): void {
    const lost = [...this.#pushed]
      .filter(([element]) => !this.#given.has(element))
      .sort(([, a], [, b]) => b - a);
    const excuses = this.#unknownUntil.toSorted((a, b) => b - a);
    for (const [index, [element, sentAt]] of lost.entries())
      invariant(sentAt <= (excuses[index] ?? -1), () => `${element}, pushed at ${sentAt}, is lost`);
    this.counts.excused += lost.length;
    this.#pushed.clear();
    this.#unknownUntil = [];
  }

  #ask(line: string): Reply {
    const heard: Reply[] = [];
    this.#callerAt(0).send([line], (reply) => heard.push(reply));
    this.#pass(SETTLED_MS, () => heard.length > 0);
    invariant(heard.length > 0 && !(heard[0] instanceof Failure), () => `${line}: ${heard[0]?.text}`);
    return heard[0];
  }

  #settle(): void {
    const { cluster } = this;
    const isCalm = (): boolean =>
      cluster.health === 'healthy' && [...cluster.slaves.values()].every(({ isUp }) => isUp);
    for (const patience of [3_000, 2_000]) {
      this.#pass(SETTLED_MS, isCalm);
      invariant(isCalm(), 'the cluster does not heal');
      this.#pass(patience);
    }
  }

  #pass(ms: number, isDone?: () => boolean): void {
    this.#world.runUntil(this.#world.now + ms, isDone);
  }
}

const isUncertain = (reply: Reply): boolean => reply instanceof Failure && reply.text.startsWith('UNCERTAIN');

/** Returns whether all seeds pass. */
export function runWaitTrials(seeds: Iterable<number>, replications: readonly Replication[]): boolean {
  const counts = { given: 0, excused: 0, executed: 0, aborted: 0, passed: 0, failed: 0 };
  for (const seed of seeds) {
    const replication = replications[seed % replications.length];
    const trial = new WaitTrial(seed, replication);
    try {
      for (const [name, count] of Object.entries(trial.run().counts)) counts[name] += count;
      counts.passed += 1;
    } catch (error) {
      counts.failed += 1;
      console.log(`seed ${seed}, ${replication}: ${error.message}`);
      if (counts.failed === 1) console.log(`${trial.cluster.story.join('\n')}\n${error.stack}`);
    }
  }
  console.log(`${counts.given} elements given, ${counts.excused} on their way to a client that died`);
  console.log(`${counts.executed} transactions ran, ${counts.aborted} did not`);
  console.log(`${counts.passed} passed, ${counts.failed} failed`);
  return counts.failed === 0;
}
