/**
 * The `coroutine` library. A coroutine runs in an instruction loop that keeps its frames off the JavaScript stack
 * (`compiler/deep-calls.ts`), so it can be suspended at `yield`. Scripts without coroutines have no overhead from this.
 *
 * As in Lua 5.1, a coroutine cannot yield inside `pcall`, a metamethod or an iterator. Its work is charged to the
 * meter of the script execution (the run) that resumes it.
 */
import { wrong } from './arguments.ts';
import { type Guarded, guarded, guardedStepwise } from './basics.ts';
import { type Callee, withStepwise } from '../compiler/code.ts';
import { closureOf, DeepCalls, refuseYield, YIELD } from '../compiler/deep-calls.ts';
import { textOf } from '../operators.ts';
import { newHolder, tableOf } from '../allocation.ts';
import {
  Coroutine,
  errorAt,
  LuaError,
  type LuaFunction,
  type Result,
  type Run,
  type Value,
} from '../values.ts';
import type { Suspendable } from '../suspension.ts';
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

const refusalOf = ({ status }: Coroutine): Guarded => [
  false,
  literal(`cannot resume ${status} coroutine` as const),
];

/** Makes a suspended coroutine the running one. */
function enter(run: Run, coroutine: Coroutine): void {
  if (coroutine.runNumber !== run.number) save(run, coroutine);
  run.meter.spend(RESUME_STEPS);
  run.descend(RESUME_LEVELS);
  if (run.coroutine !== undefined) run.coroutine.status = 'normal';
  coroutine.status = 'running';
  run.coroutine = coroutine;
}

/** Also called when the run is aborted, since a function library may keep the coroutine for later runs. */
function leave(run: Run, coroutine: Coroutine, resumer: Coroutine | undefined): void {
  coroutine.status = coroutine.calls.hasYielded ? 'suspended' : 'dead';
  if (resumer !== undefined) resumer.status = 'running';
  run.coroutine = resumer;
  run.levels -= RESUME_LEVELS;
}

/** Resumes a coroutine. Returns `true` and the values that it yields or returns, or `false` and its error. */
function resumed(run: Run, coroutine: Coroutine, args: Value[]): Guarded {
  if (coroutine.status !== 'suspended') return refusalOf(coroutine);
  const { coroutine: resumer, site } = run;
  enter(run, coroutine);
  try {
    const outcome = guarded(run, () => coroutine.calls.resume(run, args));
    run.site = site;
    return outcome;
  } finally {
    leave(run, coroutine, resumer);
  }
}

function* resumedStepwise(run: Run, coroutine: Coroutine, args: Value[]): Suspendable<Guarded> {
  if (coroutine.status !== 'suspended') return refusalOf(coroutine);
  const { coroutine: resumer, site } = run;
  enter(run, coroutine);
  try {
    const outcome = yield* guardedStepwise(run, coroutine.calls.stepwise(run, args));
    run.site = site;
    return outcome;
  } finally {
    leave(run, coroutine, resumer);
  }
}

/** Returns the values of a wrapped coroutine, or raises its error. */
function unwrapped(run: Run, [isOk, ...values]: Guarded): Result {
  if (isOk) return values;
  const text = textOf(values[0]);
  if (text === undefined) throw new LuaError(values[0]);
  throw errorAt(run, run.site, text);
}

const wrap: LuaFunction = (creator, ...given) => {
  const coroutine = created(creator, given);
  const wrapped = newHolder(
    creator,
    () => [coroutine],
    (run, ...args) => unwrapped(run, resumed(run, coroutine, [...args])),
  );
  if (!creator.isStepwise) return wrapped;
  return withStepwise(wrapped, function* (run, args) {
    return unwrapped(run, yield* resumedStepwise(run, coroutine, [...args]));
  });
};

/**
 * `coroutine.yield`. This body runs only where yielding is not allowed; otherwise the coroutine's loop intercepts the
 * call.
 */
const yielding: Callee = (run) => refuseYield(run);
yielding.closure = YIELD;

export const coroutines = tableOf({
  create: (run, ...args) => created(run, args),
  resume: withStepwise(
    (run, ...args) => resumed(run, coroutineIn(run, args), args.slice(1)),
    (run, args) => resumedStepwise(run, coroutineIn(run, args), args.slice(1)),
  ),
  running: (run) => run.coroutine,
  status: (run, ...args) => literal(coroutineIn(run, args).status),
  wrap,
  yield: yielding,
});
