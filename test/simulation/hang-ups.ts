/**
 * Clients that hang up, at the gateways of one Redis or of a ring: what a client has sent runs in its time, or never.
 *
 * Invariants
 *   1. While nothing fails, every command of a client that sends and closes runs. It does so before those of its
 *      next connection, unless that has waited as long as it may.
 *   2. A write that its client has given up at a hung or busy gateway, or behind a hung or cut-off server, overwrites no write that
 *      the client has made at another gateway since.
 */
import { invariant } from '../../src/common/invariant.ts';
import type { Replication } from '../../src/common/replication.ts';
import { Failure, type Reply } from '../../src/common/reply.ts';
import { partitionOf } from '../../src/common/slot.ts';
import { DEPARTURE_MS_MAX } from '../../src/redis/frontend/connections/departures.ts';
import { GIVEN_UP_MS } from '../../src/redis/frontend/connections/input-end.ts';
import type { Cluster } from './cluster.ts';
import { slotOfName } from './databases.ts';
import type { GatewayDispatcher } from './gateway-dispatcher.ts';
import { Port } from './port.ts';
import type { SlaveProcess } from './slave.ts';
import { ThreeMachines } from './three-machines.ts';
import { Ring } from './transactions/ring.ts';
import type { World } from './world.ts';

const ROUNDS = 3;
const PATIENCE_MS = 60_000;

/** After this time a gateway has sent whatever it still had, or has failed it. */
const AFTERMATH_MS = 4_000;

export class HangUpTrial {
  readonly cluster: Cluster;
  readonly counts = { forgotten: 0, overdue: 0, givenUp: 0, standstills: 0 };
  readonly #world: World;
  readonly #ports: readonly Port[];
  #keys = 0;

  /** Four seeds in a row, one for each protocol, have one Redis, and the next four a ring. */
  constructor(seed: number, replication: Replication) {
    const isRing = Math.floor(seed / 4) % 2 === 1;
    const ring = isRing ? new Ring(seed, replication, { requestTimeoutMs: 3_000 }) : undefined;
    this.cluster = (ring ?? new ThreeMachines(seed, replication)).cluster;
    this.#world = this.cluster.world;
    this.#heal();
    const gateways = ring?.gateways ?? [...this.cluster.slaves.values()].map(({ gateway }) => gateway);
    const commandsMax = this.#world.pick([4, 16, 97]);
    this.#ports = gateways.map(
      (gateway) => new Port(gateway, this.cluster.settings.failureTimeoutMs, commandsMax),
    );
  }

  run(): this {
    this.forget();
    for (let round = 0; round < ROUNDS; round += 1)
      this.#world.pick([() => this.hangGateway(), () => this.hangOwner(), () => this.delayLinks()])();
    this.occupyGateway();
    for (const { standstills } of this.#ports) this.counts.standstills += standstills;
    return this;
  }

  forget(): void {
    for (const port of this.#ports) {
      const [list, other] = [this.#newKey(), this.#newKey()];
      const count = this.#world.between(1, 200);
      const push = (element: number): readonly string[] =>
        element % 40 === 7
          ? ['MULTI', `RPUSH ${other} ${element}`, `RPUSH ${list} ${element}`, 'EXEC']
          : [`RPUSH ${list} ${element}`];
      const elements = [...Array(count).keys()];
      this.cluster.say(`── ${count} elements are sent and forgotten`);
      port
        .connect()
        .send([...elements.flatMap(push), `RPUSH ${list} last`])
        .close();
      const sentAt = this.#world.now;
      const read = (): string => String(this.#ask(port, `LRANGE ${list} 0 -1`));
      let found = read();
      const isOverdue = this.#world.now - sentAt >= 0.99 * DEPARTURE_MS_MAX;
      if (isOverdue) {
        this.#pass(PATIENCE_MS / 2);
        found = read();
      }
      invariant(found === `${elements.join(',')},last`, () => `of ${count} elements, there are ${found}`);
      this.counts[isOverdue ? 'overdue' : 'forgotten'] += count;
    }
  }

  /** The write arrives just before the gateway hangs, or meanwhile. Its client need not even close. */
  hangGateway(): void {
    const world = this.#world;
    const port = world.pick(this.#ports);
    const key = this.#newKey();
    const early = world.chance(50) ? port.connect() : undefined;
    this.#pass(5);
    const ms = world.between(700, 3_000);
    const pause = (): void => this.#processesOf(port).forEach((one) => one.pause(ms, false));
    this.cluster.say(`── a gateway hangs for ${ms} ms`);
    world.in(world.pick([0, 0, 0.35, 1, 2]), pause);
    const wire = (early ?? port.connect()).send(this.#staleWrite(key));
    this.#pass(world.between(GIVEN_UP_MS + 5, 650));
    if (world.chance(70)) wire.close();
    this.#writeElsewhere(port, key, ms);
  }

  /** The gateway's turn is too short for a standstill. One client gives up in it, and another sends and closes. */
  occupyGateway(): void {
    const [key, kept] = [this.#newKey(), this.#newKey()];
    const owner = this.#ownerOf(key);
    const port = this.#world.pick(this.#ports.filter(({ gateway }) => gateway !== owner.gateway));
    const early = this.#world.chance(50) ? port.connect() : undefined;
    this.#pass(5);
    const { standstills } = port;
    const ms = this.#world.between(GIVEN_UP_MS + 50, GIVEN_UP_MS + 100);
    this.cluster.say(`── a gateway is busy for ${ms} ms`);
    port.gateway.process.pause(ms, false);
    early?.send(this.#staleWrite(key));
    port
      .connect()
      .send([`SET ${kept} sent`])
      .close();
    this.#pass(1);
    // A new connection waits for the client that has left.
    const wire = early ?? port.connect().send(this.#staleWrite(key));
    this.#pass(GIVEN_UP_MS + 5);
    wire.close();
    this.#writeElsewhere(port, key, ms);
    const isKept = port.standstills > standstills || String(this.#ask(port, `GET ${kept}`)) === 'sent';
    invariant(isKept, 'a write that was sent during a long turn, and not given up, has run');
  }

  /** The write waits at a sound gateway for the failover. */
  hangOwner(): void {
    const key = this.#newKey();
    const owner = this.#ownerOf(key);
    const port = this.#world.pick(this.#ports.filter(({ gateway }) => gateway !== owner.gateway));
    const ms = this.#world.between(1_500, 3_000);
    this.cluster.say(`── the owner ${owner.id} hangs for ${ms} ms`);
    owner.process.pause(ms);
    const wire = port.connect().send(this.#staleWrite(key));
    this.#pass(this.#world.between(GIVEN_UP_MS + 5, 450));
    wire.close();
    this.#writeElsewhere(port, key, ms, owner.gateway);
  }

  /** The write has left a machine that then hangs, and the network delivers it after that machine was declared dead. */
  delayLinks(): void {
    const key = this.#newKey();
    const owner = this.#ownerOf(key);
    const slaves = [...this.cluster.slaves.values()].filter((one) => one !== owner);
    const port = this.#ports.find(({ gateway }) => slaves.some((one) => one.gateway === gateway));
    if (port === undefined) return;
    const ms = 6_000;
    this.cluster.say('── a machine hangs, and its last write is late');
    port.gateway.delayCommands(ms - 1_000, () => {
      port.connect().send([`SET ${key} running`]);
      this.#pass(3);
    });
    for (const one of this.#processesOf(port)) one.pause(ms);
    this.#pass(GIVEN_UP_MS);
    this.#writeElsewhere(port, key, ms);
  }

  #staleWrite(key: string): readonly string[] {
    const other = this.#newKey();
    return this.#world.pick([
      [`SET ${key} running`],
      [`MSET ${key} running ${other} running`],
      [`MSET ${other} running ${key} running`],
      [...Array(120).fill(`SET ${key} running`)],
    ]);
  }

  #writeElsewhere(left: Port, key: string, faultMs: number, hung?: GatewayDispatcher): void {
    const others = this.#ports.filter((one) => one !== left && one.gateway !== hung);
    const port = this.#world.pick(others);
    this.#ask(port, `SET ${key} done`);
    this.#pass(faultMs + AFTERMATH_MS);
    this.#heal();
    const value = String(this.#ask(port, `GET ${key}`));
    invariant(value === 'done', () => `the acknowledged write of ${key} is overwritten with ${value}`);
    this.counts.givenUp += 1;
  }

  #processesOf({ gateway }: Port) {
    const place = [...this.cluster.slaves.values()].findIndex((one) => one.gateway === gateway);
    return place === -1 ? [gateway.process] : [gateway.process, this.cluster.servers[place].process];
  }

  #ownerOf(key: string): SlaveProcess {
    const { view } = this.cluster.coordination.state;
    const { members } = view.configurations[partitionOf(slotOfName(key), view.settings.partitions)];
    return this.cluster.slaves.get(members[0].slave);
  }

  #newKey(): string {
    return `k${(this.#keys += 1)}`;
  }

  /** Asks on new connections, until the reply is no error. */
  #ask(port: Port, line: string): Reply {
    for (const end = this.#world.now + PATIENCE_MS; this.#world.now < end; this.#pass(20)) {
      const wire = port.connect().send([line]);
      this.#world.runUntil(end, () => wire.heard.length > 0 || wire.isClosed);
      wire.close();
      if (wire.heard.length > 0 && !(wire.heard[0] instanceof Failure)) return wire.heard[0];
    }
    return invariant(false, `${line} gets no reply`);
  }

  #heal(): void {
    for (const calmMs of [3_000, 1_000]) {
      this.#world.runUntil(this.#world.now + PATIENCE_MS, () => this.cluster.health === 'healthy');
      invariant(this.cluster.health === 'healthy', 'the cluster heals');
      this.#pass(calmMs);
    }
  }

  #pass(ms: number): void {
    this.#world.runUntil(this.#world.now + ms);
  }
}
