/**
 * The model of a store: what is surely durable, and the commits behind that.
 *
 * Invariant: a start finds the first commits up to some point, each whole, and nothing else. All that were durable are among them.
 */
import { invariant } from '../../../src/common/invariant.ts';
import type { Change, StoredRecord } from '../../../src/common/store/ordered-store.ts';
import type { MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { nameOf } from '../../../src/storage/wal/records.ts';
import { allOf, commitNow, storeWith } from './records.ts';

export class CommitHistory {
  durable: MemoryStore;
  /** How many commits were ever durable. */
  durableCount = 0;
  readonly #name: string;
  #pending: (readonly Change[])[] = [];

  constructor(name: string, records: readonly StoredRecord[] = []) {
    this.#name = name;
    this.durable = storeWith(records);
  }

  get pendingCount(): number {
    return this.#pending.length;
  }

  /** Returns the number of the commit. The first is 1. */
  add(changes: readonly Change[]): number {
    return this.durableCount + this.#pending.push(changes);
  }

  /** All commits up to this one are durable. */
  confirm(number: number): void {
    for (; this.durableCount < number; this.durableCount += 1) commitNow(this.durable, this.#pending.shift());
  }

  /** Checks what a start has found, which is durable from then on. `mayTearRanges`: a range is deleted in steps. */
  recovered(found: readonly StoredRecord[], mayTearRanges = false): void {
    const differences = (): readonly Buffer[] => differingKeys(allOf(this.durable), found);
    const isTorn = (key: Buffer): boolean =>
      mayTearRanges && isInRange(key, this.#pending[0]?.[0]) && !found.some((one) => one.key.equals(key));
    const names = differences()
      .slice(0, 3)
      .map((key) => JSON.stringify(nameOf(key)));
    const complaint = `${this.#name} is neither as after commit ${this.durableCount}, which was durable, nor as after a later one`;
    while (!differences().every(isTorn)) {
      invariant(this.#pending.length > 0, `${complaint}: see ${names.join(', ')}`);
      this.confirm(this.durableCount + 1);
    }
    this.#pending = [];
    this.durable = storeWith(found);
  }
}

const isInRange = (key: Buffer, change: Change | undefined): boolean =>
  change?.kind === 'delete-range' && change.from.compare(key) <= 0 && key.compare(change.to) < 0;

export function differingKeys(
  some: readonly StoredRecord[],
  others: readonly StoredRecord[],
): readonly Buffer[] {
  const left = new Map(some.map((record) => [nameOf(record.key), record]));
  for (const record of others) {
    const name = nameOf(record.key);
    if (left.get(name)?.value.equals(record.value) === true) left.delete(name);
    else left.set(name, record);
  }
  return Array.from(left.values(), ({ key }) => key);
}
