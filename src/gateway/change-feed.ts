/**
 * Has the slaves report changed keys to a gateway, over a dedicated connection, for client-side caching and keyspace
 * notifications (`change-subscription.ts`).
 */
import type { SlaveId } from '../common/ids.ts';
import { type KeyChange, LOST_EVENTS } from '../common/key-change.ts';
import { isList, type Reply, Simple } from '../common/reply.ts';
import type { View } from '../common/view.ts';
import { encodeCommand } from '../redis/resp/writer.ts';
import { changesFrom } from '../redis/frontend/pubsub/change-reports.ts';
import { CatchUp } from './catch-up.ts';
import type { ChangeSource } from './commands/gateway-host.ts';
import { ChangeSubscription } from './change-subscription.ts';

const PING = encodeCommand(['PING']);

export interface ChangeEvents {
  changed(changes: readonly KeyChange[], slave: SlaveId): void;
  /** Changes may have been missed. */
  missed(): void;
}

interface Links {
  send(slave: SlaveId, command: Buffer): void;
  after(ms: number, then: () => void): void;
}

export class ChangeFeed implements ChangeSource {
  readonly name: string;
  readonly #catchUp: CatchUp;
  readonly #events: ChangeEvents;
  readonly #changeSubscription: ChangeSubscription;
  readonly #connected = new Set<SlaveId>();

  constructor(links: Links, events: ChangeEvents, name: string) {
    this.name = name;
    this.#catchUp = new CatchUp({
      ping: (slave) => links.send(slave, PING),
      after: (ms, then) => links.after(ms, then),
    });
    this.#events = events;
    this.#changeSubscription = new ChangeSubscription({
      ask: (slave, isWanted) =>
        links.send(slave, encodeCommand(['PIAZZA', 'CHANGES', ...(isWanted ? ['ON', name] : ['OFF'])])),
      after: (ms, then) => links.after(ms, then),
      missed: () => events.missed(),
      lost: (slave) => events.changed([LOST_EVENTS], slave),
    });
  }

  get isListening(): boolean {
    return this.#changeSubscription.isOn;
  }

  listen(then: () => void): boolean {
    this.#changeSubscription.begin(then);
    return this.isListening;
  }

  stopListening(): void {
    this.#changeSubscription.end();
  }

  catchUp(only: SlaveId | undefined, then: () => void): boolean {
    const slaves = [...this.#connected].filter((slave) => only === undefined || slave === only);
    return this.#catchUp.with(slaves, then);
  }

  /** `listed` has the slaves to which the gateway connects in this view. */
  follow(listed: Pick<ReadonlySet<SlaveId>, 'has'>, { configurations }: View): void {
    const owners = configurations.flatMap(({ members }) => members.slice(0, 1).map(({ slave }) => slave));
    this.#changeSubscription.follow(listed, new Set(owners));
  }

  opened(slave: SlaveId): void {
    this.#connected.add(slave);
    this.#changeSubscription.opened(slave);
  }

  closed(slave: SlaveId): void {
    this.#connected.delete(slave);
    this.#changeSubscription.closed(slave);
    this.#catchUp.closed(slave);
  }

  /** Handles a slave's message. Returns false if it is not valid on this connection. */
  hear(slave: SlaveId, reply: Reply): boolean {
    if (isList(reply)) {
      const changes = changesFrom(reply);
      if (changes !== undefined) this.#events.changed(changes, slave);
      return changes !== undefined;
    }
    if (!(reply instanceof Simple)) return false;
    if (reply.text === 'PONG') this.#catchUp.answered(slave);
    if (reply.text === 'ON') this.#changeSubscription.agreed(slave);
    return true;
  }
}
