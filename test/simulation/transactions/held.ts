/** Messages that a scene holds up, between slaves or on a gateway's link. */
import { invariant } from '../../../src/common/invariant.ts';
import { decoded } from '../../../src/common/wire/layout.ts';
import { type Order, ROUND_MESSAGE } from '../../../src/redis/rounds/steps.ts';
import type { PeerMessage } from '../../../src/slave/peers/messages.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import type { SlaveProcess } from '../slave.ts';

/** What is never released is lost. */
export class Held {
  readonly #deliveries: (() => void)[] = [];
  #isOver = false;

  get hasAny(): boolean {
    return this.#deliveries.length > 0;
  }

  take(deliver: () => void): void {
    if (this.#isOver) deliver();
    else this.#deliveries.push(deliver);
  }

  /** Lets later messages pass, and keeps those that are held. */
  end(): void {
    invariant(this.hasAny, 'a message has been held');
    this.#isOver = true;
  }

  /** A second call delivers the messages again. */
  release(): void {
    this.end();
    for (const deliver of this.#deliveries) deliver();
  }
}

export type Matcher = (message: PeerMessage, from: SlaveProcess, to: string) => boolean;

export function heldMessages({ peers }: Cluster, matches: Matcher): Held {
  const [held, send] = [new Held(), peers.send.bind(peers)];
  peers.send = (from, to, message) =>
    matches(message, from, to) ? held.take(() => send(from, to, message)) : send(from, to, message);
  return held;
}

/** The first step of this kind for the partition, and all later messages of rounds on its way. */
export function stepsFrom(kind: Order['kind'], partition: number): Matcher {
  let way: string | undefined;
  return (message, from, to) => {
    const round = message.kind === 'round' ? decoded(ROUND_MESSAGE, message.bytes) : undefined;
    if (round?.kind !== 'steps') return false;
    if (round.steps.some((step) => step.partition === partition && step.order.kind === kind))
      way ??= `${from.id} ${to}`;
    return way === `${from.id} ${to}`;
  };
}

/**
 * The next command that matches waits at the slave, with all that follows on its link. If the gateway gives the link up
 * meanwhile, the slave does not hear of that.
 */
export function heldCommands(slave: SlaveProcess, matches: (args: readonly Buffer[]) => boolean): Held {
  const [held, take, hangUp] = [new Held(), slave.take.bind(slave), slave.hangUp.bind(slave)];
  let link: Connection | undefined;
  slave.take = (connection, args) => {
    if (link === undefined && matches(args)) link = connection;
    if (connection === link) held.take(() => take(connection, args));
    else take(connection, args);
  };
  slave.hangUp = (connection) => {
    if (connection === link) connection.reaches = () => false;
    else hangUp(connection);
  };
  return held;
}
