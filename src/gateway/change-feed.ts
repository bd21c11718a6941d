/**
 * Controls which changed keys the slaves report to a gateway, over a dedicated connection.
 *
 *     client-side caching, keyspace notifications ─► all of them: `PIAZZA CHANGES ON` (`change-subscription.ts`)
 *     blocked clients ─────────────────────────────► only their keys: `PIAZZA BLOCKED database key …`
 *
 * Invariant: a blocked client is woken after each change of its key. A slave reports only the changes made after it got
 * the subscription. In case an earlier change was missed, clients are also woken when the subscription is confirmed,
 * and when the connection breaks.
 */
import { databaseOf, type Key, keyBytes, type SlaveId } from '../common/ids.ts';
import { type KeyChange, LOST_EVENTS } from '../common/key-change.ts';
import { isList, type Reply, Simple } from '../common/reply.ts';
import { Deque } from '../common/util/deque.ts';
import { KeyMap } from '../common/util/key-map.ts';
import type { View } from '../common/view.ts';
import { encodeCommand } from '../redis/resp/writer.ts';
import { changesFrom, weightOfKey } from '../redis/frontend/pubsub/change-reports.ts';
import { CatchUp } from './catch-up.ts';
import type { ChangeSource } from './commands/gateway-host.ts';
import { ChangeSubscription } from './change-subscription.ts';

/** How long a client that needs all changes waits for the slaves to confirm that they report them. */
const AGREEING_MS_MAX = 1_000;

/**
 * The memory allowed for unused subscriptions. A subscription is kept after its client is unblocked, because clients
 * usually block on the same keys again.
 */
const STALE_BYTES_MAX = 256 << 10;

/** The most keys in one subscription command. */
const KEYS_A_COMMAND = 256;

const FORGET = encodeCommand(['PIAZZA', 'BLOCKED']);
const PING = encodeCommand(['PING']);

export interface ChangeEvents {
  changed(changes: readonly KeyChange[], slave: SlaveId): void;
  /** Changes may have been missed. */
  missed(): void;
  /** Wakes the clients that are blocked on `keys`, which may have changed. */
  wake(keys: readonly Key[]): void;
  /** The keys on which clients are blocked now. */
  blockedKeys(): Iterable<Key>;
}

interface Links {
  send(slave: SlaveId, command: Buffer): void;
  after(ms: number, then: () => void): void;
}

export class ChangeFeed implements ChangeSource {
  readonly name: string;
  readonly #links: Links;
  readonly #catchUp: CatchUp;
  readonly #events: ChangeEvents;
  readonly #changeSubscription: ChangeSubscription;
  /** For each connected slave, the keys of each subscription command that it has not confirmed yet. */
  readonly #unconfirmed = new Map<SlaveId, Deque<readonly Key[]>>();
  #keys = new KeyMap<true>();
  #bytes = 0;
  #bytesMax = STALE_BYTES_MAX;

  constructor(links: Links, events: ChangeEvents, name: string) {
    this.name = name;
    this.#catchUp = new CatchUp({
      ping: (slave) => links.send(slave, PING),
      after: (ms, then) => links.after(ms, then),
    });
    this.#links = links;
    this.#events = events;
    this.#changeSubscription = new ChangeSubscription({
      ask: (slave, isWanted) =>
        links.send(slave, encodeCommand(['PIAZZA', 'CHANGES', ...(isWanted ? ['ON', name] : ['OFF'])])),
      missed: () => events.missed(),
      lost: (slave) => events.changed([LOST_EVENTS], slave),
    });
  }

  get isListening(): boolean {
    return this.#changeSubscription.isOn;
  }

  listen(then: () => void): boolean {
    this.#changeSubscription.begin(then);
    if (!this.isListening) this.#links.after(AGREEING_MS_MAX, () => this.#changeSubscription.hurry());
    return this.isListening;
  }

  stopListening(): void {
    this.#changeSubscription.end();
  }

  catchUp(only: SlaveId | undefined, then: () => void): boolean {
    const slaves = [...this.#unconfirmed.keys()].filter((slave) => only === undefined || slave === only);
    return this.#catchUp.with(slaves, then);
  }

  subscribe(keys: readonly Key[]): void {
    const added = keys.filter((key) => !this.#keys.has(key));
    if (added.length === 0) return;
    if (this.#bytes <= this.#bytesMax) return this.#add(added);
    this.#forget();
    this.#add([...this.#events.blockedKeys()]);
    this.#bytesMax = 2 * this.#bytes + STALE_BYTES_MAX;
  }

  unsubscribe(): void {
    this.#bytesMax = STALE_BYTES_MAX;
    if (this.#keys.size > 0) this.#forget();
  }

  /** `listed` has the slaves to which the gateway connects in this view. */
  follow(listed: Pick<ReadonlySet<SlaveId>, 'has'>, { configurations }: View): void {
    const owners = configurations.flatMap(({ members }) => members.slice(0, 1).map(({ slave }) => slave));
    this.#changeSubscription.follow(listed, new Set(owners));
  }

  opened(slave: SlaveId): void {
    this.#unconfirmed.set(slave, new Deque());
    this.#changeSubscription.opened(slave);
    this.#send(slave, [...this.#keys.keys()]);
  }

  closed(slave: SlaveId): void {
    this.#unconfirmed.delete(slave);
    this.#changeSubscription.closed(slave);
    this.#catchUp.closed(slave);
    this.#events.wake([...this.#keys.keys()]);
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
    if (reply.text === 'BLOCKED') this.#events.wake(this.#unconfirmed.get(slave)?.shift() ?? []);
    return true;
  }

  #add(keys: readonly Key[]): void {
    for (const key of keys) {
      this.#keys.set(key, true);
      this.#bytes += weightOfKey(key);
    }
    for (const slave of this.#unconfirmed.keys()) this.#send(slave, keys);
  }

  #send(slave: SlaveId, keys: readonly Key[]): void {
    for (let from = 0; from < keys.length; from += KEYS_A_COMMAND) {
      const some = keys.slice(from, from + KEYS_A_COMMAND);
      const args = some.flatMap((key) => [`${databaseOf(key)}`, keyBytes(key)]);
      this.#unconfirmed.get(slave)?.push(some);
      this.#links.send(slave, encodeCommand(['PIAZZA', 'BLOCKED', ...args]));
    }
  }

  #forget(): void {
    this.#keys = new KeyMap();
    this.#bytes = 0;
    for (const [slave, unconfirmed] of this.#unconfirmed) {
      unconfirmed.push([]);
      this.#links.send(slave, FORGET);
    }
  }
}
