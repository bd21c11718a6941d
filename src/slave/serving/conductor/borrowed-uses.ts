/** The uses of keys by a round's tangled jobs, on top of what the owners have lent. The last step hands them over. */
import { databaseOf, type Key } from '../../../common/ids.ts';
import type { Instant } from '../../../common/time.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { DatabaseOrder } from '../../../redis/keyspace/database-map.ts';
import { FIRST_FREQUENCY, type Uses } from '../../../redis/keyspace/lookups.ts';
import { concerns } from '../../../redis/rounds/databases.ts';
import type { KeyUse, Usage } from '../../../redis/rounds/steps.ts';
import { type Borrowed, counterpartOf } from './borrowed.ts';

export class BorrowedUses implements Uses {
  readonly #borrowed: Borrowed;
  readonly #uses = new KeyMap<KeyUse>();
  /** What writes have replaced, for `rollBack`. */
  readonly #replaced: (readonly [Key, KeyUse | undefined])[] = [];

  constructor(borrowed: Borrowed) {
    this.#borrowed = borrowed;
  }

  list(): readonly KeyUse[] {
    return this.#uses.list();
  }

  touch(key: Key): void {
    this.#uses.set(key, { key, restored: this.#uses.get(key)?.restored, isTouched: true });
  }

  forget(key: Key): void {
    this.#replaced.push([key, this.#uses.get(key)]);
    this.#uses.delete(key);
  }

  restore(key: Key, _now: Instant, idleMs: number, frequency: number): void {
    this.#replaced.push([key, this.#uses.get(key)]);
    this.#uses.set(key, { key, restored: { idleMs, frequency }, isTouched: false });
  }

  get savepoint(): number {
    return this.#replaced.length;
  }

  rollBack(savepoint: number): void {
    for (const [key, use] of this.#replaced.splice(savepoint).reverse())
      if (use === undefined) this.#uses.delete(key);
      else this.#uses.set(key, use);
  }

  idleMsOf(key: Key): number {
    return this.#uses.get(key)?.isTouched === true ? 0 : (this.#usageOf(key)?.idleMs ?? 0);
  }

  frequencyOf(key: Key): number {
    return this.#usageOf(key)?.frequency ?? FIRST_FREQUENCY;
  }

  /** The uses after a flush or a swap. These stay as they are, so that the order can be undone. */
  after(order: DatabaseOrder): BorrowedUses {
    const next = new BorrowedUses(this.#borrowed);
    for (const use of this.list())
      if (!concerns(order, databaseOf(use.key))) next.#uses.set(use.key, use);
      else if (order.kind === 'swap') {
        const key = counterpartOf(use.key, order);
        next.#uses.set(key, { ...use, key });
      }
    return next;
  }

  #usageOf(key: Key): Usage | undefined {
    return this.#uses.get(key)?.restored ?? this.#borrowed.loanOf(key);
  }
}
