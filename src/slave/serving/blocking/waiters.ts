/**
 * The clients that are blocked at the owner of a partition, of all machines, in the order in which they blocked (protocol, W9).
 *
 * They are in memory only, and a fence drops them. Their servers then block them again, with the time since which they wait.
 */
import type { Mark } from '../../../common/mark.ts';
import { isHidden, type Key, keyIn, type Partition, type Slot } from '../../../common/ids.ts';
import type { KeyChange } from '../../../common/key-change.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Instant } from '../../../common/time.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { BlockingRule } from '../../../redis/blocking/rule.ts';
import type { Run } from '../../../redis/commands/row.ts';
import { type DatabaseMap, isSwap } from '../../../redis/keyspace/database-map.ts';
import type { Effect } from '../../../redis/keyspace/entry.ts';
import type { Protocol } from '../../../redis/protocol/writer.ts';
import type { User } from '../../../redis/users/rights.ts';
import type { Once } from '../../log/dedup-table.ts';

/** The link of a gateway that has blocked clients. */
export interface GatewayLink {
  readonly sender: Pick<Once, 'writer' | 'start'>;
  /** An answer under this ticket has the gateway probed. */
  readonly ticket: number;
  /** When its last command came. */
  heardAt: Instant;
  /** It was asked whether it is still there, and has not answered yet. */
  isProbed: boolean;
}

/** What a blocked client of a gateway has been served with. */
export interface Delivery {
  /** Its place in the gateway's deliveries, which are cached; 0: it has taken nothing, and is not cached. */
  readonly number: number;
  /** The id of the waiter and its reply, in RESP. */
  readonly bytes: Buffer;
}

/** What runs again when a waiter's key is ready. */
export interface BlockedCommand {
  readonly partition: Partition;
  readonly slot: Slot;
  readonly args: readonly Buffer[];
  readonly database?: number | undefined;
  readonly user?: User | undefined;
  readonly isNoTouch?: boolean | undefined;
  readonly mark?: Mark | undefined;
  readonly run: Run;
}

export interface Waiter {
  /** Its outcome is answered under this ticket. */
  readonly ticket: number;
  /** Undefined for a client of this process. */
  readonly gateway: GatewayLink | undefined;
  /** What its gateway calls it. */
  readonly id: number;
  readonly protocol: Protocol;
  readonly rule: BlockingRule;
  /** Waiters of one group compete for the same elements of a key. */
  readonly group: string;
  /** Those on which it blocks, each once. */
  readonly keys: readonly Key[];
  /** By the partition's clock; 0: it has not blocked yet. */
  since: number;
  /** Set while it is blocked. */
  blocked: { readonly among: Waiters; readonly command: BlockedCommand } | undefined;
  /** Its client waits no longer, so it must not block. */
  isWithdrawn: boolean;
  isServed: boolean;
  delivery: Delivery | undefined;
}

/** The waiters of one group at one key. */
export class Queue {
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

  /** The one that has waited longest comes first. */
  inOrder(): Iterable<Waiter> {
    if (!this.#isSorted) this.#waiters = new Set([...this.#waiters].sort((a, b) => a.since - b.since));
    this.#isSorted = true;
    return this.#waiters;
  }
}

const NO_KEYS: readonly Key[] = [];

export class Waiters {
  /** Keys that may have something for their waiters, in the order in which they got it. */
  readonly ready = new KeyMap<true>();
  readonly #all = new Set<Waiter>();
  /** By key and group. */
  readonly #queues = new KeyMap<Map<string, Queue>>();
  /** How many waiters each has. */
  readonly #gateways = new Map<GatewayLink, number>();

  get all(): ReadonlySet<Waiter> {
    return this.#all;
  }

  get gateways(): Iterable<GatewayLink> {
    return this.#gateways.keys();
  }

  queuesAt(key: Key): Iterable<Queue> {
    return this.#queues.get(key)?.values() ?? [];
  }

  add(waiter: Waiter, command: BlockedCommand): void {
    const { keys, group, rule, gateway } = waiter;
    waiter.blocked = { among: this, command };
    this.#all.add(waiter);
    if (gateway !== undefined) this.#gateways.set(gateway, (this.#gateways.get(gateway) ?? 0) + 1);
    for (const key of keys) {
      noteProgress();
      const queues = this.#queues.get(key) ?? new Map<string, Queue>();
      const queue = queues.get(group) ?? new Queue(rule);
      queue.add(waiter);
      this.#queues.set(key, queues.set(group, queue));
    }
  }

  remove(waiter: Waiter): void {
    const { keys, group, gateway } = waiter;
    waiter.blocked = undefined;
    this.#all.delete(waiter);
    if (gateway !== undefined) this.#countOff(gateway);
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

  /** The keys at which a command with these effects may serve somebody. `changes` is asked only if there are waiters at one. */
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
