/** The tables of docs/limits.md. Each limit is computed twice, for a large machine and a small one. */
import { limitMemoryTo } from '../../../src/common/memory/limits.ts';
import { type Measurement, MemoryRoot } from '../../../src/common/memory/root.ts';

export interface Machine {
  readonly bytes: number;
  readonly heapBytes: number;
  /** What all work together may fill. */
  readonly usable: Measurement;
}

/** A row: what is limited, the limit, and what happens beyond it. */
export type Limit = readonly [what: string, limit: string, beyond: string];

/** A table's rows. The function runs while the source's limits are scaled to `machine`. */
export type Limits = (machine: Machine) => readonly Limit[];

const [KIB, MIB, GIB] = [2 ** 10, 2 ** 20, 2 ** 30];

const IDLE_GAUGE = {
  read: () => ({ heapBytes: 0, bytes: 0, residentBytes: 0 }),
  collectGarbage: () => undefined,
  now: () => 0,
};

/**
 * Node.js gives its old generation half of a machine or container of these sizes. The young generation comes on top,
 * but changes no limit, since `limitMemoryTo` takes the lower of the memory and twice the heap.
 */
function machineOf(bytes: number): Machine {
  const heapBytes = bytes / 2;
  return { bytes, heapBytes, usable: new MemoryRoot({ bytes, heapBytes }, IDLE_GAUGE).refusalMark };
}

/** The large machine has all limits in full. The small one is a container of the Helm chart. */
export const [LARGE, SMALL] = [machineOf(4 * GIB), machineOf(GIB)];

export function limitsOn(machine: Machine, limits: Limits): readonly Limit[] {
  limitMemoryTo(machine.bytes, machine.heapBytes);
  try {
    return limits(machine);
  } finally {
    limitMemoryTo(Infinity);
  }
}

/** The page says once that `LIMIT` is the usual outcome, so the last column has only the others, if there are any. */
export function limitRows(limits: Limits): readonly (readonly string[])[] {
  const small = limitsOn(SMALL, limits).map(([, limit]) => limit);
  const large = limitsOn(LARGE, limits);
  const columns = large.every(([, , beyond]) => beyond === LIMIT) ? 2 : 3;
  return [
    ['limit', `at most (with ${size(SMALL.bytes)})`, 'beyond it'],
    ...large.map(([what, limit, beyond], row) => [
      what,
      withLower(limit, small[row] ?? limit),
      beyond === LIMIT ? '' : beyond,
    ]),
  ].map((cells) => cells.slice(0, columns));
}

/** A limit may have several figures. Each is followed by the small machine's, if that differs. */
function withLower(limit: string, lower: string): string {
  const lowerFigures = lower.split(', ');
  return limit
    .split(', ')
    .map((figure, at) => (figure === lowerFigures[at] ? figure : `${figure} (**${lowerFigures[at]}**)`))
    .join(', ');
}

export const count = (number: number): string => number.toLocaleString('en-US');

/** Prints bytes in the largest unit that divides them. A share of the memory is rounded down to whole MiB. */
export function size(bytes: number): string {
  if (bytes % GIB === 0) return `${bytes / GIB} GiB`;
  if (bytes >= MIB) return `${count(Math.floor(bytes / MIB))} MiB`;
  return bytes % KIB === 0 ? `${bytes / KIB} KiB` : `${count(bytes)} bytes`;
}

export const mebibytes = (mib: number): string => size(mib * MIB);

export const seconds = (ms: number): string => `${count(ms / 1_000)} s`;

export const LIMIT = '`LIMIT`';
export const ERROR = 'an error';
