/**
 * Runs a script on borrowed data. When a command lacks a key or a page, the script is suspended until its caller has
 * fetched that, and the server does other work meanwhile.
 *
 *     a slice ─► `Missing` ─► suspended: the script's clocks stand still ─► the next slice repeats that command
 *
 * Each slice is evaluated like a command of its own: it counts towards the cooldown (protocol, B2), is aborted if
 * memory runs out (V1), and may be interrupted as a long script (L11).
 */
import { draw, MEASURED_BYTES, orMemoryFailure } from '../../../common/memory/drawing.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { Failure } from '../../../common/reply.ts';
import { Missing } from '../../keyspace/missing.ts';
import type { Suspendable } from '../../lua/suspension.ts';
import type { Task } from '../../lua/task.ts';
import type { CallRunner } from './calls.ts';
import type { Cooldown } from './cooldown.ts';
import { Interruption, type LongScripts } from './long-scripts.ts';
import { type Outcome, refused } from './outcomes.ts';
import type { Stopwatch } from './time-limit.ts';

interface Slicing {
  /** The script's command, which identifies it when it is run again after an interruption. */
  readonly args: readonly Buffer[];
  readonly stopwatch: Stopwatch;
  readonly cooldown: Cooldown;
  readonly long: LongScripts;
}

/** Runs `work` up to its next suspension, each time that the returned generator is resumed. */
export function* inSlices(work: Suspendable<Outcome>, slicing: Slicing): Generator<void, Outcome, void> {
  try {
    for (let begun = 0; ; begun = 1) {
      const outcome = sliceOf(work, slicing, begun);
      if (outcome !== undefined) return outcome;
      const start = slicing.stopwatch.stop();
      yield;
      start();
    }
  } finally {
    work.return(ABORTED);
  }
}

/** The outcome of work whose caller has stopped waiting for it. */
const ABORTED: Outcome = { reply: undefined, isKept: false };

/** Returns undefined if the script is suspended. `begun` is 0 for its first slice, and 1 for the others. */
function sliceOf(
  work: Suspendable<Outcome>,
  { args, cooldown, long }: Slicing,
  begun: number,
): Outcome | undefined {
  const began = cooldown.begin();
  long.enter(args, begun);
  try {
    const step = orMemoryFailure(() => work.next());
    if (step instanceof Failure) return refused(step);
    return step.done === true ? step.value : undefined;
  } catch (error) {
    if (error instanceof Interruption) long.pause(error, true);
    throw error;
  } finally {
    long.leave();
    cooldown.end(began);
  }
}

/** Returns the function that runs a script's commands, and repeats each until its data is there. */
export function stepwiseCallOf(calls: CallRunner, meter: Meter): Task['callStepwise'] {
  let measuredBytes = 0;
  const onResumed = (): void => {
    meter.lookAtClock();
    // A small slice is never measured by itself, but many of them add up.
    if (meter.bytes < measuredBytes + MEASURED_BYTES) return;
    measuredBytes = meter.bytes;
    draw(0, MEASURED_BYTES);
  };
  return function* (args, protocol) {
    const call = calls.admit(args);
    for (;;) {
      try {
        const reply = calls.answer(call, protocol);
        meter.lookAtClock();
        return reply;
      } catch (error) {
        if (!(error instanceof Missing)) throw error;
        yield error;
      }
      onResumed();
    }
  };
}
