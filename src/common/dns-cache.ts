/**
 * A DNS cache, so that connecting to a peer does not depend on a working DNS (protocol I18).
 *
 * A lookup cannot be cancelled, and Node.js runs only two at a time, so each name has at most one lookup in flight. A
 * connection attempt waits briefly for a fresh answer, since a cached address may now belong to another server. If DNS
 * is slow, the attempt uses the cached addresses.
 */
import type { Clock } from './runner.ts';

/** How long a server waits for DNS before it falls back on cached addresses. A healthy DNS answers sooner. */
const PATIENCE_MS = 100;

/** How often servers look up the names of their peers. */
export const REFRESH_MS = 10_000;

/** How long a client may fall back on a cached address, after DNS last returned it or a connection last used it. */
const CLIENTS_AGE_MS_MAX = 300_000;

const SLOW_MS = 1_000;

/** How long the DNS answer is reported as wrong after a server was reached at a former address. */
const WRONG_MS = 30_000;

const NAMES_MAX = 4_096;

/** `wrong` means that the server answers at an earlier address, and not at the one that DNS returns. */
export const NAME_TROUBLES = ['slow', 'unresolved', 'wrong'] as const;
export type NameTrouble = (typeof NAME_TROUBLES)[number];

export type Found = readonly string[] | Error;

export interface NameDeps extends Pick<Clock, 'now' | 'after'> {
  /** Resolves a name. Must call `done` exactly once, and asynchronously. */
  lookup(name: string, done: (found: Found) => void): void;
  /** Whether DNS has said that there is no such name. */
  isDenial(error: Error): boolean;
  /** Called when the result of `DnsCache.addressesOf` has changed for any name. */
  onChange(): void;
}

interface Entry {
  /** The latest DNS answer. */
  answer: readonly string[];
  /** The address at which the named server was last reached. */
  good: string | undefined;
  /** Addresses that accepted a connection, but did not prove to be the named server. The latest comes last. */
  refused: readonly string[];
  wrongUntil: number;
  /** When DNS has last given an answer, or a connection was last open. */
  confirmedAt: number;
  trouble: 'slow' | 'unresolved' | undefined;
  /** The error of the last lookup. */
  error: Error | undefined;
  running: { readonly since: number; readonly waiting: Set<() => void> } | undefined;
}

export class DnsCache {
  /**
   * Whether to keep using an address that DNS no longer returns. This is safe for servers, which verify their peers'
   * identity. A client would send its password and its writes to whoever has that address now.
   */
  holdsOn = false;
  readonly #deps: NameDeps;
  readonly #entries = new Map<string, Entry>();

  constructor(deps: NameDeps) {
    this.#deps = deps;
  }

  /**
   * Passes the addresses to `done` in the order in which to try them, at once if possible. Fails only if none is known.
   */
  resolve(
    name: string,
    done: (found: Found) => void,
    patienceMs = this.holdsOn ? PATIENCE_MS : SLOW_MS,
  ): void {
    const entry = this.#entryOf(name);
    const now = this.#deps.now();
    if (!this.holdsOn && now - entry.confirmedAt > CLIENTS_AGE_MS_MAX) entry.answer = [];
    const isKnown = this.addressesOf(name).length > 0;
    const running = this.#lookUp(name, entry);
    const leftMs = entry.trouble === 'slow' ? 0 : running.since + patienceMs - now;
    if (isKnown && leftMs <= 0) return done(this.addressesOf(name));
    const answer = (): void => {
      cancel?.();
      running.waiting.delete(answer);
      const found = this.addressesOf(name);
      done(found.length > 0 ? found : (entry.error ?? new Error(`${name} has no address`)));
    };
    const cancel = isKnown ? this.#deps.after(leftMs, answer) : undefined;
    running.waiting.add(answer);
  }

  /** Starts a lookup, unless one is under way. */
  refresh(name: string): void {
    this.#lookUp(name, this.#entryOf(name));
  }

  #lookUp(name: string, entry: Entry): NonNullable<Entry['running']> {
    if (entry.running !== undefined) return entry.running;
    const running = (entry.running = { since: this.#deps.now(), waiting: new Set<() => void>() });
    this.#deps.lookup(name, (found) => {
      entry.running = undefined;
      entry.trouble = this.#deps.now() - running.since >= SLOW_MS ? 'slow' : undefined;
      entry.error = found instanceof Error ? found : undefined;
      if (!(found instanceof Error)) this.#take(entry, found);
      else if (!this.holdsOn && this.#deps.isDenial(found)) this.#take(entry, []);
      else entry.trouble ??= 'unresolved';
      for (const answer of running.waiting) answer();
    });
    return running;
  }

  #take(entry: Entry, answer: readonly string[]): void {
    const isSame = answer.length === entry.answer.length && answer.every((one) => entry.answer.includes(one));
    entry.answer = answer;
    entry.confirmedAt = this.#deps.now();
    if (isSame) return;
    entry.wrongUntil = -Infinity;
    this.#deps.onChange();
  }

  /**
   * Records that a connection to `name` is open at this address, or was until now. This does not prove who accepted it.
   */
  noteOpen(name: string, address: string): void {
    const entry = this.#entries.get(name);
    if (entry?.answer.includes(address) !== true) return;
    entry.confirmedAt = this.#deps.now();
    if (entry.good === undefined) this.noteReached(name, address);
  }

  /** Records that the named server has proved its identity at this address. */
  noteReached(name: string, address: string): void {
    const entry = this.#entries.get(name);
    if (entry === undefined) return;
    entry.refused = entry.refused.filter((one) => one !== address);
    entry.wrongUntil = entry.answer.includes(address) ? -Infinity : this.#deps.now() + WRONG_MS;
    if (entry.good === address) return;
    entry.good = address;
    this.#deps.onChange();
  }

  /**
   * Records that an unidentified server of this cluster has answered at this address. It is assumed to be the named
   * server, unless another server was last reached there. Returns whether it was so assumed.
   */
  noteAnswered(name: string, address: string): boolean {
    const isOurs = this.#entries.get(name)?.good === address;
    if (!isOurs && [...this.#entries.values()].some(({ good }) => good === address)) return false;
    this.noteReached(name, address);
    return true;
  }

  /**
   * Records that the peer at this address did not prove to be the named server. Other addresses are tried first from
   * now on.
   */
  noteRefused(name: string, address: string): void {
    const entry = this.#entries.get(name);
    if (entry === undefined) return;
    const others = entry.refused.filter((one) => one !== address && this.keptOf(name).includes(one));
    entry.refused = [...others, address];
  }

  /** Whether `address` and at least one other address of the name are not on the `refused` list. */
  hasUntried(name: string, address: string): boolean {
    const refused = this.#entries.get(name)?.refused ?? [];
    const untried = this.addressesOf(name).filter((one) => !refused.includes(one));
    return untried.length > 1 && untried.includes(address);
  }

  /** The known addresses, best first, without a lookup. */
  addressesOf(name: string): readonly string[] {
    const refused = this.#entries.get(name)?.refused ?? [];
    return this.#likeliestFirst(name).toSorted((a, b) => refused.indexOf(a) - refused.indexOf(b));
  }

  #likeliestFirst(name: string): readonly string[] {
    const { answer = [], good } = this.#entries.get(name) ?? {};
    if (good === undefined) return answer;
    const others = answer.filter((address) => address !== good);
    if (others.length < answer.length) return [good, ...others];
    // DNS no longer returns the last good address. It may now belong to another server, as is common with Kubernetes
    // pods. That server would refuse the handshake, which costs a reconnect.
    if (!this.holdsOn || this.#isOfOther(name, [good])) return answer;
    return this.#isOfOther(name, answer) ? [good, ...answer] : [...answer, good];
  }

  #isOfOther(name: string, addresses: readonly string[]): boolean {
    for (const [other, { answer, good }] of this.#entries)
      if (other !== name && good !== undefined && addresses.includes(good) && answer.includes(good))
        return true;
    return false;
  }

  /** The latest DNS answer since this process started. */
  answerOf(name: string): readonly string[] {
    const { answer = [], confirmedAt = -Infinity } = this.#entries.get(name) ?? {};
    return confirmedAt === -Infinity ? [] : answer;
  }

  /** The addresses to persist for the next start of the process, with the last good address first. */
  keptOf(name: string): readonly string[] {
    const { answer = [], good } = this.#entries.get(name) ?? {};
    return good === undefined ? answer : [good, ...answer.filter((address) => address !== good)];
  }

  /** Seeds the cache with the addresses that `keptOf` returned in an earlier run of the process. */
  restore(name: string, addresses: readonly string[]): void {
    const entry = this.#entryOf(name);
    if (entry.answer.length === 0) entry.answer = addresses;
    entry.good ??= addresses[0];
  }

  troubleOf(name: string): NameTrouble | undefined {
    const entry = this.#entries.get(name);
    const now = this.#deps.now();
    if (entry === undefined) return undefined;
    if (entry.running !== undefined && now - entry.running.since >= SLOW_MS) return 'slow';
    return entry.trouble ?? (now < entry.wrongUntil ? 'wrong' : undefined);
  }

  /** Finds or creates an entry. The map is kept in LRU order. */
  #entryOf(name: string): Entry {
    const entries = this.#entries;
    const never = { wrongUntil: -Infinity, confirmedAt: -Infinity };
    const unknown = { good: undefined, trouble: undefined, error: undefined, running: undefined };
    const entry = entries.get(name) ?? { answer: [], refused: [], ...never, ...unknown };
    entries.delete(name);
    entries.set(name, entry);
    const [oldest] = entries.keys();
    if (entries.size > NAMES_MAX && oldest !== undefined) entries.delete(oldest);
    return entry;
  }
}
