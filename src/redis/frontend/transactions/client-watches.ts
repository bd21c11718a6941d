/**
 * The keys that one connection watches. The partition owner detects writes to them. This file only tracks the watches,
 * each identified by the number of its WATCH command.
 */
import { refusalToKeep } from '../../../common/memory/drawing.ts';
import { fault } from '../../../common/fault.ts';
import type { Key, Slot } from '../../../common/ids.ts';
import { OR_LESS, scaledToMemory } from '../../../common/memory/limits.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Failure } from '../../../common/reply.ts';
import { addTo } from '../../../common/util/add-to.ts';
import { KeyMap } from '../../../common/util/key-map.ts';

/** The memory overhead of a watched key. */
const KEY_BYTES = 128;

export const watchWeightOf = ({ length }: Key): number => KEY_BYTES + length;

/**
 * The memory limit for watched keys. More are refused: if an older one were forgotten instead, a transaction could run
 * although that key has changed.
 */
export const watchedBytesMax = (): number => scaledToMemory(256 << 20);

const tooMany = fault(
  'LIMIT',
  `a connection can watch about two million keys, and fewer long ones ${OR_LESS}: release them with EXEC, DISCARD or UNWATCH`,
);

export interface PlacedWatch {
  readonly number: number;
  readonly slot: Slot;
}

interface Watch extends PlacedWatch {
  isRefused: boolean;
  /**
   * Whether a later WATCH of the same keys was answered OK because this watch covered them. If so, this watch is never
   * replaced, even if the owner refuses it.
   */
  isReliedOn: boolean;
  /** Whether the client no longer needs the watch. */
  hasEnded: boolean;
}

export class ClientWatches {
  /** Called with the numbers of the watches that the slot's owner may discard. */
  onUnwatched: (slot: Slot, numbers: readonly number[]) => void = () => undefined;
  /** Each watched key, with the first WATCH that named it and was not refused. */
  #byKey = new KeyMap<Watch>();
  /** The watches that the owner has not answered yet, and may still register. */
  readonly #unanswered = new Map<number, Watch>();
  #weight = 0;

  /** The number of watched keys. */
  get size(): number {
    return this.#byKey.size;
  }

  /** Watches keys. Returns whether the owner must be sent a new watch with this number. */
  add(keys: readonly Key[], number: number, slot: Slot): boolean | Failure {
    const fresh = keys.filter((key) => !this.#watchOf(key));
    const weight = fresh.reduce((sum, key) => sum + watchWeightOf(key), this.#weight);
    if (weight > watchedBytesMax()) return tooMany;
    const shortage = refusalToKeep(weight);
    if (shortage !== undefined) return shortage;
    this.#weight = weight;
    // A key keeps its first WATCH. Watching it again after a failover would make the new owner treat the current value
    // as the original.
    const unwatched = keys.filter((key) => this.#watchOf(key)?.isRefused !== false);
    if (unwatched.length === 0) {
      for (const watch of keys.map((key) => this.#watchOf(key))) if (watch) watch.isReliedOn = true;
      return false;
    }
    const watch = { number, slot, isRefused: false, isReliedOn: false, hasEnded: false };
    for (const key of unwatched) this.#watchBy(key, watch);
    this.#unanswered.set(number, watch);
    return true;
  }

  #watchOf(key: Key): Watch | undefined {
    noteProgress();
    return this.#byKey.get(key);
  }

  #watchBy(key: Key, watch: Watch): void {
    noteProgress();
    this.#byKey.set(key, watch);
  }

  /** The owner has answered a WATCH. After an error, its keys may be watched again. */
  onAnswered(number: number, isError: boolean): void {
    const watch = this.#unanswered.get(number);
    if (watch === undefined) return;
    this.#unanswered.delete(number);
    watch.isRefused = isError && !watch.isReliedOn;
    if (watch.hasEnded) this.onUnwatched(watch.slot, [number]);
  }

  /** Removes all watches, and returns their numbers for an EXEC, which also ends them at the owner. */
  take(): readonly number[] {
    return this.#take().map(({ number }) => number);
  }

  /** Ends all watches without an EXEC. */
  end(): void {
    const watches = this.#take();
    if (watches.length === 0) return;
    for (const watch of watches) watch.hasEnded = true;
    const bySlot = new Map<Slot, number[]>();
    for (const { slot, number } of watches) if (!this.#unanswered.has(number)) addTo(bySlot, slot, number);
    for (const [slot, numbers] of bySlot) this.onUnwatched(slot, numbers);
  }

  get placed(): readonly PlacedWatch[] {
    return [...new Set(this.#byKey.values())];
  }

  #take(): readonly Watch[] {
    if (this.size === 0) return [];
    const watches = [...new Set(this.#byKey.values())];
    this.#byKey = new KeyMap();
    this.#weight = 0;
    return watches;
  }
}
