/**
 * A stepwise run is suspended at a command whose data is missing, and continues once the host has fetched it.
 *
 *     host ◄─ script ◄─ instruction loop ◄─ pcall ◄─ instruction loop ◄─ redis.call: yields the host's error
 *
 * Such a run executes all Lua functions as instructions (`compiler/deep-calls.ts`). The instruction loop, and each
 * built-in function that can be suspended, has a second form that is a generator. Other runs create no generators. All
 * state of a suspended run is in its `Run` and its generators, so other scripts can run meanwhile.
 */

/** Work that yields the error which keeps it from going on, and tries again when it is resumed. */
export type Suspendable<Result> = Generator<Error, Result, void>;

/** Runs the work where it cannot be suspended, as in a metamethod. An error that it yields is thrown instead. */
export function atOnce<Result>(work: Suspendable<Result>): Result {
  let step = work.next();
  while (step.done !== true) step = work.throw(step.value);
  return step.value;
}
