/** A search at a gateway is a task, which works in time slices, and waits for slaves in between. */
import { noteWork, orMemoryFailure } from '../../common/memory/drawing.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import { runTask, type Task, type Wait } from '../../common/task.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';

/** A task that may also yield nothing, wherever its slice may end. Only `until` reads what a `yield` returns. */
export type SearchTask<Result> = Generator<Wait<unknown> | undefined, Result, never>;

export interface Runner {
  readonly clock: Clock;
  /** Begins a slice, and returns a function that says whether it is over. */
  sliceTimer(): () => boolean;
  /** The error if the search must not go on. */
  stopper(): Failure | undefined;
  /** Called once, when the search's `finally` blocks have run. */
  end(reply: Reply): void;
}

export function runInSlices(search: SearchTask<Reply>, runner: Runner): void {
  runTask(sliced(search, runner), undefined, (reply) => runner.end(reply));
}

function* sliced(search: SearchTask<Reply>, runner: Runner): Task<Reply> {
  const nextTurn: Wait<unknown> = (resolve) => runner.clock.after(0, () => resolve(undefined));
  let awaited: unknown;
  while (true) {
    const step = runner.stopper() ?? sliceOf(search, awaited, runner.sliceTimer());
    if (step instanceof Failure) {
      search.return(undefined);
      return step;
    }
    if (step.done === true) return step.value;
    awaited = yield step.value ?? nextTurn;
  }
}

/** As at a slave, an internal error fails only the command. */
function sliceOf(
  search: SearchTask<Reply>,
  awaited: unknown,
  isLate: () => boolean,
): IteratorResult<Wait<unknown> | undefined, Reply> | Failure {
  try {
    return orMemoryFailure(() => {
      while (true) {
        noteWork();
        const step = search.next(awaited as never); // `until` knows the type of its result.
        if (step.done === true || step.value !== undefined || isLate()) return step;
      }
    });
  } catch (error) {
    if (error instanceof CommandError) return error.failure;
    return new Failure(
      `ERR internal error in a search at the gateway: ${messageOf(error).replace(/\s+/g, ' ')}`,
    );
  }
}
