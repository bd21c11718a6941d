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
import type { Cluster } from './cluster.ts';
import { MACHINES, slaveAt } from './machines.ts';
import type { SlaveProcess } from './slave.ts';
import type { World } from './world.ts';
import { type Caller, FAULTS, SETTINGS, ThreeMachines } from './three-machines.ts';

const ROUNDS = 4;

/** A write counts on a gateway that was heard 10 ms before it, and messages take up to 2 ms. */
const UNNOTICED_MS = 15;
/** A gateway gives up a link that is silent for twice the request timeout. */
export const SILENT_LINK_MS = 2 * SETTINGS.requestTimeoutMs + 2_000;

interface Span {
  readonly from: number;
  readonly to: number;
}

export class WaitTrial {
  readonly cluster: Cluster;
  readonly counts = { given: 0, excused: 0, executed: 0, aborted: 0 };
  readonly #machines: ThreeMachines;
  readonly #world: World;
  /** When each acknowledged element was sent. */
  readonly #pushed = new Map<string, number>();
  readonly #given = new Set<string>();
  /** For each wait with an unknown outcome: until when it may have taken an element. */
  #unknownUntil: number[] = [];
  readonly #toggles: Span[] = [];
  readonly #executed: Span[] = [];
  #consumers: Caller[] = [];
  #victims: readonly SlaveProcess[] = [];
  #isBusy = false;
  #sent = 0;

  constructor(seed: number, replication: Replication) {
    this.#machines = new ThreeMachines(seed, replication);
    this.cluster = this.#machines.cluster;
    this.#world = this.cluster.world;
  }

  run(): this {
    const world = this.#world;
    this.#machines.settle();
    for (let round = 0; round < ROUNDS; round += 1) {
      this.#begin();
      this.#machines.pass(world.between(200, 800));
      this.#strike(world.pick(FAULTS), world.between(0, 2));
      this.#machines.pass(world.between(1_500, 3_000));
      this.#isBusy = false;
      this.#machines.settle();
      this.#machines.pass(SILENT_LINK_MS, () => this.#isAllGiven);
      this.#audit();
    }
    return this;
  }

  #begin(): void {
    this.#isBusy = true;
    this.#victims = [];
    for (const place of MACHINES) {
      for (let count = this.#world.between(0, 3); count > 0; count -= 1) this.#addConsumer(place);
      this.#push(this.#machines.callerAt(place), this.#world.pick([20, 150, 600]));
      this.#watch(this.#machines.callerAt(place));
    }
    this.#toggle(this.#machines.callerAt(this.#world.between(0, 2)));
  }

  #addConsumer(place: number): void {
    const caller = this.#machines.callerAt(place);
    this.#consumers.push(caller);
    this.#consume(caller);
  }

  #consume(caller: Caller): void {
    const timeout = this.#isBusy ? this.#world.pick([0, 0, 0.01, 0.05, 0.4]) : 0;
    caller.send([`BLPOP ${this.#world.pick(['q', 'empty q'])} ${timeout}`], (reply) => {
      if (isList(reply)) this.#onElement(String(reply[1]));
      // Only a machine that is struck may not know what has become of its own writes.
      else if (isUncertain(reply) && this.#victims.includes(caller.slave))
        this.#unknownUntil.push(this.#world.now);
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
    const victim = this.cluster.slaves.get(slaveAt(place));
    this.#victims = this.#machines.strike(fault, place);
    if (fault === 'hang-ups') this.#abandon(victim, (caller) => caller.hangUp());
    if (fault === 'crash' || fault === 'silent-death') this.#abandon(victim, () => undefined);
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
    const left = this.#machines.ask('LRANGE q 0 -1').map(String);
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
    this.#machines.pass(100);
    this.#machines.ask('DEL q');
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
}

const isUncertain = (reply: Reply): boolean => reply instanceof Failure && reply.text.startsWith('UNCERTAIN');
