/** The compiled code for function calls and function definitions. */
import { type Box, newBox } from '../box.ts';
import {
  type Body,
  BREAK,
  CALL,
  type Callee,
  type Closure,
  type Code,
  type Frame,
  frameOf,
  type ListCode,
  type ManyCode,
  NIL,
  type Step,
  takeCall,
} from './code.ts';
import { callDeeply } from './deep-calls.ts';
import { type Described, methodAt } from './sites.ts';
import { BOX_BYTES, chargedOf } from './sizes.ts';
import { applyStepwise, handOver } from './stepwise-calls.ts';
import { applied, callableOf, index, metaOf } from '../operators.ts';
import type { Capture } from '../syntax/tree.ts';
import { type LuaFunction, NONE, NOWHERE, type Result, type Run, type Value } from '../values.ts';
import { constantOf, type LuaString } from '../lua-string.ts';

export function begun(run: Run, callee: Value, { site, what }: Described): LuaFunction {
  run.meter.spend(1);
  if (typeof callee === 'function') return callee;
  run.site = site;
  return callableOf(run, callee, what);
}

/** A call with up to two arguments, the common case, which needs no argument array. Returns undefined for more. */
export function callCode(callee: Code, args: readonly Code[], calling: Described): ManyCode | undefined {
  const { site } = calling;
  const [a, b] = args;
  if (a === undefined) {
    return (frame) => {
      const called = begun(frame.run, callee(frame), calling);
      frame.run.site = site;
      return called(frame.run);
    };
  }
  if (b === undefined) {
    return (frame) => {
      const called = begun(frame.run, callee(frame), calling);
      const x = a(frame);
      frame.run.site = site;
      return called(frame.run, x);
    };
  }
  if (args.length > 2) return undefined;
  return (frame) => {
    const called = begun(frame.run, callee(frame), calling);
    const x = a(frame);
    const y = b(frame);
    frame.run.site = site;
    return called(frame.run, x, y);
  };
}

export function longCallCode(callee: Code, args: ListCode, calling: Described): ManyCode {
  const { site } = calling;
  return (frame) => {
    const called = begun(frame.run, callee(frame), calling);
    const given = args(frame);
    frame.run.site = site;
    return applied(frame.run, called, given);
  };
}

/** The code for `object:name(…)`. `what` describes the object in error messages. */
export function methodCode(
  object: Code,
  name: LuaString,
  args: ListCode,
  { site, what }: Described,
): ManyCode {
  const calling = methodAt(site);
  return (frame) => {
    const self = object(frame);
    frame.run.site = site;
    const called = begun(frame.run, index(frame.run, self, name, what), calling);
    const given = args(frame);
    frame.run.site = site;
    return applied(frame.run, called, [self, ...given]);
  };
}

/**
 * Makes a tail call. A built-in function is called directly. For a Lua function, returns `CALL`, so that the call is
 * made after the current function has left the stack.
 */
export function tailCall(
  run: Run,
  callee: Value,
  given: readonly Value[],
  calling: Described,
): ReturnType<Step> {
  const handler = metaOf(callee, '__call');
  if (typeof handler === 'function') return tailCall(run, handler, [callee, ...given], calling);
  const called: Callee = begun(run, callee, calling);
  run.site = calling.site;
  if (run.isStepwise && called.stepwise !== undefined)
    return handOver(run, applyStepwise(run, called, given));
  if (called.closure === undefined) return applied(run, called, given) ?? NIL;
  run.callee = called;
  run.given = given;
  return CALL;
}

export const tailCallCode =
  (callee: Code, args: ListCode, calling: Described): Step =>
  (frame) =>
    tailCall(frame.run, callee(frame), args(frame), calling);

/** Like `tailCallCode`, for `object:name(…)`. `found` gives the method if it has already been looked up. */
export function tailCallMethodCode(
  object: Code,
  found: Code | undefined,
  args: ListCode,
  of: Described,
): Step {
  const { site, what } = of;
  const name = constantOf(site.name);
  const calling = methodAt(site);
  return (frame) => {
    const self = object(frame);
    frame.run.site = site;
    const callee = found === undefined ? index(frame.run, self, name, what) : found(frame);
    return tailCall(frame.run, callee, [self, ...args(frame)], calling);
  };
}

/** The memory, in bytes, that is charged for each Lua closure. */
const FUNCTION_BYTES = 140;

/**
 * The JavaScript stack depth, about a hundred Lua calls, beyond which calls keep their frames on the heap instead
 * (`deep-calls.ts`). The rest of the stack is left for built-in functions.
 */
const DIRECT_LEVELS_MAX = 1_000;

/**
 * An empty array that frames share as their `saved` (intermediate results). Only functions that are compiled to a flat
 * list of instructions (`flattener.ts`) need their own.
 */
const NOTHING_SAVED: Result[] = [];

export function functionCode(body: Body, captures: readonly Capture[]): Code {
  return (frame) =>
    closureFor(
      frame.run,
      body,
      captures.map((capture) => boxOf(frame, capture)),
    );
}

/** Evaluates a function definition. `outer` are the variables that it captures. */
export function closureFor(run: Run, body: Body, outer: readonly Box[]): LuaFunction {
  run.meter.take(FUNCTION_BYTES);
  const charged = chargedOf(outer.length);
  if (charged > 0) run.sizeMeter.take(BOX_BYTES * charged);
  return functionOf({ body, outer });
}

function functionOf(closure: Closure): Callee {
  const called: Callee = (run: Run, ...args: Value[]) => {
    if (run.levels > DIRECT_LEVELS_MAX || run.isStepwise) return callDeeply(run, closure, args);
    const { caller } = run;
    run.caller = run.site;
    let end = endOf(run, closure, args);
    while (end === CALL) {
      run.caller = NOWHERE;
      end = endOf(run, ...takeCall(run));
    }
    run.caller = caller;
    return end === undefined || end === BREAK ? NONE : end;
  };
  called.closure = closure;
  return called;
}

function endOf(run: Run, closure: Closure, args: Value[]): ReturnType<Step> {
  const { body } = closure;
  run.descend(body.levels);
  run.meter.spend(body.steps);
  const end = body.run(frameOf(run, closure, args, NOTHING_SAVED));
  run.levels -= body.levels;
  return end;
}

/**
 * The box of a captured variable. It always exists, because a variable is declared before any function that uses it.
 */
const boxOf = (frame: Frame, { from, slot }: Capture): Box =>
  (from === 'local' ? frame.boxes[slot] : frame.outer[slot]) ?? newBox(frame.run, undefined);

/** The code for `return` with one expression, which may give several values. */
export const ending =
  (code: ManyCode): Step =>
  (frame) => {
    const result = code(frame);
    return result === undefined ? NIL : result;
  };
