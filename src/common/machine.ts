/**
 * The state machine interface that every protocol in Piazza implements, so that one runner and one simulator can drive
 * them all.
 *
 * Effects are an ordered list: each is performed only after all earlier effects have been started. An effect that needs
 * a write to be durable is never in the same list as that write. Instead, the write's completion arrives as a later
 * input, and the step for that input returns the effect.
 */
import type { Instant } from './time.ts';

export interface Machine<State, Input, Effect> {
  /**
   * Handles one input, and returns what is to be done, in order. It changes only `state`, and reads no clock, random
   * number, file or socket.
   */
  step(state: State, input: Input): readonly Effect[];

  /** When the state machine needs its next tick, unless another input arrives first. */
  wakeAt(state: State): Instant | undefined;
}
