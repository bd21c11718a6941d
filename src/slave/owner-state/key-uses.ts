/**
 * Tracks when and how often each key of a partition was used. The statistics exist only in the owner's memory, so reads
 * cause no writes, and a new owner starts from scratch.
 *
 * The frequency counter is Redis' logarithmic one (`lfu-log-factor`). It falls by one per `lfu-decay-time`, and is kept
 * only under an `lfu` policy. Under an `lrm` (least recently modified) policy only writes count as uses.
 *
 * Invariant: no key is said to be idle for longer than it is (protocol, C4).
 */
import type { Key } from '../../common/ids.ts';
import { isLfu, isLrm, type Lfu, type Maxmemory } from '../../common/maxmemory.ts';
import type { Instant } from '../../common/time.ts';
import type { Prng } from '../../common/util/prng.ts';
import type { Part } from '../../common/util/short-copy.ts';
import { FIRST_FREQUENCY, FREQUENCY_MAX, type Uses } from '../../redis/keyspace/lookups.ts';
import { ABSENT, type UseTable } from './use-table.ts';

const MINUTE_MS = 60_000;

/** The gap between the times recorded for simultaneous uses, which preserves their order. */
const APART_MS = 2 ** -14;

/** A duration longer than the life of any process. */
const AGES_MS = 2 ** 40;

/** The current settings for tracking uses. */
export interface UseRules {
  readonly maxmemory: Maxmemory;
  readonly lfu: Lfu;
}

export class KeyUses implements Uses {
  readonly table: UseTable;
  readonly #rules: UseRules;
  readonly #random: Prng;
  /** When tracking began. Nothing is known of earlier uses. */
  readonly #since: number;
  #latest: number;

  constructor(table: UseTable, rules: UseRules, random: Prng, since: Instant) {
    this.table = table;
    this.#rules = rules;
    this.#random = random;
    this.#since = this.#latest = since;
  }

  touch(key: Key, now: Instant): void {
    this.#touch(this.table.select(key), now);
  }

  /** Like `touch`, for a key whose name is given as a byte range. */
  touchAt(name: Part, database: number, now: Instant): void {
    const { policy } = this.#rules.maxmemory;
    if (isLfu(policy) || isLrm(policy)) return this.#touch(this.table.selectBytes(name, database), now);
    this.table.putLater(name, database, this.#timeOf(now), FIRST_FREQUENCY);
  }

  /** Notes that the key gets a new value. A command that counts as a use has already called `touch`. */
  written(key: Key, now: Instant): void {
    const slot = this.table.select(key);
    if (slot === ABSENT || isLrm(this.#rules.maxmemory.policy))
      this.table.putSelected(slot, this.#timeOf(now), FIRST_FREQUENCY);
  }

  forget(key: Key): void {
    const slot = this.table.select(key);
    if (slot !== ABSENT) this.table.remove(slot);
  }

  restore(key: Key, now: Instant, idleMs: number, frequency: number): void {
    this.table.putSelected(this.table.select(key), this.#timeOf(now) - Math.min(idleMs, AGES_MS), frequency);
  }

  idleMsOf(key: Key, now: Instant): number {
    const { table } = this;
    const slot = table.select(key);
    const usedAt = slot === ABSENT ? Math.max(this.#since, table.droppedAt) : table.timeAt(slot);
    return Math.max(0, Math.round(now - usedAt));
  }

  frequencyOf(key: Key, now: Instant): number {
    return this.#frequencyAt(this.table.select(key), now);
  }

  /**
   * The key with the lowest rank is evicted first. At equal frequency, the key that has been idle longer ranks lower.
   */
  rankOf(key: Key, now: Instant): number {
    const slot = this.table.select(key);
    const frequency = isLfu(this.#rules.maxmemory.policy) ? this.#frequencyAt(slot, now) : 0;
    return frequency * AGES_MS + this.#usedAt(slot);
  }

  #touch(slot: number, now: Instant): void {
    const { policy } = this.#rules.maxmemory;
    if (isLrm(policy)) return;
    const isCounted = slot !== ABSENT && isLfu(policy);
    const frequency = isCounted ? this.#raised(this.#frequencyAt(slot, now)) : FIRST_FREQUENCY;
    this.table.putSelected(slot, this.#timeOf(now), frequency);
  }

  #raised(frequency: number): number {
    const odds = Math.max(0, frequency - FIRST_FREQUENCY) * this.#rules.lfu.logFactor + 1;
    return frequency < FREQUENCY_MAX && this.#random.next() * odds < 1 ? frequency + 1 : frequency;
  }

  #frequencyAt(slot: number, now: Instant): number {
    const counter = slot === ABSENT ? FIRST_FREQUENCY : this.table.counterAt(slot);
    const { decayMinutes } = this.#rules.lfu;
    const minutes = Math.floor(now / MINUTE_MS) - Math.floor(this.#usedAt(slot) / MINUTE_MS);
    if (decayMinutes === 0 || minutes <= 0) return counter;
    return Math.max(0, counter - Math.floor(minutes / decayMinutes));
  }

  #usedAt(slot: number): number {
    return slot === ABSENT ? this.#since : this.table.timeAt(slot);
  }

  #timeOf(now: Instant): number {
    return (this.#latest = Math.max(now, this.#latest + APART_MS));
  }
}
