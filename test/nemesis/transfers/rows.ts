/**
 * What the counters of ordered pipelines must hold.
 *
 * A *row* is some untagged counters, and a pipeline raises each by one, from the first to the last. So at any instant the first
 * ones are at most one ahead of the others, also after a connection has broken. A row is given up at its first trouble.
 */
import type { Holdings } from './books.ts';

export const ROW_LENGTH = 24;

/** What was read of a row. */
interface Reading {
  readonly what: string;
  readonly counts: readonly number[];
  /** Otherwise the counters were read in turn, the last one first. */
  readonly isOfOneInstant: boolean;
}

export class Row {
  readonly keys: readonly string[];
  /** How many pipelines have been sent. */
  sent = 0;
  /** The count that is acknowledged for each counter. */
  readonly known: number[] = Array(ROW_LENGTH).fill(0);
  /** The places whose last command got an error, which undoes no other command. */
  readonly failed = new Set<number>();
  /** An error that is heard later may still explain these. */
  readonly #suspects: Reading[] = [];
  #wrong: string | undefined;

  constructor(name: string) {
    this.keys = Array.from({ length: ROW_LENGTH }, (_, at) => `row:${name}:${at}`);
  }

  /** The first reading that cannot be. To be asked when the last pipeline is over. */
  get error(): string | undefined {
    const disorder = this.#suspects.find((reading) => !this.#isInOrder(reading));
    return this.#wrong ?? (disorder && this.#textOf(disorder, 'is no prefix of its pipelines'));
  }

  countsIn(holdings: Holdings): readonly number[] {
    return this.keys.map((key) => holdings.get(key) ?? 0);
  }

  /** `known`: what was acknowledged when the reading began. */
  note(reading: Reading, known: readonly number[] = []): void {
    const { counts } = reading;
    if (counts.some((count, at) => count < known[at]))
      this.#wrong ??= this.#textOf(reading, 'lacks an acknowledged write');
    if (counts.some((count) => !(count <= this.sent)))
      this.#wrong ??= this.#textOf(reading, 'has a write twice');
    if (!this.#isInOrder(reading)) this.#suspects.push(reading);
  }

  #isInOrder({ counts, isOfOneInstant }: Reading): boolean {
    const ordered = counts.filter((count, at) => !this.failed.has(at) || count < this.sent - 1);
    const isFalling = ordered.every((count, at) => at === 0 || count <= ordered[at - 1]);
    return isFalling && (!isOfOneInstant || Math.max(...counts) - Math.min(...counts) <= 1);
  }

  #textOf({ what, counts }: Reading, complaint: string): string {
    return `in ${what}, the row of ${this.keys[0]} ${complaint}: ${counts.join(' ')}`;
  }
}
