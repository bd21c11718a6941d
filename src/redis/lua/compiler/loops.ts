/** The compiled code for loops. Each iteration is charged to the script's meter, even if it calls nothing. */
import { assign, newBox } from '../box.ts';
import { BREAK, type Code, type Frame, type ListCode, type Step, withStepwise } from './code.ts';
import { callStepwise, maySuspend } from './stepwise-calls.ts';
import { callableOf, isTrue, numberOf } from '../operators.ts';
import { newHolder } from '../allocation.ts';
import {
  fail,
  first,
  listOf,
  type LuaFunction,
  type Result,
  type Run,
  type Site,
  type Value,
} from '../values.ts';

/** Gives a declared variable its value. */
export type Put = (frame: Frame, value: Value) => void;

export interface Iteration {
  readonly run: Step;
  readonly steps: number;
}

export function whileCode(test: Code, { run, steps }: Iteration): Step {
  return (frame) => {
    while (isTrue(test(frame))) {
      frame.run.meter.spend(steps);
      const end = run(frame);
      if (end === BREAK) return undefined;
      if (end !== undefined) return end;
    }
    return undefined;
  };
}

export function repeatCode(test: Code, { run, steps }: Iteration): Step {
  return (frame) => {
    do {
      frame.run.meter.spend(steps);
      const end = run(frame);
      if (end === BREAK) return undefined;
      if (end !== undefined) return end;
    } while (!isTrue(test(frame)));
    return undefined;
  };
}

const bound = (run: Run, value: Value, what: string): number =>
  numberOf(value) ?? fail(run, `'for' ${what} must be a number`);

type Range = readonly [start: number, limit: number, step: number];

const rangeOf = (frame: Frame, [from, to, by]: readonly Code[], site: Site): Range =>
  rangeIn(frame.run, [from?.(frame), to?.(frame), by === undefined ? 1 : by(frame)], site);

export function rangeIn(run: Run, values: readonly Value[], site: Site): Range {
  run.site = site;
  return [
    bound(run, values[0], 'initial value'),
    bound(run, values[1], 'limit'),
    bound(run, values[2], 'step'),
  ];
}

/** `for i = from, to, by do` */
export function countCode(range: readonly Code[], put: Put, { run, steps }: Iteration, site: Site): Step {
  return (frame) => {
    const [start, limit, step] = rangeOf(frame, range, site);
    for (let at = start; step > 0 ? at <= limit : at >= limit; at += step) {
      frame.run.meter.spend(steps);
      put(frame, at);
      const end = run(frame);
      if (end === BREAK) return undefined;
      if (end !== undefined) return end;
    }
    return undefined;
  };
}

/** `for a, b in next, state, start do` */
export function eachCode(
  puts: readonly Put[],
  values: ListCode,
  { run, steps }: Iteration,
  site: Site,
): Step {
  return (frame) => {
    const [next, state, start] = values(frame);
    frame.run.site = site;
    const called = callableOf(frame.run, next);
    for (let control = start; ;) {
      frame.run.meter.spend(steps);
      frame.run.site = site;
      const given = called(frame.run, state, control);
      control = first(given);
      const all = listOf(given);
      if (control === undefined) return undefined;
      for (const [place, put] of puts.entries()) {
        put(frame, place === 0 ? control : all[place]);
      }
      const end = run(frame);
      if (end === BREAK) return undefined;
      if (end !== undefined) return end;
    }
  };
}

/**
 * Starts a loop in flattened code (`flattener.ts`). Returns a function that advances the loop variables, and returns
 * false when the loop is finished. The loop's position is in a box, since a library may keep a suspended coroutine.
 */
export type Iterations = (frame: Frame) => LuaFunction;

export const countTurns =
  (range: readonly Code[], put: Put, site: Site): Iterations =>
  (frame) => {
    const [start, limit, step] = rangeOf(frame, range, site);
    const next = newBox(frame.run, start);
    return (run) => {
      const at = next.value;
      if (!(step > 0 ? at <= limit : at >= limit)) return false;
      put(frame, at);
      assign(run, next, at + step);
      return true;
    };
  };

export const eachTurns =
  (puts: readonly Put[], values: ListCode, site: Site): Iterations =>
  (frame) => {
    const [next, state, start] = values(frame);
    frame.run.site = site;
    const called = callableOf(frame.run, next);
    const control = newBox(frame.run, start);
    const hasTurn = (run: Run, given: Result): boolean => {
      const all = listOf(given);
      assign(run, control, all[0]);
      for (const [place, put] of puts.entries()) put(frame, all[place]);
      return control.value !== undefined;
    };
    const turn = newHolder(
      frame.run,
      () => [next, state, control.value],
      (run) => {
        run.site = site;
        return hasTurn(run, called(run, state, control.value));
      },
    );
    if (!frame.run.isStepwise || !maySuspend(next)) return turn;
    return withStepwise(turn, function* (run) {
      run.site = site;
      return hasTurn(run, yield* callStepwise(run, next, [state, control.value]));
    });
  };
