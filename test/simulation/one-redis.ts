/** Three slaves with one partition in a calm world, and clients that talk to the gateways in their processes. */
import { invariant } from '../../src/common/invariant.ts';
import type { Replication } from '../../src/common/replication.ts';
import { replyOf } from '../judge/answer.ts';
import type { Answer } from '../judge/history.ts';
import { Cluster } from './cluster.ts';
import type { Connection } from './connection.ts';
import type { GatewayDispatcher } from './gateway-dispatcher.ts';
import { USUAL_PACE } from './plan.ts';
import type { SlaveProcess } from './slave.ts';
import { World } from './world.ts';

const SETTINGS = {
  minCopies: 1,
  tokens: 8,
  replicas: 3,
  partitions: 1,
  ...USUAL_PACE,
};

const CLIENT_TIMEOUT_MS = 10_000;

export class OneRedis {
  readonly cluster: Cluster;

  constructor(seed = 1, replication: Replication = 'successor') {
    this.cluster = new Cluster(new World(seed), { replication, ...SETTINGS });
    for (const name of ['s1', 's2', 's3']) this.cluster.addSlave(name);
    this.until(() => this.cluster.health === 'healthy');
    this.wait(1_000);
  }

  /** The owner first. */
  get members(): readonly SlaveProcess[] {
    const { coordination, slaves } = this.cluster;
    const members = coordination.state.view.configurations[0]?.members ?? [];
    return members.flatMap(({ slave }) => slaves.get(slave) ?? []);
  }

  wait(ms: number): void {
    const { world } = this.cluster;
    world.runUntil(world.now + ms);
  }

  until(isOver: () => boolean): void {
    const { world } = this.cluster;
    world.runUntil(world.now + CLIENT_TIMEOUT_MS, isOver);
    invariant(isOver(), () => `it has not happened: ${isOver.toString()}`);
  }

  clientAt(slave: SlaveProcess | undefined): Talker {
    invariant(slave?.gateway !== undefined, 'there is such a slave');
    return new Talker(this, slave.gateway);
  }
}

export class Talker {
  readonly connection: Connection;
  readonly heard: Answer[] = [];
  /** The same as they were written. */
  readonly bytes: string[] = [];
  readonly #redis: OneRedis;
  readonly #gateway: GatewayDispatcher;
  #sent = 0;

  constructor(redis: OneRedis, gateway: GatewayDispatcher) {
    this.#redis = redis;
    this.#gateway = gateway;
    this.connection = gateway.accept((reply) => this.heard.push(replyOf(reply)));
    this.connection.written = (bytes) => void this.bytes.push(bytes.toString('latin1'));
  }

  /** Sends these at once, without waiting. */
  send(...lines: readonly string[]): void {
    this.#sent += lines.length;
    for (const args of lines.map((line) => line.split(' ').map((word) => Buffer.from(word))))
      this.#gateway.process.to(() => this.#gateway.take(this.connection, args));
  }

  /** The same, and returns all replies that were not returned before. */
  say(...lines: readonly string[]): readonly Answer[] {
    this.send(...lines);
    this.#redis.until(() => this.heard.length >= this.#sent);
    this.#sent = 0;
    return this.heard.splice(0);
  }

  hangUp(): void {
    this.#gateway.hangUp(this.connection);
  }
}
