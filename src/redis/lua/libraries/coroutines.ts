/**
 * The `coroutine` library. A coroutine runs in an instruction loop that keeps its frames off the JavaScript stack
 * (`compiler/deep-calls.ts`), so it can be suspended at `yield`. Scripts without coroutines have no overhead from this.
 *
 * As in Lua 5.1, a coroutine cannot yield inside `pcall`, a metamethod or an iterator. Its work is charged to the
 * meter of the script execution (the run) that resumes it.
 */
import { wrong } from './arguments.ts';
import { guarded } from './basics.ts';
import type { Callee } from '../compiler/code.ts';
import { closureOf, DeepCalls, refuseYield, YIELD } from '../compiler/deep-calls.ts';
import { textOf } from '../operators.ts';
import { newHolder, tableOf } from '../allocation.ts';
import { Coroutine, errorAt, listOf, LuaError, type LuaFunction, type Run, type Value } from '../values.ts';
import { literal } from '../lua-string.ts';

/** The memory of a coroutine that has not run yet. */
const COROUTINE_BYTES = 400;

/** The JavaScript stack usage of a resume, in the units of `Run.levels`. */
const RESUME_LEVELS = 12;
const RESUME_STEPS = 4;

function created(run: Run, args: readonly Value[]): Coroutine {
  const closure = closureOf(args[0]) ?? wrong(run, 1, 'Lua function expected');
  run.meter.take(COROUTINE_BYTES);
  return new Coroutine(new DeepCalls(closure, true), run.number);
}

/** Lets a run that resumes a coroutine of an earlier run be undone (protocol, L9). */
function save(run: Run, coroutine: Coroutine): void {
  const restoreCalls = coroutine.calls.save(run);
  run.noteChange(() => {
    restoreCalls();
    coroutine.status = 'suspended';
  });
  coroutine.runNumber = run.number;
}

const coroutineIn = (run: Run, [value]: readonly Value[]): Coroutine =>
  value instanceof Coroutine ? value : wrong(run, 1, 'coroutine expected');

/** Resumes a coroutine. Returns `true` and the values that it yields or returns, or `false` and its error. */
function resumed(run: Run, coroutine: Coroutine, args: Value[]): readonly Value[] {
  const { status } = coroutine;
  if (status !== 'suspended') return [false, literal(`cannot resume ${status} coroutine` as const)];
  if (coroutine.runNumber !== run.number) save(run, coroutine);
  const { coroutine: resumer, site } = run;
  run.meter.spend(RESUME_STEPS);
  run.descend(RESUME_LEVELS);
  if (resumer !== undefined) resumer.status = 'normal';
  coroutine.status = 'running';
  run.coroutine = coroutine;
  try {
    const outcome = guarded(
      run,
      () => coroutine.calls.resume(run, args),
      (error) => [error],
    );
    run.site = site;
    coroutine.status = coroutine.calls.hasYielded ? 'suspended' : 'dead';
    return listOf(outcome);
  } catch (error) {
    // This run is being aborted, but a function library may keep the coroutine for later runs.
    coroutine.status = 'dead';
    throw error;
  } finally {
    if (resumer !== undefined) resumer.status = 'running';
    run.coroutine = resumer;
    run.levels -= RESUME_LEVELS;
  }
}

const wrap: LuaFunction = (creator, ...given) => {
  const coroutine = created(creator, given);
  return newHolder(
    creator,
    () => [coroutine],
    (run, ...args) => {
      const [isOk, ...values] = resumed(run, coroutine, [...args]);
      if (isOk === true) return values;
      const text = textOf(values[0]);
      if (text === undefined) throw new LuaError(values[0]);
      throw errorAt(run, run.site, text);
    },
  );
};

/**
 * `coroutine.yield`. This body runs only where yielding is not allowed; otherwise the coroutine's loop intercepts the
 * call.
 */
const yielding: Callee = (run) => refuseYield(run);
yielding.closure = YIELD;

export const coroutines = tableOf({
  create: (run, ...args) => created(run, args),
  resume: (run, ...args) => resumed(run, coroutineIn(run, args), args.slice(1)),
  running: (run) => run.coroutine,
  status: (run, ...args) => literal(coroutineIn(run, args).status),
  wrap,
  yield: yielding,
});
