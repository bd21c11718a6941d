/**
 * The time and memory that a script may use. The caller creates the meter, and may share it among several scripts.
 *
 * A step is a call, a loop iteration, or copying some tens of bytes: a fraction of a microsecond. So the clock is
 * checked often, whatever the script does. Memory is counted when it is allocated. The count ignores garbage
 * collection, so a caller that can measure the heap may grant more. The clock is also the caller's.
 */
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
