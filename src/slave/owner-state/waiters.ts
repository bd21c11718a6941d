/**
 * The clients that are blocked at a partition's owner, from all servers, in the order in which they blocked (protocol,
 * W9).
 *
 * Waiters exist only in memory, and are dropped when the partition is fenced for a failover or a change of members. The
 * clients' servers then resend the commands with the original blocking times, which preserves the order.
 */
import { isHidden, type Key, keyIn, type Partition, type Slot } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Instant } from '../../common/time.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { BlockingRule } from '../../redis/datatypes/blocking-rule.ts';
import type { CommandContext } from '../../redis/commands/context.ts';
import type { Run } from '../../redis/datatypes/row.ts';
import { type DatabaseMap, isSwap } from '../../redis/keyspace/database-map.ts';
import type { Effect } from '../../redis/keyspace/entry.ts';
import type { Protocol } from '../../redis/resp/writer.ts';
import { Claim } from './claim.ts';
import type { WriteSet } from '../../redis/keyspace/write-set.ts';
import type { Once } from '../log/dedup-table.ts';

/** The link of a gateway that has blocked clients. */
export interface GatewayLink {
  readonly sender: Pick<Once, 'writer' | 'start'>;
  /**
   * A request id reserved for this link. When the slave's state machine emits a reply with this id, a liveness probe is
   * sent to the gateway.
   */
  readonly ticket: number;
  /** When the gateway's last command arrived. */
  heardAt: Instant;
  /** Whether a liveness probe is unanswered. */
  isProbed: boolean;
}

/** The reply for a gateway's blocked client. */
export interface Delivery {
  /**
   * Replies that consumed data are cached until the gateway confirms them. This is the reply's sequence number in that
   * cache, or 0 if it consumed nothing and is not cached.
   */
  readonly number: number;
  /** The id of the waiter and its reply, in RESP. */
  readonly bytes: Buffer;
}

/** The command that runs again when a waiter's key is ready. */
export interface BlockedCommand {
  readonly partition: Partition;
  readonly slot: Slot;
  readonly args: readonly Buffer[];
  readonly context: CommandContext;
  readonly run: Run;
}

export interface Waiter {
  /** The ticket under which the state machine reports the outcome. */
  readonly ticket: number;
  /** Undefined for a client of this process. */
  readonly gateway: GatewayLink | undefined;
  /** The id that the gateway gave this waiter. */
  readonly id: number;
  readonly protocol: Protocol;
  readonly rule: BlockingRule;
  /** Waiters of one group compete for the same elements of a key. */
  readonly group: string;
  /** The keys that the command blocks on, without duplicates. */
  readonly keys: readonly Key[];
  /** When the command first blocked, by the partition's clock, or 0 if it has not blocked yet. */
  since: number;
  /** Whether this is a part of a command over several partitions, which is woken instead of served (Y10). */
  readonly isPart: boolean;
  /** Set while a part is woken. It has then left its queues. */
  claim: Claim<Waiter> | undefined;
  /** Set while the waiter is blocked or woken. */
  blocked: { readonly among: Waiters; readonly command: BlockedCommand } | undefined;
  /** Whether the client has stopped waiting, so that the command must not block. */
  isWithdrawn: boolean;
  isServed: boolean;
  delivery: Delivery | undefined;
}

/** The waiters of one group at one key. */
export class WaiterQueue {
  readonly rule: BlockingRule;
  #waiters = new Set<Waiter>();
  #latest = 0;
  #isSorted = true;

  constructor(rule: BlockingRule) {
    this.rule = rule;
  }

  get size(): number {
    return this.#waiters.size;
  }

  add(waiter: Waiter): void {
    this.#waiters.add(waiter);
    this.#isSorted &&= waiter.since >= this.#latest;
    this.#latest = Math.max(this.#latest, waiter.since);
  }

  delete(waiter: Waiter): void {
    this.#waiters.delete(waiter);
  }

  /** The waiters, oldest first. */
  inOrder(): Iterable<Waiter> {
    if (!this.#isSorted) this.#waiters = new Set([...this.#waiters].sort((a, b) => a.since - b.since));
    this.#isSorted = true;
    return this.#waiters;
  }
}

const NO_KEYS: readonly Key[] = [];
const NOBODY: ReadonlySet<Waiter> = new Set();

export class Waiters {
  /** The keys that may have data for their waiters, in the order in which they became ready. */
  ready = new KeyMap<true>();
  /** The keys that were ready while a lock kept a waiter from being served (Y10). */
  postponed: KeyMap<Key> | undefined = undefined;
  readonly #all = new Set<Waiter>();
  /** The queues, by key and then by group. */
  readonly #queues = new KeyMap<Map<string, WaiterQueue>>();
  /** A claim outlasts its waiters until its key is served again, so that no write passes the next waiter. */
  #claims = new KeyMap<Claim<Waiter>>();
  /** The number of waiters of each gateway. */
  readonly #gateways = new Map<GatewayLink, number>();

  get all(): ReadonlySet<Waiter> {
    return this.#all;
  }

  get gateways(): Iterable<GatewayLink> {
    return this.#gateways.keys();
  }

  queuesAt(key: Key): Iterable<WaiterQueue> {
    return this.#queues.get(key)?.values() ?? [];
  }

  add(waiter: Waiter, command: BlockedCommand): void {
    const { keys, group, rule, gateway } = waiter;
    waiter.blocked = { among: this, command };
    this.#all.add(waiter);
    if (gateway !== undefined) this.#gateways.set(gateway, (this.#gateways.get(gateway) ?? 0) + 1);
    for (const key of keys) {
      noteProgress();
      const queues = this.#queues.get(key) ?? new Map<string, WaiterQueue>();
      const queue = queues.get(group) ?? new WaiterQueue(rule);
      queue.add(waiter);
      this.#queues.set(key, queues.set(group, queue));
    }
  }

  remove(waiter: Waiter): void {
    const { gateway, claim } = waiter;
    waiter.blocked = waiter.claim = undefined;
    this.#all.delete(waiter);
    if (gateway !== undefined) this.#countOff(gateway);
    if (claim === undefined) this.#dequeue(waiter);
    else this.#leave(claim, waiter);
    if (this.#all.size === 0) this.#forgetKeys();
  }

  /** Nothing serves the keys of a partition without waiters, so they would stay contested. */
  #forgetKeys(): void {
    if (this.ready.size > 0) this.ready = new KeyMap();
    if (this.#claims.size > 0) this.#claims = new KeyMap();
    this.postponed = undefined;
  }

  #leave(claim: Claim<Waiter>, waiter: Waiter): void {
    const { group } = waiter;
    claim.woken.get(group)?.delete(waiter);
    if (claim.woken.get(group)?.size === 0) claim.woken.delete(group);
    this.ready.set(claim.key, true);
  }

  /** Returns false, since the waiter that has met the lock is not served. */
  postpone(key: Key): false {
    (this.postponed ??= new KeyMap()).set(key, key);
    return false;
  }

  wake(waiter: Waiter, key: Key): void {
    const claim = (waiter.claim = this.#claims.get(key) ?? new Claim(key));
    claim.woken.set(waiter.group, (claim.woken.get(waiter.group) ?? new Set<Waiter>()).add(waiter));
    this.#claims.set(key, claim);
    this.#dequeue(waiter);
  }

  /** The woken waiters that compete with this one for the key's elements. */
  wokenBefore({ rule, group }: Waiter, key: Key): ReadonlySet<Waiter> {
    return (rule.wakes === 'first' ? this.#claims.get(key)?.woken.get(group) : undefined) ?? NOBODY;
  }

  claimOn(key: Key): Claim<Waiter> | undefined {
    return this.#claims.get(key);
  }

  /** A claim on a key that the write set changes. */
  claimAmong(writeSet: WriteSet): Claim<Waiter> | undefined {
    if (this.#claims.size === 0) return undefined;
    for (const { key } of writeSet.effects) {
      noteProgress();
      const claim = this.#claims.get(selectedKey(key, writeSet.databaseMap));
      if (claim !== undefined) return claim;
    }
    return undefined;
  }

  endClaim(key: Key): void {
    this.#claims.delete(key);
  }

  /** Whether waiters have yet to get what the key may have. */
  isContested(key: Key): boolean {
    return this.#claims.has(key) || this.ready.has(key) || this.postponed?.has(key) === true;
  }

  #dequeue(waiter: Waiter): void {
    const { keys, group } = waiter;
    for (const key of keys) {
      noteProgress();
      const queues = this.#queues.get(key);
      queues?.get(group)?.delete(waiter);
      if (queues?.get(group)?.size === 0) queues.delete(group);
      if (queues?.size === 0) this.#queues.delete(key);
    }
  }

  #countOff(gateway: GatewayLink): void {
    const left = (this.#gateways.get(gateway) ?? 0) - 1;
    if (left > 0) this.#gateways.set(gateway, left);
    else this.#gateways.delete(gateway);
  }

  /** The keys whose waiters these effects may wake. `changes` is called only if an affected key has waiters. */
  wokenBy(effects: readonly Effect[], map: DatabaseMap, changes: () => readonly KeyChange[]): readonly Key[] {
    if (effects.some(isSwap)) return [...this.#queues.keys()];
    if (!effects.some(({ key }) => this.#queues.has(selectedKey(key, map)))) return NO_KEYS;
    const changed = changes();
    // A flush does not name the keys that it has deleted.
    if (changed.some(isSwap)) return [...this.#queues.keys()];
    return changed.flatMap(({ key, events }) => {
      noteProgress();
      return [...this.queuesAt(key)].some(({ rule }) => rule.isWokenBy(events)) ? [key] : NO_KEYS;
    });
  }
}

const selectedKey = (stored: Key, map: DatabaseMap): Key =>
  map.isSwapped && !isHidden(stored) ? keyIn(0, map.nameFor(stored)) : stored;
