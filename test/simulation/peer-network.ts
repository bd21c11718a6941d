/**
 * The network between slaves: a link for each pair, which keeps order in calm weather and keeps
 * nothing in bad: frames are lost, come twice, or come late, all within one link. Pings and pongs go beside the
 * rest, and overtake it even in calm weather: by much, where data is slow.
 *
 * A link that breaks takes what is under way with it, and its two ends may hear of that at different
 * times; a new one is made a little later, unless the two are cut apart. A cut breaks nothing at once: frames
 * vanish until somebody notices the silence. It does not know what the messages mean.
 */
import type { SlaveId, StoreId } from '../../src/common/ids.ts';
import { isHelloProven } from '../../src/common/message/claims.ts';
import type { Hello } from '../../src/common/wire/hello.ts';
import { encodePeer } from '../../src/slave/peers/codec.ts';
import { GRACE_MS } from '../../src/slave/peers/data-watch.ts';
import { isAboutLeases, type PeerMessage } from '../../src/slave/peers/messages.ts';
import type { SlaveProcess } from './slave.ts';
import type { Names } from './names.ts';
import type { Onlooker } from './onlooker.ts';
import { bytesIn } from './packet-loss.ts';
import { isProven } from './signatures.ts';
import { arrivalsOf, QUIET, type Cuts, type Weather } from './weather.ts';
import type { World } from './world.ts';

/** One link between two slaves; a new one after every break. */
interface PeerLink {
  readonly ends: readonly [SlaveProcess, SlaveProcess];
  /** Their stores when it was opened. */
  readonly stores: readonly [StoreId, StoreId];
  /** Whether each end holds it open. */
  readonly isOpen: [boolean, boolean];
  /** By direction: when the last frame arrives, so that in calm weather order is kept; of data, and of what goes beside it. */
  readonly lastArrival: { readonly data: [number, number]; readonly urgent: [number, number] };
  /** By direction: from when to when data is so late, by lost packets, that pings and pongs wait behind it (W7). */
  readonly overdue: [Span | undefined, Span | undefined];
}

interface Span {
  readonly from: number;
  readonly to: number;
}

/** A link on which nothing is answered for so long is cut, as in production. */
const SILENCE_MS = 5_000;

type Side = 0 | 1;

const hasSameStores = ({ ends, stores }: PeerLink): boolean =>
  ends[0].directory.store === stores[0] && ends[1].directory.store === stores[1];

const isSettled = (link: PeerLink | undefined): boolean =>
  link !== undefined && link.isOpen[0] && hasSameStores(link);

interface Lag {
  readonly until: number;
  readonly ms: number;
  /** Pings and pongs are as quick as ever. */
  readonly isOfData: boolean;
}

export class PeerNetwork {
  /** Undefined: slaves have addresses. */
  names: Names | undefined;
  weather: Weather = QUIET;
  readonly #world: World;
  readonly #slaves: ReadonlyMap<SlaveId, SlaveProcess>;
  readonly #cuts: Cuts;
  readonly #links = new Map<string, PeerLink>();
  /** The same links by their first and second end. `connect` looks at every pair whenever any slave gets a view. */
  readonly #linksByEnds = new Map<SlaveProcess, Map<SlaveProcess, PeerLink>>();
  /** By direction. */
  readonly #lags = new Map<string, Lag>();

  readonly #onlooker: Onlooker | undefined;

  constructor(world: World, slaves: ReadonlyMap<SlaveId, SlaveProcess>, cuts: Cuts, onlooker?: Onlooker) {
    this.#onlooker = onlooker;
    this.#world = world;
    this.#slaves = slaves;
    this.#cuts = cuts;
  }

  /** All that the first sends the second, or its data alone, takes so much longer for a while, and keeps its order. */
  lag(from: SlaveProcess, to: SlaveProcess, lag: Lag): void {
    this.#lags.set(directionOf(from.id, to.id), lag);
  }

  #lagOf(from: SlaveId, to: SlaveId, isUrgent: boolean): number {
    const lag = this.#lags.get(directionOf(from, to));
    return lag === undefined || this.#world.now >= lag.until || (isUrgent && lag.isOfData) ? 0 : lag.ms;
  }

  forgetLags(): void {
    this.#lags.clear();
  }

  /** A slave is gone, and its links with it. */
  leave(node: SlaveProcess): void {
    for (const link of this.#links.values()) if (link.ends.includes(node)) this.#break(link);
  }

  /** The link between two breaks, by itself. */
  breakBetween(a: SlaveProcess, b: SlaveProcess): void {
    const link = this.#links.get(pairOf(a, b));
    if (link !== undefined) this.#break(link);
  }

  /** Two that were cut apart do not hear each other: whoever waits for a reply gives up after a while. */
  notice(a: SlaveProcess, b: SlaveProcess): void {
    const link = this.#links.get(pairOf(a, b));
    if (link === undefined) return;
    this.#world.in(this.#world.between(500, 3_000), () => {
      if (!this.#cuts.joins(a.id, b.id)) this.#break(link);
    });
  }

  /** Opens what may be open: each pair of slaves that are up, know each other, and are not cut apart. */
  connect(): void {
    const nodes = [...this.#slaves.values()];
    for (const a of nodes) {
      const links = this.#linksByEnds.get(a);
      for (const b of nodes) {
        if (a.id >= b.id || isSettled(links?.get(b))) continue;
        if (this.#mayConnect(a, b) && this.names?.knows(a, b.id) !== false) this.#open(a, b);
      }
    }
  }

  #mayConnect(a: SlaveProcess, b: SlaveProcess): boolean {
    if (!a.isUp || !b.isUp || !knows(a, b) || !knows(b, a)) return false;
    const link = this.#links.get(pairOf(a, b));
    // As in production, a link to a store that the view no longer names is closed.
    if (link !== undefined && !hasSameStores(link))
      for (const side of [0, 1] as const) this.#close(link, side);
    return !(link?.isOpen.includes(true) ?? false) && this.#cuts.joins(a.id, b.id);
  }

  #open(a: SlaveProcess, b: SlaveProcess): void {
    const lastArrival: PeerLink['lastArrival'] = { data: [0, 0], urgent: [0, 0] };
    const link: PeerLink = {
      ends: [a, b],
      stores: [a.directory.store, b.directory.store],
      isOpen: [true, true],
      lastArrival,
      overdue: [undefined, undefined],
    };
    this.#links.set(pairOf(a, b), link);
    this.#linksByEnds.set(a, (this.#linksByEnds.get(a) ?? new Map<SlaveProcess, PeerLink>()).set(b, link));
    // Each waits for the other's greeting, and one that stands still greets when it goes on.
    a.process.to(() => b.process.to(() => this.#tellOpened(link)));
  }

  #tellOpened(link: PeerLink): void {
    for (const side of [0, 1] as const) {
      const other = link.ends[1 - side] ?? link.ends[0];
      link.ends[side].process.to(() => {
        if (link.isOpen[side])
          link.ends[side].feed({ kind: 'peer-opened', slave: other.id, store: other.directory.store });
      });
    }
  }

  #break(link: PeerLink): void {
    if (!link.isOpen.includes(true)) return;
    for (const side of [0, 1] as const) {
      // One of the two may hear of it only when it says something, or when it has waited long enough.
      const ms = this.#world.chance(20) ? this.#world.between(100, 2_000) : 0;
      if (ms === 0) this.#close(link, side);
      else this.#world.in(ms, () => this.#close(link, side));
    }
  }

  #close(link: PeerLink, side: Side): void {
    if (!link.isOpen[side]) return;
    link.isOpen[side] = false;
    const [self, other] = [link.ends[side], link.ends[1 - side] ?? link.ends[0]];
    self.process.to(() => {
      // It may have a new one by now.
      if (this.#links.get(pairOf(self, other))?.isOpen[sideOf(self, other)] !== true)
        self.feed({ kind: 'peer-closed', slave: other.id });
    });
    this.#world.in(this.#world.between(20, 200), () => {
      this.connect();
    });
  }

  /**
   * Somebody who has no slave's key greets a slave in the name of another. If he is believed, he takes its place for a
   * moment, and says what he likes.
   */
  greetAsStranger(self: SlaveProcess, hello: Hello, says: () => readonly PeerMessage[]): void {
    self.process.to(() => {
      const { slave, store } = hello;
      const isKnown = self.state.view?.slaves.get(slave)?.store === store;
      if (!isKnown || !isHelloProven(hello, { slave: self.id, store: self.directory.store }, isProven))
        return;
      const other = this.#slaves.get(slave);
      if (other !== undefined) this.breakBetween(self, other);
      self.feed({ kind: 'peer-opened', slave, store });
      self.feed({ kind: 'peer', from: slave, messages: says() });
    });
  }

  #openLinkOf(from: SlaveProcess, to: SlaveProcess): PeerLink | undefined {
    const link = this.#links.get(pairOf(from, to));
    const isOpen = link !== undefined && link.isOpen[0] && link.isOpen[1];
    return isOpen && this.#cuts.reaches(from.id, to.id) ? link : undefined;
  }

  send(from: SlaveProcess, to: SlaveId, message: PeerMessage): void {
    const other = this.#slaves.get(to);
    const link = other && this.#openLinkOf(from, other);
    if (other === undefined || link === undefined) return;
    const side = sideOf(from, other);
    const isUrgent = isAboutLeases(message);
    const lastArrival = link.lastArrival[isUrgent ? 'urgent' : 'data'];
    const lagMs = this.#lagOf(from.id, to, isUrgent) + this.#delayOf(link, side, message);
    const arrives = this.#onlooker?.sent(from.id, to, message, this.#world.now);
    let isFirst = true;
    for (const ms of arrivalsOf(this.#world, this.weather, 20, 800)) {
      const isOrdered = isFirst && ms <= 2;
      isFirst = false;
      const due = this.#world.now + lagMs + ms;
      const arrival = isOrdered ? Math.max(lastArrival[side], due) : due;
      if (isOrdered) lastArrival[side] = arrival;
      this.#world.at(arrival, () => {
        if (this.#cuts.reaches(from.id, to)) this.#deliver(link, side, () => arrives?.(), message);
      });
    }
  }

  /** By lost packets. */
  #delayOf(link: PeerLink, side: Side, message: PeerMessage): number {
    const { now } = this.#world;
    const [from, to] = [link.ends[side], link.ends[1 - side] ?? link.ends[0]];
    const isUrgent = isAboutLeases(message);
    const overdue = link.overdue[side];
    const isHeldUp = overdue !== undefined && now < overdue.to;
    if (isUrgent && isHeldUp && now >= overdue.from) return overdue.to - now;
    const behind = link.lastArrival[isUrgent ? 'urgent' : 'data'][side];
    const delayMs = this.#cuts.delayOf(from.id, to.id, { bytes: () => bytesIn(encodePeer(message)), behind });
    const silentMs = SILENCE_MS + (isUrgent ? 0 : GRACE_MS);
    if (delayMs > silentMs) this.#world.in(silentMs, () => this.#break(link));
    if (!isUrgent && !isHeldUp && delayMs > GRACE_MS)
      link.overdue[side] = { from: now + GRACE_MS, to: now + delayMs };
    return delayMs;
  }

  /** To the other end, when it runs; unless the link has broken until then. */
  #deliver(link: PeerLink, side: Side, arrives: () => void, message: PeerMessage): void {
    const [from, to] = [link.ends[side], link.ends[1 - side] ?? link.ends[0]];
    if (!link.isOpen[1 - side]) return;
    to.process.to(() => {
      if (!link.isOpen[1 - side]) return;
      arrives();
      to.feedSoon(() => ({ kind: 'peer', from: from.id, messages: [message] }));
    });
  }
}

const sideOf = (self: SlaveProcess, other: SlaveProcess): Side => (self.id < other.id ? 0 : 1);

const directionOf = (from: SlaveId, to: SlaveId): string => `${from}>${to}`;

const knows = (a: SlaveProcess, b: SlaveProcess): boolean =>
  a.state.view?.slaves.get(b.id)?.store === b.directory.store;

const pairOf = (a: SlaveProcess, b: SlaveProcess): string =>
  a.id < b.id ? `${a.id} ${b.id}` : `${b.id} ${a.id}`;
