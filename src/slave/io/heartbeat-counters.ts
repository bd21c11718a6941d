/**
 * Counters in memory shared between a slave's main loop and its heartbeat worker. The worker can read them while the
 * main loop is busy or stuck, and neither thread wakes the other.
 *
 * The worker writes `answeredAt` and `busyAt`; the main loop writes all other fields. Each field is atomic (64 bits),
 * but the fields of one heartbeat need not be from the same moment. After these fields, the same memory holds the
 * progress counters that tell long work from a hang (`common/progress.ts`).
 */
import { PROGRESS_CELLS } from '../../common/progress.ts';

/** The main loop's access to the counters. */
export interface HeartbeatCounters {
  /** Counts one iteration of the main loop. */
  turn(): void;
  /** Records that the main loop's timer is next due in `inMs`. */
  expectTimer(inMs: number): void;
  setLoopLagMs(lagMs: number): void;
  setCommitHung(isHung: boolean): void;
  setWritingMuch(isWriting: boolean): void;
  /** How long ago a heartbeat was last answered. Infinity: none has been. */
  answeredMsAgo(): number;
  /** How long ago the worker last found the main loop busy. Infinity: never. */
  busyMsAgo(): number;
}

export interface CounterValues {
  readonly loopCounter: number;
  readonly loopLagMs: number;
  readonly commitHung: boolean;
  readonly writingMuch: boolean;
}

const FIELD = {
  loopCounter: 0,
  loopLagMs: 1,
  commitHung: 2,
  answeredAt: 3,
  dueAt: 4,
  busyAt: 5,
  writingMuch: 6,
} as const;
const FIELD_BYTES = Object.keys(FIELD).length * BigInt64Array.BYTES_PER_ELEMENT;
const NS_PER_MS = 1e6;

export const newCounterMemory = (): SharedArrayBuffer =>
  new SharedArrayBuffer(FIELD_BYTES + PROGRESS_CELLS * Uint32Array.BYTES_PER_ELEMENT);

export const progressCellsIn = (memory: SharedArrayBuffer): Uint32Array =>
  new Uint32Array(memory, FIELD_BYTES);

/** Times are taken from the one clock that all threads of a process share. */
function msSince(cells: BigInt64Array, field: number): number {
  const at = Atomics.load(cells, field);
  return at === 0n ? Infinity : Number(process.hrtime.bigint() - at) / NS_PER_MS;
}

export function countersIn(memory: SharedArrayBuffer): HeartbeatCounters {
  const cells = new BigInt64Array(memory);
  const set = (field: number, value: number): void => {
    Atomics.store(cells, field, BigInt(Math.round(value)));
  };
  return {
    turn: () => {
      Atomics.add(cells, FIELD.loopCounter, 1n);
    },
    expectTimer: (inMs) => {
      Atomics.store(cells, FIELD.dueAt, process.hrtime.bigint() + BigInt(Math.round(inMs * NS_PER_MS)));
    },
    setLoopLagMs: (lagMs) => set(FIELD.loopLagMs, lagMs),
    setCommitHung: (isHung) => set(FIELD.commitHung, isHung ? 1 : 0),
    setWritingMuch: (isWriting) => set(FIELD.writingMuch, isWriting ? 1 : 0),
    answeredMsAgo: () => msSince(cells, FIELD.answeredAt),
    busyMsAgo: () => msSince(cells, FIELD.busyAt),
  };
}

/** Stores the current time in `field`. */
export function noteNow(memory: SharedArrayBuffer, field: 'answeredAt' | 'busyAt'): void {
  Atomics.store(new BigInt64Array(memory), FIELD[field], process.hrtime.bigint());
}

/** How long ago the main loop's timer was due. */
export const timerLateMs = (memory: SharedArrayBuffer): number =>
  msSince(new BigInt64Array(memory), FIELD.dueAt);

export function readCounters(memory: SharedArrayBuffer): CounterValues {
  const cells = new BigInt64Array(memory);
  const get = (field: number): number => Number(Atomics.load(cells, field));
  return {
    loopCounter: get(FIELD.loopCounter),
    loopLagMs: get(FIELD.loopLagMs),
    commitHung: get(FIELD.commitHung) !== 0,
    writingMuch: get(FIELD.writingMuch) !== 0,
  };
}
