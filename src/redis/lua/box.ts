/** Variables that can outlive a run in a function library, and are put back if a later run is undone (protocol, L9). */
import type { Run, Value } from './values.ts';

/**
 * Holds a variable that an inner function captures (an upvalue), so that both functions see its changes, or the
 * position of an iterator.
 */
export interface Box<T = Value> {
  value: T;
  /** The last run that has created or saved the box. */
  runNumber: number;
}

/** The memory for undoing the changes of one box. */
const SAVED_BYTES = 128;

export const newBox = <T>(run: Run, value: T): Box<T> => ({ value, runNumber: run.number });

export function assign<T>(run: Run, box: Box<T>, value: T): void {
  if (box.runNumber !== run.number) save(run, box);
  box.value = value;
}

function save<T>(run: Run, box: Box<T>): void {
  const { value } = box;
  run.meter.take(SAVED_BYTES);
  run.noteChange(() => void (box.value = value));
  box.runNumber = run.number;
}
