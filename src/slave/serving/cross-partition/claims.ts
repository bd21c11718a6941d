/**
 * The keys that refused transactions have claimed at this slave, so that younger ones do not lock them first (protocol,
 * Y14). Claims serve only fairness, so they are kept in memory, and lapse if their gateway dies.
 */
import type { Key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Instant } from '../../../common/time.ts';
import { KeyMap } from '../../../common/util/key-map.ts';

export interface Claimant {
  readonly transaction: string;
  readonly priority: number;
}

interface Claim extends Claimant {
  priority: number;
  until: Instant;
  readonly keys: Key[];
}

const precedes = (one: Claimant, other: Claimant): boolean =>
  one.priority === other.priority ? one.transaction < other.transaction : one.priority < other.priority;

export class KeyClaims {
  readonly #byTransaction = new Map<string, Claim>();
  /** Each key has only the claim that goes first. */
  readonly #byKey = new KeyMap<Claim>();

  /** Whether another transaction that goes first has claimed one of the keys. */
  isOutranked(claimant: Claimant, keys: readonly Key[]): boolean {
    if (this.#byKey.size === 0) return false;
    return keys.some((key) => {
      noteProgress();
      const claim = this.#byKey.get(key);
      return claim !== undefined && claim.transaction !== claimant.transaction && precedes(claim, claimant);
    });
  }

  claim({ transaction, priority }: Claimant, keys: readonly Key[], until: Instant): void {
    const claim = this.#byTransaction.get(transaction) ?? { transaction, priority, until, keys: [] };
    claim.priority = priority;
    claim.until = until;
    this.#byTransaction.set(transaction, claim);
    for (const key of keys) {
      noteProgress();
      const other = this.#byKey.get(key);
      if (other !== undefined && !precedes(claim, other)) continue;
      this.#byKey.set(key, claim);
      claim.keys.push(key);
    }
  }

  end(transaction: string): void {
    const claim = this.#byTransaction.get(transaction);
    this.#byTransaction.delete(transaction);
    for (const key of claim?.keys ?? []) {
      noteProgress();
      if (this.#byKey.get(key) === claim) this.#byKey.delete(key);
    }
  }

  endLapsed(now: Instant): void {
    for (const { transaction, until } of this.#byTransaction.values())
      if (now >= until) this.end(transaction);
  }
}
