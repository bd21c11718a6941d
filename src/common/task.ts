/**
 * Tasks: work that waits for a disk, a thread, a timer or another server. A task is a generator, and `yield*` stands
 * where `await` would.
 *
 * A promise continues in the microtask queue, which only the runtime controls. A task continues synchronously inside
 * the callback that it waited for, so the simulation can run it one event at a time. Unlike an async function, a task
 * does nothing until it is run or delegated to.
 */

/** Begins an operation, and calls `resolve` or `reject` when it has ended. Only the first call counts. */
export type Wait<Result> = (resolve: (result: Result) => void, reject: (error: unknown) => void) => void;

export type Task<Result = void> = Generator<Wait<unknown>, Result, unknown>;

export function* until<Result = void>(wait: Wait<Result>): Task<Result> {
  return (yield wait) as Result; // `runTask` sends back what `resolve` was given.
}

function rethrow(error: unknown): never {
  throw error;
}

/**
 * Starts the task, and returns at its first wait. Without `onError`, an error propagates out of whichever callback
 * resumed the task.
 */
export function runTask<Result>(
  task: Task<Result>,
  onError: (error: unknown) => void = rethrow,
  onResult: (result: Result) => void = () => undefined,
): void {
  const resume = (value: unknown, isError: boolean): void => {
    let step: IteratorResult<Wait<unknown>, Result>;
    try {
      step = isError ? task.throw(value) : task.next(value);
    } catch (error) {
      return onError(error);
    }
    if (step.done === true) onResult(step.value);
    else begin(step.value, resume);
  };
  resume(undefined, false);
}

function begin(wait: Wait<unknown>, resume: (value: unknown, isError: boolean) => void): void {
  let ends = 0;
  const end = (value: unknown, isError: boolean): void => {
    ends += 1;
    if (ends === 1) resume(value, isError);
  };
  try {
    wait(
      (result) => end(result, false),
      (error) => end(error, true),
    );
  } catch (error) {
    if (ends > 0) throw error;
    end(error, true);
  }
}
