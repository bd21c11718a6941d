/** A calm ring with two gateways, in which a test holds up chosen steps of rounds. */
import type { Replication } from '../../../src/common/replication.ts';
import type { Order } from '../../../src/redis/rounds/steps.ts';
import type { Answer } from '../../judge/history.ts';
import type { Server } from '../client-side.ts';
import type { SlaveProcess } from '../slave.ts';
import { Clients, type Command, type Task } from './clients.ts';
import { firstReaching } from '../situations.ts';
import { type Held, heldMessages, stepsFrom } from './held.ts';
import { Ring } from './ring.ts';

export interface Call {
  /** The reply to the last command, once it has come. */
  reply?: Answer;
  replies?: readonly Answer[];
  wait(): Answer;
}

/** A command gets as far as it can in this time. The conductor waits for an owner for more than three of them. */
const MOMENT_MS = 70;

const KEYS = [...'abcdefghijklmnop'];

export class Scene {
  readonly ring: Ring;
  /** Two keys whose owners differ from each other, and from the conductor. */
  readonly a: string;
  readonly b: string;
  readonly #clients: Clients;

  constructor(replication: Replication = 'successor') {
    [this.ring, this.a, this.b] = firstReaching('three owners', (seed) => {
      const ring = new Ring(seed, replication, { hasGatewaysInSlaves: false, requestTimeoutMs: 3_000 });
      ring.open();
      const others = ring.slaves.filter((slave) => slave !== ring.conductor);
      const [a, b] = others.map((slave) => KEYS.find((key) => ring.membersOf(key)[0] === slave));
      return a === undefined || b === undefined ? undefined : ([ring, a, b] as const);
    });
    this.#clients = new Clients(this.ring.world);
    this.#clients.mayFail = true;
    this.#clients.expected = /^(LIMIT|NOPERM|ERR .*transaction|WRONGTYPE)/;
  }

  /** A key of partition 0. */
  get besideLedger(): string {
    return KEYS.find((key) => this.ring.partitionOf(key) === 0);
  }

  ownerOf(key: string): SlaveProcess {
    return this.ring.membersOf(key)[0];
  }

  /** Holds the conductor's steps for the key's owner, from the next of this kind on. A `header` finishes a round. */
  hold(kind: Order['kind'], key: string): Held {
    return heldMessages(this.ring.cluster, stepsFrom(kind, this.ring.partitionOf(key)));
  }

  /** Keeps the partition's new entries uncommitted. */
  holdCommits(partition: number): Held {
    return heldMessages(
      this.ring.cluster,
      (message) => message.kind === 'append' && message.items.some((item) => item.partition === partition),
    );
  }

  /** An owner may do that at any time, and does in a failover. */
  dropHold(key: string): void {
    this.ownerOf(key).state.replicas[this.ring.partitionOf(key)].prepared.hold = undefined;
  }

  /** Sends the commands to a slave, or to the gateway with this number, and lets a moment pass. */
  send(to: Server | number, ...commands: readonly Command[]): Call {
    const { ring } = this;
    const call: Call = {
      wait() {
        ring.passUntil('a reply comes', () => ('reply' in call ? [] : commands.map(String)));
        return call.reply;
      },
    };
    function* task(): Task {
      call.replies = yield commands;
      call.reply = call.replies.at(-1);
    }
    this.#clients.start(typeof to === 'number' ? ring.gateways[to] : to, task());
    ring.pass(MOMENT_MS);
    return call;
  }

  /** Sends a command to the first gateway, and closes the connection a moment later. */
  abandon(...command: Command): void {
    const [gateway] = this.ring.gateways;
    const connection = gateway.accept(() => undefined);
    gateway.process.to(() =>
      gateway.take(
        connection,
        command.map((word) => Buffer.from(`${word}`)),
      ),
    );
    this.ring.pass(MOMENT_MS);
    gateway.hangUp(connection);
    this.ring.pass(MOMENT_MS);
  }

  /** Asks the first gateway. */
  say(...command: Command): Answer {
    return this.send(0, command).wait();
  }
}
