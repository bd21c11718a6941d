/**
 * Finds where to cut the partitions' logs, so that no cross-partition transaction of 0.5.0 is torn (A14). A cut by time
 * may have a step of a transaction without an earlier step at another partition, since their clocks differ.
 *
 *     every LOCK ◄─ DECIDE ◄─ every committing FINISH ◄─ FORGET
 *
 * A cut is *consistent* if it has all that its steps depend on. Its locks and decisions then say what is left to do
 * (`roll-forward.ts`). The cut moves back to get there. It moves forward only for the *fixed* entries, which cannot be
 * left out: those that the base backup's parts reflect, and those from long before the wanted time.
 */
import { type Key, TRANSACTIONS } from '../common/ids.ts';
import { decoded } from '../common/wire/layout.ts';
import {
  attemptOf,
  DECISION,
  isCommitKey,
  isDecisionKey,
  isLockKey,
} from '../redis/keyspace/locks/records.ts';
import { EffectReader, type Entry } from '../slave/log/entry.ts';

/** How far from the wanted time a cut may move. Only the attempts of this period, and open ones, are kept in memory. */
export const CUT_MARGIN_MS = 30_000;

interface Place {
  readonly partition: number;
  readonly seq: number;
}

/** Stands for the unknown entry of a step that the base backup reflects. */
const IN_BASE = 0;

/** The steps of an attempt that were seen. Both maps give a sequence number for each partition. */
interface Steps {
  readonly locks: Map<number, number>;
  readonly finishes: Map<number, number>;
  others?: readonly number[] | undefined;
  decision?: Place;
  forget?: Place;
}

/** `needed` is undefined if that step was not seen. */
type Dependency = readonly [step: Place, needed: Place | undefined];

export interface ConsistentCut {
  /** The last entry of each partition. */
  readonly seqs: readonly number[];
  /** Whether a fixed entry depends on a step that was not seen. */
  readonly isTorn: boolean;
}

const isIn = (seqs: readonly number[], place: Place | undefined): boolean =>
  place !== undefined && place.seq <= (seqs[place.partition] ?? 0);

export class CutFinder {
  readonly #attempts = new Map<string, Steps>();
  readonly #at: number;
  /** For each partition: the last entry that the base backup reflects, that is fixed, and that was taken. */
  readonly #highest: readonly number[];
  readonly #fixed: number[];
  readonly #taken: number[] = [];

  constructor(highest: readonly number[], at: number) {
    this.#at = at;
    this.#highest = highest;
    this.#fixed = [...highest];
  }

  /** All parts of the base backup come before the log. */
  takePart(entry: Entry): void {
    this.#take(entry, IN_BASE);
  }

  /** Takes an entry of the log, also one from after the wanted time. Entries may be repeated. */
  takeEntry(entry: Entry, time: number): void {
    const { partition, seq } = entry;
    if (seq <= (this.#taken[partition] ?? 0)) return;
    this.#taken[partition] = time > this.#at + CUT_MARGIN_MS ? Infinity : seq;
    if (time < this.#at - CUT_MARGIN_MS && !isIn(this.#fixed, entry)) this.#fixed[partition] = seq;
    this.#take(entry, seq);
  }

  /** The latest consistent cut that goes beyond `wanted` only for the fixed entries. */
  cutNear(wanted: readonly number[]): ConsistentCut {
    // A step that the base backup reflects may depend on one from before the log begins.
    const dependencies = [...this.#attempts.values()]
      .flatMap(dependenciesOf)
      .filter(([step, needed]) => needed !== undefined || !isIn(this.#highest, step));
    const least = movedForward(this.#fixed, dependencies);
    const seqs = movedBack(
      least.map((seq, partition) => Math.max(seq, wanted[partition] ?? 0)),
      dependencies.filter(([step]) => !isIn(least, step)),
    );
    return { seqs, isTorn: dependencies.some(([step, needed]) => isIn(seqs, step) && !isIn(seqs, needed)) };
  }

  #take(entry: Entry, seq: number): void {
    for (const effect = new EffectReader(entry); effect.next();) {
      if (effect.database !== TRANSACTIONS) continue;
      const { key, isDeleted, buffer, from, to } = effect;
      const attempt = attemptOf(key);
      const steps: Steps = this.#attempts.get(attempt) ?? { locks: new Map(), finishes: new Map() };
      const place = { partition: entry.partition, seq };
      if (isDeleted) noteDeletion(steps, key, place);
      else noteRecord(steps, key, place, buffer.subarray(from, to));
      if (this.#isSettled(steps)) this.#attempts.delete(attempt);
      else this.#attempts.set(attempt, steps);
    }
  }

  /** Whether no cut can tear the attempt: it was aborted, or all its steps are fixed. */
  #isSettled({ locks, finishes, others, decision, forget }: Steps): boolean {
    if (decision === undefined) return locks.size + finishes.size === 0;
    const isFixed = (partition: number): boolean => isIn(this.#fixed, placeOf(finishes, partition));
    return isIn(this.#fixed, forget) && others?.every(isFixed) === true;
  }
}

/** A flush writes the records that it keeps again, so only a record's first write counts. */
function noteRecord(steps: Steps, key: Key, place: Place, value: Buffer): void {
  if (isLockKey(key) && !steps.locks.has(place.partition)) steps.locks.set(place.partition, place.seq);
  if (!isDecisionKey(key)) return;
  steps.decision ??= place;
  steps.others ??= decoded(DECISION, value)?.others;
}

/** A committing FINISH deletes its commit key before its lock. Any other end of a lock is an abort. */
function noteDeletion(steps: Steps, key: Key, place: Place): void {
  const { partition, seq } = place;
  if (isCommitKey(key)) {
    steps.finishes.set(partition, seq);
    if (!steps.locks.has(partition)) steps.locks.set(partition, IN_BASE);
  } else if (isDecisionKey(key)) {
    steps.decision ??= { partition, seq: IN_BASE };
    steps.forget ??= place;
  } else if (isLockKey(key) && !steps.finishes.has(partition)) steps.locks.delete(partition);
}

function placeOf(seqs: ReadonlyMap<number, number>, partition: number): Place | undefined {
  const seq = seqs.get(partition);
  return seq === undefined ? undefined : { partition, seq };
}

function dependenciesOf({ locks, finishes, others = [], decision, forget }: Steps): readonly Dependency[] {
  const found: Dependency[] = [];
  for (const [partition, seq] of finishes) found.push([{ partition, seq }, decision]);
  if (decision !== undefined) for (const other of others) found.push([decision, placeOf(locks, other)]);
  if (forget !== undefined) for (const other of locks.keys()) found.push([forget, placeOf(finishes, other)]);
  return found;
}

function movedForward(from: readonly number[], dependencies: readonly Dependency[]): readonly number[] {
  const seqs = [...from];
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false;
    for (const [step, needed] of dependencies) {
      if (needed === undefined || !isIn(seqs, step) || isIn(seqs, needed)) continue;
      seqs[needed.partition] = needed.seq;
      hasMoved = true;
    }
  }
  return seqs;
}

function movedBack(from: readonly number[], dependencies: readonly Dependency[]): readonly number[] {
  const seqs = [...from];
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false;
    for (const [step, needed] of dependencies) {
      if (!isIn(seqs, step) || isIn(seqs, needed)) continue;
      seqs[step.partition] = step.seq - 1;
      hasMoved = true;
    }
  }
  return seqs;
}
