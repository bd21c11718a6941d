/**
 * The compiled form of a script: each node of the syntax tree becomes a closure that evaluates it. In a script that runs
 * often, JavaScript replaces the closures of each function's body (`../translator`).
 *
 * Any number of runs may use the same code. All their state is in frames, one for each call.
 */
import { invariant } from '../../../common/invariant.ts';
import { type Box, newBox } from '../box.ts';
import { BOX_BYTES, FREE_FRAME_BYTES_MAX, SLOT_BYTES } from './sizes.ts';
import type { Holder } from '../allocation.ts';
import type { Suspendable } from '../suspension.ts';
import { type Counter, type LuaFunction, NONE, type Result, type Run, type Value } from '../values.ts';

export interface Frame {
  /** The current script execution. It changes if a function library keeps a coroutine, and a later call resumes it. */
  run: Run;
  readonly locals: Value[];
  /** The local variables that inner functions capture, indexed by slot. */
  readonly boxes: Box[];
  readonly outer: readonly Box[];
  readonly varargs: readonly Value[];
  /** Intermediate results that instructions (`flattener.ts`) have saved for later instructions. */
  readonly saved: Result[];
}

/** A compiled expression that gives one value. */
export type Code = (frame: Frame) => Value;

/** A call or `...`, which may give several values. */
export type ManyCode = (frame: Frame) => Result;

export type ListCode = (frame: Frame) => readonly Value[];

export const BREAK = Symbol('break');

/** The result of `return nil`. It cannot be `undefined`, which means "continue with the next statement". */
export const NIL: readonly Value[] = [undefined];

/**
 * Tells the caller of this code to call the Lua function `Run.callee` with the arguments `Run.given`, or to finish
 * `Run.pending`.
 */
export const CALL = Symbol('call');

/**
 * A compiled statement. Returns `undefined` to continue with the next statement, `BREAK` to leave the loop, `CALL` for
 * a tail call, or the function's return values.
 */
export type Step = (frame: Frame) => Result | typeof BREAK | typeof CALL;

/** What the instruction at the head of a `for` loop returns, given whether there is another turn. */
export const afterTurn = (hasTurn: Result): typeof BREAK | undefined =>
  hasTurn === true ? undefined : BREAK;

/** A jump target in a list of instructions. */
export interface Label {
  at: number;
}

export interface Instruction {
  readonly run: Step;
  readonly steps: number;
  /** The label to jump to if `run` returns `BREAK`. */
  readonly target: Label | undefined;
  /** The slot in `Frame.saved` for a call's result. Undefined for tail calls and all other instructions. */
  readonly slot: number | undefined;
}

export interface FlatBody {
  readonly instructions: readonly Instruction[];
  /** The depth of the deepest instruction's syntax tree. */
  readonly levels: number;
}

/** The text of a script, and its compiled functions by index. */
export interface Source {
  readonly text: string;
  /**
   * The compiled functions. Without this cache, a nested function would be compiled again each time that an enclosing
   * function is flattened into instructions.
   */
  readonly functions: Map<number, Code>;
  readonly bodies: Body[];
  readonly flatBodyOf: (run: Run, index: number) => FlatBody;
}

/** A compiled function, without its captured variables. */
export interface Body {
  /** Replaced when the script is translated. */
  run: Step;
  /** The depth of the function's syntax tree, which determines how much stack it needs. */
  readonly levels: number;
  readonly steps: number;
  /** The most memory that a call holds in variables and in unfinished lists, apart from its arguments. */
  readonly frameBytes: number;
  /** The cost of one turn of each loop, in the order of the loops' ends. */
  readonly loopSteps: readonly number[];
  /** The number of parameters before `...`, or undefined if the function has no `...`. */
  readonly varargsAt: number | undefined;
  /** The parameters that inner functions use. */
  readonly sharedSlots: readonly number[];
  /** The function's index among all functions in the script's text. */
  readonly index: number;
  readonly source: Source;
}

export interface Closure {
  readonly body: Body;
  readonly outer: readonly Box[];
}

/** The form of a built-in function that can be suspended (`../suspension.ts`). */
type StepwiseFunction = (run: Run, args: readonly Value[]) => Suspendable<Result>;

/** Lua functions have a `closure`; built-in functions do not. */
export type Callee = Holder & { closure?: Closure; stepwise?: StepwiseFunction };

/** Gives a built-in function the form that stepwise runs call. */
export function withStepwise(called: Callee, stepwise: StepwiseFunction): LuaFunction {
  called.stepwise = stepwise;
  return called;
}

/** The memory that is reckoned for the code of a script, whether that is closures or a translation. */
export const codeBytesOf = (text: string): number => 8_192 + 60 * text.length;

export function countClosure(counter: Counter, { body: { source }, outer }: Closure): void {
  if (counter.isNew(source)) counter.bytes += codeBytesOf(source.text);
  counter.bytes += BOX_BYTES * outer.length;
  for (const box of outer) if (counter.isNew(box)) counter.count(box.value);
}

/** Passing this many arguments costs one step of the script's meter. */
const ARGUMENTS_A_STEP = 16;

/** Creates the frame for a call. The arguments become the first local variables. */
export function frameOf(run: Run, { body, outer }: Closure, args: Value[], saved: Result[]): Frame {
  const { varargsAt, sharedSlots } = body;
  run.meter.spend(args.length / ARGUMENTS_A_STEP);
  const bytes = body.frameBytes + SLOT_BYTES * args.length;
  if (bytes > FREE_FRAME_BYTES_MAX) run.sizeMeter.take(bytes);
  const varargs = varargsAt === undefined ? NONE : args.slice(varargsAt);
  const frame: Frame = { run, locals: args, boxes: [], outer, varargs, saved };
  for (const slot of sharedSlots) frame.boxes[slot] = newBox(run, args[slot]);
  return frame;
}

/** The function and the arguments of the call that `CALL` has requested. */
export function takeCall({ callee, given }: Run): readonly [Closure, Value[]] {
  const called: Callee | undefined = callee;
  invariant(called?.closure !== undefined, 'only functions of the script are handed over');
  return [called.closure, given.slice()];
}
