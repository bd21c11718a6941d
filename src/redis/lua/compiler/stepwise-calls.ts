/** The calls of a stepwise run (`../suspension.ts`) that are not made by the instruction loop itself. */
import { CALL, type Callee } from './code.ts';
import { closureOf, DeepCalls } from './deep-calls.ts';
import { beginApplication, beginInvocation, callableOf, metaOf } from '../operators.ts';
import type { Suspendable } from '../suspension.ts';
import type { Result, Run, Value } from '../values.ts';

/** Leaves the rest of an instruction to the instruction loop's generator. The instruction must return the result. */
export function handOver(run: Run, rest: NonNullable<Run['pending']>): typeof CALL {
  run.pending = rest;
  return CALL;
}

/** Whether a call of this value may be suspended. */
export function maySuspend(callee: Value): boolean {
  if (typeof callee !== 'function') return true;
  const { closure, stepwise }: Callee = callee;
  return closure !== undefined || stepwise !== undefined;
}

export function* callStepwise(run: Run, callee: Value, args: readonly Value[]): Suspendable<Result> {
  const handler = metaOf(callee, '__call');
  if (typeof handler === 'function') return yield* applyStepwise(run, handler, [callee, ...args]);
  const closure = closureOf(callee);
  if (closure !== undefined) return yield* new DeepCalls(closure, false).stepwise(run, [...args]);
  const called: Callee = callableOf(run, callee);
  return called.stepwise === undefined ? called(run, ...args) : yield* called.stepwise(run, args);
}

/** The stepwise form of `applied`. */
export function* applyStepwise(run: Run, callee: Value, args: readonly Value[]): Suspendable<Result> {
  const levels = beginApplication(run, args.length);
  const result = yield* callStepwise(run, callee, args);
  run.levels -= levels;
  return result;
}

/** The stepwise form of `invoke`. */
export function* invokeStepwise(run: Run, callee: Value, args: readonly Value[]): Suspendable<Result> {
  const { site } = run;
  const levels = beginInvocation(run, args.length);
  const result = yield* callStepwise(run, callee, args);
  run.site = site;
  run.levels -= levels;
  return result;
}
