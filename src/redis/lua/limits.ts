/**
 * The time and memory that a script may use. The caller creates the meter, and may share it among several scripts.
 *
 * A step is a call, a loop iteration, or copying some tens of bytes: a fraction of a microsecond. So the clock is
 * checked often, whatever the script does. Memory is counted when it is allocated. The count ignores garbage
 * collection, so a caller that can measure the heap may grant more. The clock is also the caller's.
 */
import { draw } from '../../common/memory/drawing.ts';
import { type Excess, Meter, type MeterLimits } from '../../common/memory/meter.ts';

/** Thrown when a script has reached a limit. The script itself cannot catch this. */
export class Exhausted extends Error {
  override readonly name = 'Exhausted';
  readonly what: 'time' | 'memory';
  /** `limit` names the limit that was exceeded. */
  constructor(what: 'time' | 'memory', limit?: string) {
    super(`the script takes too much ${what}${limit === undefined ? '' : ` (${limit})`}`);
    this.what = what;
  }
}

export type Limits = Required<Pick<MeterLimits, 'steps' | 'bytes' | 'stringBytes' | 'isOver'>> &
  Pick<MeterLimits, 'moreBytes' | 'stepsBetweenLooks'>;

/** Copying this many bytes takes as long as a step. */
const BYTES_A_STEP = 64;

const errorOf = (excess: Excess): Error => new Exhausted(excess === 'memory' ? 'memory' : 'time');

export const scriptMeterOf = (limits: Limits): Meter =>
  new Meter({ bytesAStep: BYTES_A_STEP, errorOf, ...limits });

/** Between two measurements of memory, reading shorter strings allocates some megabytes at most. */
const LONG_STRING_BYTES = 1_024;

/**
 * Call this before a string's bytes are read, unless they are charged to the meter. V8 concatenates lazily, so the
 * first read allocates them, perhaps in a later call of a library. Nothing tells whether a read is the first.
 * @throws OutOfMemory
 */
export function beforeReading({ length }: string): void {
  if (length >= LONG_STRING_BYTES) draw(0, length);
}

/**
 * Has V8 allocate a string's bytes now, for code that reads it later and cannot be aborted, such as a table's layout.
 * @throws OutOfMemory
 */
export function readNow(text: string): void {
  beforeReading(text);
  /^[^]/.test(text);
}
