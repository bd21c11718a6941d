/**
 * The pub/sub mesh between servers, with one instance per process. Each server knows the subscriptions of all others,
 * and sends a message directly to the servers that have subscribers for it (protocol, M1 to M5).
 *
 *     listed, or a link opens ─► we send: missed, table … complete ─► changes and messages, each until it is acknowledged
 *                 ▲                                                              │ silent, dead, or too far behind
 *                 └────────────────────────── a link opens ◄───────── dropped ◄──┘
 *
 * A peer is one run of a server process. It is *listed* if the cluster tells us to expect it. Peers exchange numbered
 * *items* (`frames.ts`). A peer is first sent the channels on which it has `missed` messages, and then our
 * subscriptions (our *table*), between the items `table` and `complete`.
 *
 * Two peers may have several links, since both dial. Each sends on its newest link, starting with the first
 * unacknowledged item. So a broken link loses nothing.
 *
 * The mesh does no I/O. It measures time in timer ticks, so a stall of this process does not count as a peer's silence.
 *
 * Invariants
 *   1. A peer's items are applied once, and in the order of their numbers.
 *   2. A peer that is not dropped is sent every message for which it has a subscriber; while its table is not complete, every
 *      message.
 *   3. A dropped peer that reconnects is told which channels it missed before it gets another message.
 *   4. When a dropped peer reconnects, local clients whose subscriptions it never acknowledged are disconnected.
 *   5. If a peer announces a message but never publishes or cancels it, its local subscribers are disconnected.
 */
import { KINDS, type Listening, type Message } from '../../common/pubsub.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { scaledToMemory } from '../../common/memory/limits.ts';
import { BUSY_WAIT_MS_MAX } from '../../common/busy.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Clock } from '../../common/runner.ts';
import { type Frame, type Item, itemOf, type NumberedItem, numberIn } from './frames.ts';
import { PublishReceipt } from './receipt.ts';
import { RecentChannels } from './recent-channels.ts';
import { PeerStream } from './peer-stream.ts';
import { Subscriptions } from './subscriptions.ts';

export const TICK_MS = 100;

/**
 * The silence timeout for an unlisted peer, such as a gateway as seen by a slave. The reply to a script that publishes
 * may wait this long for a silent peer, so the timeout is shorter than the request timeout. A live gateway answers
 * sooner, since gateways run no long scripts.
 */
export const GATEWAY_TIMEOUT_MS = 2_000;

/**
 * How long a gateway that has fallen silent still counts as possibly alive. Nobody declares a gateway dead, so without
 * a limit a vanished host would make commands such as CLIENT LIST fail for ever.
 */
export const MISSING_MS_MAX = 30_000;

/** The timeout for an unlisted peer that has no link. If it is alive, it redials at once. */
const REDIAL_MS_MAX = 500;

/** The unacknowledged backlog at which a peer is dropped. It exceeds the largest transaction. */
const BEHIND_BYTES_MAX = 384 << 20;

/** The maximum number of peers remembered. Beyond it, the oldest dropped peers are assumed to have ended. */
const PEERS_MAX = 1_024;

const NO_LIST: ReadonlyMap<string, number> = new Map();

export interface Link {
  /** Writes the frame at once, if the operating system accepts it. */
  send(frame: Frame): void;
  close(): void;
}

interface ChannelGap {
  readonly kind: 'channel' | 'shard';
  readonly name: string;
}

/** Subscribers that may have missed a message. */
export type Gap =
  | ChannelGap
  /** The subscribers of keyspace events. */
  | { readonly kind: 'events' }
  /** All subscribers whose latest subscription has a sequence number above `number`. */
  | { readonly kind: 'after'; readonly number: number };

export interface MeshEvents extends Pick<Clock, 'after'> {
  /** Runs `then` at the end of this turn. */
  soon(then: () => void): void;
  /** Delivers a peer's message to the local subscribers. */
  deliver(message: Message): void;
  cutOff(gap: Gap): void;
  /** Receives an item that a peer has passed to `share` or `tell`. */
  shared(item: Item, peer: string): void;
  /** The items that bring a peer up to date if it may have missed shared items. */
  allShared(): readonly Item[];
  /** `peers` or `isComplete` may have changed. */
  met(): void;
  /** Whether the cluster says that this peer may be busy with long work, such as a script on a loaded machine (B2). */
  isBusy(peer: string): boolean;
  /** Reports a dropped peer, for the log. */
  dropped(peer: string, why: string): void;
}

interface Peer {
  readonly name: string;
  /** The open links, newest last. */
  links: Link[];
  /** The outgoing items; undefined while the peer is dropped. */
  stream: PeerStream | undefined;
  /** The peer's subscriptions; undefined until it begins to send them. */
  table: Subscriptions | undefined;
  isComplete: boolean;
  /** The number of the peer's last item that we have applied, and whether we still have to acknowledge it. */
  received: number;
  isAckDue: boolean;
  /**
   * Our last item that the peer has acknowledged. Messages for subscriptions up to this number are sure to reach us.
   */
  acknowledged: number;
  /** The peer may have missed messages numbered above this. Cleared once it has acknowledged our `missed` items. */
  missedAfter: number | undefined;
  /** The number of the last item of the greeting that tells the peer what it has missed. */
  toldUpTo: number;
  silentMs: number;
  /** Whether the peer's address refuses connections. */
  isRefused: boolean;
  /**
   * The messages that the peer has announced, but not yet published or cancelled, by the number of their `pending`
   * item.
   */
  readonly pending: Map<number, Gap>;
}

export class Mesh {
  /** The subscriptions of all clients of this process. */
  readonly own = new Subscriptions();
  readonly #events: MeshEvents;
  readonly #recent = new RecentChannels();
  readonly #peers = new Map<string, Peer>();
  /** The peers that are not dropped. */
  readonly #present = new Set<Peer>();
  /** The expected servers, each with its silence timeout in ms. */
  #listed: ReadonlyMap<string, number> = NO_LIST;
  /**
   * The unlisted peers that were dropped while a link was open, each with the ms for which it still counts as living.
   * The links of a process that ends are closed by its operating system.
   */
  readonly #missing = new Map<string, number>();
  #number = 0;
  #isFlushDue = false;
  #isTickDue = false;

  constructor(events: MeshEvents) {
    this.#events = events;
  }

  /** Our own subscriptions, and those of all peers. */
  get tables(): readonly Subscriptions[] {
    const tables = [this.own];
    for (const { table } of this.#present) if (table !== undefined) tables.push(table);
    return tables;
  }

  /** The names of the peers that are not dropped. */
  get peers(): readonly string[] {
    return [...this.#present].map(({ name }) => name);
  }

  /** Whether the mesh has been told which servers to expect. */
  get hasList(): boolean {
    return this.#listed !== NO_LIST;
  }

  /** The names of the peers that may be alive, including dropped ones. */
  get living(): readonly string[] {
    const listed = [...this.#listed.keys()].filter((name) => this.#peers.get(name)?.isRefused !== true);
    return [...new Set([...this.peers, ...listed, ...this.#missing.keys()])];
  }

  hasTableOf(name: string): boolean {
    return this.#peers.get(name)?.isComplete === true;
  }

  /** The bytes that this peer has not acknowledged. */
  backlogOf(name: string): number {
    return this.#peers.get(name)?.stream?.bytes ?? 0;
  }

  /** Whether the subscriptions of all peers are known. */
  get isComplete(): boolean {
    return [...this.#present].every(({ isComplete }) => isComplete);
  }

  /** Sets the servers to expect, each with its silence timeout. A server that leaves the list is dropped. */
  follow(listed: ReadonlyMap<string, number>): void {
    const before = this.#listed;
    this.#listed = listed;
    for (const name of listed.keys()) {
      this.#missing.delete(name);
      if (!this.#peers.has(name)) this.#meet(name);
    }
    for (const peer of [...this.#present])
      if (before.has(peer.name) && !listed.has(peer.name)) this.#drop(peer, 'it has left the cluster');
    this.#events.met();
  }

  opened(name: string, link: Link): void {
    const peer = this.#peers.get(name) ?? this.#meet(name);
    peer.links.push(link);
    this.#switchLink(peer);
    if (peer.stream !== undefined) return;
    this.#greet(peer, 'again');
    this.#events.cutOff({ kind: 'after', number: peer.acknowledged });
  }

  closed(name: string, link: Link): void {
    const peer = this.#peers.get(name);
    if (peer === undefined) return;
    if (peer.links.at(-1) === link) this.#switchLink(peer);
    peer.links = peer.links.filter((other) => other !== link);
  }

  /** Notes that the peer's address has refused a connection. */
  refused(name: string): void {
    const peer = this.#peers.get(name);
    if (peer?.links.length !== 0 || peer.isRefused) return;
    peer.isRefused = true;
    if (peer.stream === undefined) this.#events.met();
    else this.#drop(peer, 'it refuses connections');
  }

  heard(name: string, link: Link, { ack, items }: Frame): void {
    const peer = this.#peers.get(name);
    if (peer?.links.includes(link) !== true) return;
    for (const item of items) {
      if (item.number <= peer.received) continue;
      peer.received = item.number;
      // Progress in receiving a long subscription table counts as a sign of life.
      if (!peer.isComplete) peer.silentMs = 0;
      this.#apply(peer, item);
    }
    peer.isAckDue ||= items.length > 0;
    this.#onAck(peer, ack);
    this.#flushSoon();
  }

  /** A client of this process has subscribed (1) or unsubscribed (-1). Returns the number of this change. */
  count(kind: Listening, name: string, change: 1 | -1): number {
    const count = this.own.countOf(kind, name) + change;
    this.own.set(kind, name, count);
    if (this.#present.size > 0) this.share(itemOf(kind, name, `${count}`));
    else this.#number += 1;
    return this.#number;
  }

  /** Sends an item to all peers. */
  share(item: Item): void {
    const numbered = this.#numbered(item);
    for (const peer of this.#present) this.#add(peer, numbered);
  }

  /** Sends an item to one peer, unless that peer is dropped. */
  tell(name: string, item: Item): void {
    const peer = this.#peers.get(name);
    if (peer?.stream !== undefined) this.#add(peer, this.#numbered(item));
  }

  /** Sends a message to the peers that have subscribers for it. The receipt counts those subscribers. */
  publish({ isShard, channel, payload }: Message, receipt: PublishReceipt): void {
    const name = channel.toString('latin1');
    const item = this.#numbered({ kind: isShard ? 'spublish' : 'publish', name: channel, value: payload });
    this.#recent.note(isShard, name, item.number);
    for (const peer of this.#present) {
      const count = peer.table?.receiversOf(isShard, name) ?? 0;
      if (count === 0 && peer.isComplete) continue;
      this.#add(peer, item);
      peer.stream?.expect(receipt, count);
    }
  }

  /**
   * Announces messages that a script will publish if its writes are committed. Call the returned function once they are
   * published or cancelled. A peer that drops us before then disconnects its subscribers of these channels, since they
   * may miss a message.
   */
  announce(messages: readonly Message[]): () => void {
    const told: (readonly [Peer, number])[] = [];
    for (const gap of channelsOf(messages)) {
      let item: NumberedItem | undefined;
      for (const peer of this.#present) {
        if (peer.isComplete && peer.table?.receiversOf(gap.kind === 'shard', gap.name) === 0) continue;
        item ??= this.#numbered(itemOf('pending', gap.name, gap.kind));
        this.#add(peer, item);
        told.push([peer, item.number]);
      }
    }
    return () => {
      for (const [peer, number] of told) this.#add(peer, this.#numbered(itemOf('settled', '', `${number}`)));
    };
  }

  /**
   * Reports messages that perhaps should have been published, but never will be. Their subscribers are cut off, here
   * and at all peers.
   */
  missed(messages: readonly Message[]): void {
    for (const gap of channelsOf(messages)) {
      this.share(itemOf('missed', gap.name, gap.kind));
      this.#recent.note(gap.kind === 'shard', gap.name, this.#number);
      this.#events.cutOff(gap);
    }
  }

  /** Sends now what would be sent at the end of this turn. */
  flush(): void {
    for (const peer of [...this.#present]) this.#flush(peer);
  }

  /** Returns a receipt that is done when all peers have acknowledged everything sent so far. */
  confirm(): PublishReceipt {
    const receipt = new PublishReceipt();
    for (const { stream } of this.#present) stream?.expect(receipt, 0);
    return receipt;
  }

  #meet(name: string): Peer {
    const peer: Peer = {
      name,
      links: [],
      stream: undefined,
      table: undefined,
      isComplete: false,
      received: 0,
      isAckDue: false,
      acknowledged: this.#number,
      missedAfter: 0,
      toldUpTo: 0,
      silentMs: 0,
      isRefused: false,
      pending: new Map(),
    };
    this.#peers.set(name, peer);
    for (const old of this.#peers.values()) {
      if (this.#peers.size <= PEERS_MAX) break;
      if (old !== peer && old.stream === undefined) this.#peers.delete(old.name);
    }
    this.#greet(peer, '');
    return peer;
  }

  #greet(peer: Peer, arg: '' | 'again'): void {
    peer.stream = new PeerStream();
    peer.isRefused = false;
    peer.silentMs = 0;
    this.#present.add(peer);
    this.#missing.delete(peer.name);
    for (const item of this.#recent.missedAfter(peer.missedAfter ?? 0)) this.#add(peer, this.#numbered(item));
    this.#sendTable(peer, arg);
    peer.toldUpTo = this.#number;
  }

  #sendTable(peer: Peer, arg: '' | 'again'): void {
    const add = (item: Item): void => this.#add(peer, this.#numbered(item));
    add(itemOf('table', '', arg));
    for (const kind of KINDS)
      for (const [name, count] of this.own.of(kind)) add(itemOf(kind, name, `${count}`));
    for (const item of this.#events.allShared()) add(item);
    add(itemOf('complete'));
  }

  #numbered({ kind, name, value }: Item): NumberedItem {
    noteProgress();
    this.#number += 1;
    return { number: this.#number, kind, name, value };
  }

  #add(peer: Peer, item: NumberedItem): void {
    peer.stream?.add(item);
    this.#flushSoon();
  }

  /** Resends everything unacknowledged, and our own acknowledgement, since the previous link may have lost them. */
  #switchLink(peer: Peer): void {
    peer.stream?.rewind();
    peer.isAckDue = true;
    this.#flushSoon();
  }

  #apply(peer: Peer, item: NumberedItem): void {
    noteProgress();
    const { kind, name, value } = item;
    switch (kind) {
      case 'publish':
      case 'spublish':
        return this.#events.deliver({ isShard: kind === 'spublish', channel: name, payload: value });
      case 'pending':
        return void peer.pending.set(item.number, gapIn(item));
      case 'settled':
        return void peer.pending.delete(numberIn(value) ?? 0);
      case 'missed':
        return this.#events.cutOff(gapIn(item));
      case 'table':
        return this.#onTable(peer, value.length > 0);
      case 'complete':
        peer.isComplete = peer.table !== undefined;
        return this.#events.met();
      default:
        return this.#applyOther(peer, item);
    }
  }

  #applyOther({ name, table }: Peer, item: Item): void {
    const kind = KINDS.find((one) => one === item.kind);
    if (kind === undefined) this.#events.shared(item, name);
    else table?.set(kind, item.name.toString('latin1'), numberIn(item.value) ?? 0);
  }

  /**
   * Cuts off the subscribers of the peer's announced messages, since we will never learn whether they were published.
   */
  #abandonPending({ pending }: Peer): void {
    for (const gap of pending.values()) this.#events.cutOff(gap);
    pending.clear();
  }

  #onTable(peer: Peer, isAgain: boolean): void {
    peer.table = new Subscriptions();
    peer.isComplete = false;
    if (!isAgain) return;
    this.#sendTable(peer, '');
    this.#abandonPending(peer);
  }

  #onAck(peer: Peer, ack: number): void {
    if (ack <= peer.acknowledged) return;
    peer.acknowledged = ack;
    peer.silentMs = 0;
    if (ack >= peer.toldUpTo) peer.missedAfter = undefined;
    peer.stream?.acknowledge(ack);
  }

  #flushSoon(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#events.soon(() => {
      this.#isFlushDue = false;
      this.flush();
      this.#tickLater();
    });
  }

  #flush(peer: Peer): void {
    const { stream } = peer;
    if (stream === undefined) return;
    if (stream.bytes > scaledToMemory(BEHIND_BYTES_MAX)) return this.#dropSlow(peer, 'it is too far behind');
    // A link may close while it is written to.
    for (let link = peer.links.at(-1); link !== undefined; link = peer.links.at(-1)) {
      const items = stream.take();
      if (items.length === 0 && !peer.isAckDue) return;
      peer.isAckDue = false;
      link.send({ ack: peer.received, items });
    }
  }

  #tickLater(): void {
    if (this.#isTickDue || (this.#missing.size === 0 && ![...this.#present].some(isAwaited))) return;
    this.#isTickDue = true;
    this.#events.after(TICK_MS, () => {
      this.#isTickDue = false;
      this.#ageMissing();
      for (const peer of [...this.#present]) this.#onTick(peer);
      this.#tickLater();
    });
  }

  #onTick(peer: Peer): void {
    peer.silentMs = isAwaited(peer) ? peer.silentMs + TICK_MS : 0;
    const unlisted = peer.links.length === 0 ? REDIAL_MS_MAX : GATEWAY_TIMEOUT_MS;
    const timeoutMs = this.#events.isBusy(peer.name)
      ? BUSY_WAIT_MS_MAX
      : (this.#listed.get(peer.name) ?? unlisted);
    if (peer.silentMs > timeoutMs) this.#dropSlow(peer, `it has not answered for ${timeoutMs} ms`);
  }

  #ageMissing(): void {
    const { size } = this.#missing;
    for (const [name, leftMs] of this.#missing)
      if (leftMs > TICK_MS) this.#missing.set(name, leftMs - TICK_MS);
      else this.#missing.delete(name);
    if (this.#missing.size < size) this.#events.met();
  }

  #dropSlow(peer: Peer, why: string): void {
    if (peer.links.length > 0 && !this.#listed.has(peer.name)) this.#missing.set(peer.name, MISSING_MS_MAX);
    this.#drop(peer, why);
    this.#tickLater();
  }

  #drop(peer: Peer, why: string): void {
    const { stream, links } = peer;
    if (stream === undefined) return;
    const unsure = [...stream.items].find(({ kind }) => ['publish', 'spublish', 'missed'].includes(kind));
    peer.missedAfter ??= unsure === undefined ? this.#number : unsure.number - 1;
    Object.assign(peer, { links: [], stream: undefined, table: undefined, isComplete: false });
    this.#present.delete(peer);
    for (const link of links) link.close();
    this.#events.dropped(peer.name, why);
    this.#abandonPending(peer);
    stream.abandon();
    this.#events.met();
  }
}

/** Whether we are waiting for the peer's link, table, or acknowledgement. */
const isAwaited = ({ links, isComplete, stream }: Peer): boolean =>
  links.length === 0 || !isComplete || (stream?.bytes ?? 0) > 0;

/** The distinct channels of these messages. */
function channelsOf(messages: readonly Message[]): readonly ChannelGap[] {
  const found = new KeyMap<ChannelGap, string>();
  for (const { isShard, channel } of messages) {
    const gap = { kind: isShard ? 'shard' : 'channel', name: channel.toString('latin1') } as const;
    found.set(`${gap.kind} ${gap.name}`, gap);
  }
  return [...found.values()];
}

function gapIn({ name, value }: Item): Gap {
  const kind = value.toString('latin1');
  return kind === 'channel' || kind === 'shard'
    ? { kind, name: name.toString('latin1') }
    : { kind: 'after', number: 0 };
}
