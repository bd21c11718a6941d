/**
 * What the syntax tree becomes: each node a function that computes it. Nothing of a script's text is ever run as JavaScript.
 *
 * This code never changes, so any number of runs may use it. All that changes is in the frame, one for each call.
 */
import { invariant } from '../../../common/invariant.ts';
import { type LuaFunction, NONE, type Result, type Run, type Value } from '../values.ts';

/** A variable that an inner function uses, too: both see its changes. */
export interface Box {
  value: Value;
}

export interface Frame {
  /** It changes if a library keeps a coroutine, and a later run resumes that. */
  run: Run;
  readonly locals: Value[];
  /** The local variables that are shared, at their slots. */
  readonly boxes: Box[];
  readonly outer: readonly Box[];
  readonly varargs: readonly Value[];
  /** What instructions have computed for later ones. */
  readonly saved: Result[];
}

/** One value. */
export type Code = (frame: Frame) => Value;

/** A call or `...`, which may give several values. */
export type ManyCode = (frame: Frame) => Result;

export type ListCode = (frame: Frame) => readonly Value[];

export const BREAK = Symbol('break');

/** What `return nil` gives, since `undefined` means that the function goes on. */
export const NIL: readonly Value[] = [undefined];

/** A function of the script is to be called, by whoever runs this code: `Run.callee` with `Run.given`. */
export const CALL = Symbol('call');

/** A statement: `undefined` to go on, `BREAK` to leave the loop, `CALL` for a tail call, or what the function returns. */
export type Step = (frame: Frame) => Result | typeof BREAK | typeof CALL;

/** A place among instructions. */
export interface Label {
  at: number;
}

export interface Instruction {
  readonly run: Step;
  readonly steps: number;
  /** Where `BREAK` goes. */
  readonly target: Label | undefined;
  /** Only of a call that is no tail call: where in `Frame.saved` its result goes. */
  readonly slot: number | undefined;
}

export interface FlatBody {
  readonly instructions: readonly Instruction[];
  /** How deep the deepest of them is. */
  readonly levels: number;
}

/** The text of a script, and what has been made of its functions, by their numbers. */
export interface Source {
  readonly text: string;
  /** Each is compiled once, although the instructions of every function around it have it, too. */
  readonly functions: Map<number, Code>;
  readonly flatBodyOf: (run: Run, index: number) => FlatBody;
}

/** What is known of a function before the script runs. */
export interface Body {
  readonly run: Step;
  /** How deep its tree is, and so how much of the stack it needs. */
  readonly levels: number;
  readonly steps: number;
  /** How many parameters stand before `...`; undefined without that. */
  readonly varargsAt: number | undefined;
  /** The parameters that inner functions use. */
  readonly sharedSlots: readonly number[];
  /** Its number among the functions of its text. */
  readonly index: number;
  readonly source: Source;
}

export interface Closure {
  readonly body: Body;
  readonly outer: readonly Box[];
}

/** Functions of the script have a closure, and ours have none. */
export type Callee = LuaFunction & { closure?: Closure };

/** So many arguments are passed in the time of a step. */
const ARGUMENTS_A_STEP = 16;

/** The arguments become the first local variables. */
export function frameOf(run: Run, { body, outer }: Closure, args: Value[], saved: Result[]): Frame {
  const { varargsAt, sharedSlots } = body;
  run.budget.spend(args.length / ARGUMENTS_A_STEP);
  const varargs = varargsAt === undefined ? NONE : args.slice(varargsAt);
  const frame: Frame = { run, locals: args, boxes: [], outer, varargs, saved };
  for (const slot of sharedSlots) frame.boxes[slot] = { value: args[slot] };
  return frame;
}

/** What `CALL` stands for. */
export function takeCall({ callee, given }: Run): readonly [Closure, Value[]] {
  const called: Callee | undefined = callee;
  invariant(called?.closure !== undefined, 'only functions of the script are handed over');
  return [called.closure, given.slice()];
}
