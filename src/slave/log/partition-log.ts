/**
 * One partition's log in memory: the entries after `base`, each linked to the one before.
 *
 *      base          committed        durable          end
 *       │ e1 │ e2 │ e3 │ e4 │ e5 │ e6 │ e7 │ e8 │ e9 │
 *
 * The class only locates entries, and does not interpret them or track replicas. Data before `base` is only in the
 * table.
 *
 * Invariants
 *   1. Sequence numbers are consecutive, and each entry names the epoch of the one before it.
 *   2. Epochs never go down along the log.
 */
import type { Epoch } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { Deque } from '../../common/util/deque.ts';
import { type Entry, entryIn } from './entry.ts';
import { type Position, START } from './position.ts';

export class PartitionLog {
  #base: Position;
  /** The last entry, or the base. */
  #end: Position;
  #last: Entry | undefined;
  /**
   * Each entry's buffer, and its offset in that buffer. There may be a million entries, and an object for each would
   * take more memory than most entries do.
   */
  readonly #buffers = new Deque<Buffer>();
  readonly #offsets = new Deque<number>();

  constructor(base: Position = START) {
    this.#base = base;
    this.#end = base;
  }

  get base(): Position {
    return this.#base;
  }

  get end(): Position {
    return this.#end;
  }

  /** The epoch of entry `seq`. Undefined before the base and after the end. */
  epochAt(seq: number): Epoch | undefined {
    if (seq === this.#end.seq) return this.#end.epoch;
    return seq === this.#base.seq ? this.#base.epoch : this.entryAt(seq)?.epoch;
  }

  entryAt(seq: number): Entry | undefined {
    if (seq === this.#last?.seq) return this.#last;
    const place = seq - this.#base.seq - 1;
    const buffer = this.#buffers.at(place);
    const offset = this.#offsets.at(place);
    return buffer === undefined || offset === undefined ? undefined : entryIn(buffer, offset);
  }

  /**
   * The last entry of the given epoch at or before `seq`. Any log that contains the given position also contains that
   * entry, because only one owner writes in an epoch.
   */
  lastShared({ epoch, seq }: Position): number | undefined {
    let found = this.#base.seq;
    let beyond = Math.min(seq, this.#end.seq) + 1;
    while (beyond - found > 1) {
      const middle = Math.floor((found + beyond) / 2);
      if ((this.epochAt(middle) ?? 0) <= epoch) found = middle;
      else beyond = middle;
    }
    return found <= seq && this.epochAt(found) === epoch ? found : undefined;
  }

  /** The position just before each of the last `most` epoch changes, newest first. */
  turns(most: number): readonly Position[] {
    const found: Position[] = [];
    for (let { epoch, seq } = this.#end; found.length < most;) {
      seq = this.#firstOf(epoch, seq) - 1;
      const before = seq < this.#base.seq ? undefined : this.epochAt(seq);
      if (before === undefined || before === epoch) break;
      epoch = before;
      found.push({ epoch, seq });
    }
    return found;
  }

  /** The first entry of the epoch that entry `last` belongs to. Epochs never go down along the log. */
  #firstOf(epoch: Epoch, last: number): number {
    let before = this.#base.seq;
    let first = last;
    while (first - before > 1) {
      const middle = Math.floor((before + first) / 2);
      if (this.epochAt(middle) === epoch) first = middle;
      else before = middle;
    }
    return first;
  }

  has(position: Position): boolean {
    return this.epochAt(position.seq) === position.epoch;
  }

  /** Whether this entry continues the log. */
  isNext(entry: Entry): boolean {
    const { epoch, seq } = this.#end;
    return entry.seq === seq + 1 && entry.previousEpoch === epoch && entry.epoch >= epoch;
  }

  append(entry: Entry): void {
    invariant(
      this.isNext(entry),
      () => `entry ${entry.epoch}.${entry.seq} does not continue ${this.end.epoch}.${this.end.seq}`,
    );
    this.#buffers.push(entry.buffer);
    this.#offsets.push(entry.offset);
    this.#end = this.#last = entry;
  }

  /** Forgets everything after `seq`, which was never committed. */
  cutAfter(seq: number): void {
    invariant(seq >= this.#base.seq, 'what is only in the table cannot be cut off');
    if (seq >= this.#end.seq) return;
    this.#end = this.#positionAt(seq);
    this.#last = undefined;
    this.#buffers.truncate(seq - this.#base.seq);
    this.#offsets.truncate(seq - this.#base.seq);
  }

  /** Forgets the entries up to `seq`, which are durable in the table. */
  dropUpTo(seq: number): void {
    const count = Math.min(seq, this.#end.seq) - this.#base.seq;
    if (count <= 0) return;
    this.#base = this.#positionAt(this.#base.seq + count);
    // If the log is now empty, drop the references to its last `Entry`, which would keep the large buffer that contains
    // it in memory.
    if (this.#base.seq === this.#end.seq) {
      this.#end = this.#base;
      this.#last = undefined;
    }
    for (let dropped = 0; dropped < count; dropped += 1) {
      this.#buffers.shift();
      this.#offsets.shift();
    }
  }

  #positionAt(seq: number): Position {
    const epoch = this.epochAt(seq);
    invariant(epoch !== undefined, 'the log knows the epochs from its base to its end');
    return { epoch, seq };
  }

  reset(base: Position): void {
    this.#base = base;
    this.#end = base;
    this.#last = undefined;
    this.#buffers.clear();
    this.#offsets.clear();
  }

  /** The entries after `seq`, up to about `bytesMax` bytes (but at least one, if there is one). */
  after(seq: number, bytesMax: number): readonly Entry[] {
    return this.between(seq, this.end.seq, bytesMax);
  }

  /** Like `after`, but ends at entry `last`. */
  between(seq: number, last: number, bytesMax: number): readonly Entry[] {
    invariant(seq >= this.#base.seq, () => `the log begins after ${this.#base.seq}, not after ${seq}`);
    const found: Entry[] = [];
    let bytes = 0;
    for (let next = seq + 1; next <= last; next += 1) {
      const entry = this.entryAt(next);
      if (entry === undefined) break;
      if (found.length > 0 && bytes + entry.length > bytesMax) break;
      found.push(entry);
      bytes += entry.length;
    }
    return found;
  }
}
