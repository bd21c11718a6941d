/** A search at a gateway is a generator, which works in time slices, and waits for slaves in between. */
import { noteWork, orMemoryFailure } from '../../common/memory/drawing.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';

/** Begins something, and calls `resume` once when it has ended. */
type Wait = (resume: () => void) => void;

export type Procedure<Result> = Generator<Wait | undefined, Result, undefined>;

export function* awaited<Result>(begin: (then: (result: Result) => void) => void): Procedure<Result> {
  let value: Result | undefined;
  yield (resume) =>
    begin((result) => {
      value = result;
      resume();
    });
  return value as Result; // It is set before the procedure is resumed.
}

export interface Runner {
  readonly clock: Clock;
  /** Begins a slice, and returns a function that says whether it is over. */
  sliceTimer(): () => boolean;
  /** The error if the procedure must not go on. */
  stopper(): Failure | undefined;
  /** Called once, when the procedure's `finally` blocks have run. */
  end(reply: Reply): void;
}

export function runProcedure(procedure: Procedure<Reply>, runner: Runner): void {
  const goOn = (): void => runProcedure(procedure, runner);
  const step = runner.stopper() ?? sliceOf(procedure, runner.sliceTimer());
  if (step instanceof Failure) {
    procedure.return(undefined);
    runner.end(step);
  } else if (step.done === true) runner.end(step.value);
  else if (step.value === undefined) runner.clock.after(0, goOn);
  else step.value(goOn);
}

/** As at a slave, an internal error fails only the command. */
function sliceOf(
  procedure: Procedure<Reply>,
  isLate: () => boolean,
): IteratorResult<Wait | undefined, Reply> | Failure {
  try {
    return orMemoryFailure(() => {
      while (true) {
        noteWork();
        const step = procedure.next();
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
