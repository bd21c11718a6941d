/**
 * Runs Lua calls without using the JavaScript stack, for deep recursion, coroutines and stepwise runs. The call frames
 * are kept in a list, and a single loop runs their instructions (`flattener.ts`).
 *
 * A built-in function that calls a Lua function, such as `pcall`, still uses the stack, and starts another such loop.
 * Real Lua has a low limit for these nested calls, too.
 */
import { invariant } from '../../../common/invariant.ts';
import {
  afterTurn,
  BREAK,
  CALL,
  type Callee,
  type Closure,
  countClosure,
  type Frame,
  frameOf,
  type Instruction,
  NIL,
  takeCall,
} from './code.ts';
import { scriptMeterOf } from '../limits.ts';
import { atOnce, type Suspendable } from '../suspension.ts';
import { tableOf } from '../allocation.ts';
import {
  type Counter,
  fail,
  failInside,
  listOf,
  NONE,
  NOWHERE,
  type Result,
  type Resumable,
  Run,
  type Site,
  type Value,
} from '../values.ts';

/** The limit of Lua 5.1 (`LUAI_MAXCALLS`). */
const CALLS_MAX = 20_000;

/** The limit for the variables and arguments of all deep calls together: 200 per call, or about 32 MB. */
const VALUES_MAX = 4_000_000;

/** The memory of a suspended call, and of each value that it holds. */
const CALL_BYTES = 400;
const VALUE_BYTES = 16;

/** The JavaScript stack usage of the instruction loop, in the units of `Run.levels`. */
const LOOP_LEVELS = 4;

/** The implicit return after the last instruction of each function. */
const RETURN: Instruction = { run: () => NONE, steps: 0, target: undefined, slot: undefined };

/**
 * The run of a waiting call. Its last run has the values that it has overwritten (protocol, L9), so each coroutine that
 * a library keeps would otherwise keep the one that it has replaced.
 */
const NO_RUN = new Run({
  meter: scriptMeterOf({ steps: 0, bytes: 0, stringBytes: 0, isOver: () => true }),
  host: { call: () => undefined, mayCall: () => undefined, log: () => undefined, processorMs: () => 0 },
  strings: tableOf({}),
  site: NOWHERE,
  seed: 0,
});

interface Activation {
  readonly closure: Closure;
  readonly instructions: readonly Instruction[];
  readonly frame: Frame;
  readonly caller: Site;
  /** The JavaScript stack usage of this call while it runs, in the units of `Run.levels`. */
  readonly levels: number;
  /** The next instruction. */
  at: number;
  /** While this call waits for a callee: the slot for the result, and the number of values in its frame. */
  slot: number;
  weight: number;
}

/** The state of a run that the loop must put back when it is left. */
type Entry = Pick<Run, 'levels' | 'caller' | 'deepCalls' | 'deepValues'>;

/** The loop has stopped in the middle of an instruction, whose `rest` may be suspended. */
class Unfinished {
  readonly activation: Activation;
  readonly instruction: Instruction;
  readonly rest: Suspendable<Result>;

  constructor(activation: Activation, instruction: Instruction, rest: Suspendable<Result>) {
    this.activation = activation;
    this.instruction = instruction;
    this.rest = rest;
  }
}

export const refuseYield = (run: Run): never =>
  failInside(run, 'attempt to yield across metamethod/C-call boundary');

const REFUSAL: Instruction = { ...RETURN, run: ({ run }) => refuseYield(run) };

/**
 * A dummy closure for `coroutine.yield`, so that its calls are handed to the instruction loop. A coroutine's loop then
 * yields. Anywhere else the body runs, and raises an error.
 */
export const YIELD: Closure = {
  body: {
    run: REFUSAL.run,
    levels: 1,
    steps: 1,
    frameBytes: 0,
    loopSteps: [],
    varargsAt: undefined,
    sharedSlots: [],
    index: 0,
    source: {
      text: '',
      functions: new Map(),
      bodies: [],
      flatBodyOf: () => ({ instructions: [REFUSAL], levels: 1 }),
    },
  },
  outer: [],
};

/** The closure of a Lua function, or undefined for any other value. */
export function closureOf(value: Value): Closure | undefined {
  const called: Callee | undefined = typeof value === 'function' ? value : undefined;
  return called?.closure === YIELD ? undefined : called?.closure;
}

export const callDeeply = (run: Run, closure: Closure, args: Value[]): Result =>
  new DeepCalls(closure, false).resume(run, args);

/** Runs one Lua call, including all calls nested in it, on an explicit stack. */
export class DeepCalls implements Resumable {
  hasYielded = false;
  readonly #closure: Closure;
  readonly #isCoroutine: boolean;
  #waiting: Activation[] = [];
  /** The value of `Run.levels` when the loop was entered. */
  #levels = 0;
  /** The total number of values in the frames of `#waiting`. */
  #weight = 0;
  /** The memory that has already been charged to the meter for frames that were suspended by a `yield`. */
  #chargedBytes = 0;

  constructor(closure: Closure, isCoroutine: boolean) {
    this.#closure = closure;
    this.#isCoroutine = isCoroutine;
  }

  /** Starts the call with `args`, or resumes it with `args` as the return values of its `yield`. */
  resume(run: Run, args: Value[]): Result {
    if (run.isStepwise) return atOnce(this.stepwise(run, args));
    const entry = entryOf(run);
    try {
      const result = this.#start(run, args);
      invariant(!(result instanceof Unfinished), 'only a stepwise run leaves an instruction unfinished');
      return returned(run, entry, result);
    } finally {
      this.#leave(run, entry);
    }
  }

  *stepwise(run: Run, args: Value[]): Suspendable<Result> {
    const entry = entryOf(run);
    try {
      let result = this.#start(run, args);
      while (result instanceof Unfinished) result = this.#finish(run, result, yield* result.rest);
      return returned(run, entry, result);
    } finally {
      this.#leave(run, entry);
    }
  }

  save(run: Run): () => void {
    run.meter.take(CALL_BYTES * (1 + this.#waiting.length) + VALUE_BYTES * this.#weight);
    const { hasYielded } = this;
    const weight = this.#weight;
    const restores = this.#waiting.map(restoreOf);
    return () => {
      this.hasYielded = hasYielded;
      this.#weight = weight;
      this.#waiting = restores.map((restore) => restore());
    };
  }

  countIn(counter: Counter): void {
    counter.bytes += CALL_BYTES * (1 + this.#waiting.length) + VALUE_BYTES * this.#weight;
    countClosure(counter, this.#closure);
    for (const { closure, frame } of this.#waiting) {
      const { locals, boxes, varargs, saved } = frame;
      countClosure(counter, closure);
      // `boxes` has holes, which `flatMap` skips.
      const captured = boxes.flatMap(({ value }) => [value]);
      for (const value of [...locals, ...captured, ...varargs, ...saved.flatMap(listOf)])
        counter.count(value);
    }
  }

  #start(run: Run, args: Value[]): Result | Unfinished {
    const hasBegun = this.hasYielded;
    this.hasYielded = false;
    this.#levels = run.levels;
    const site = this.#isCoroutine ? NOWHERE : run.site;
    const current = hasBegun ? this.#wake(run, args) : this.#begin(run, this.#closure, args, site);
    return current === undefined ? args : this.#loop(run, current, advance(current));
  }

  /** Ends the unfinished instruction. One with a `target` heads a loop, and `result` says whether that goes on. */
  #finish(run: Run, { activation, instruction }: Unfinished, result: Result): Result | Unfinished {
    const { target, slot } = instruction;
    const end = target === undefined ? (result ?? NIL) : afterTurn(result);
    return this.#loop(run, activation, { run: () => end, steps: 0, target, slot });
  }

  #loop(run: Run, begun: Activation, first: Instruction): Result | Unfinished {
    let current = begun;
    for (let instruction = first; ; instruction = advance(current)) {
      const { run: step, steps, slot, target } = instruction;
      run.meter.spend(steps);
      const end = step(current.frame);
      if (end === undefined) continue;
      if (end === BREAK) current.at = target?.at ?? Infinity;
      else if (end === CALL) {
        const { pending } = run;
        run.pending = undefined;
        if (pending !== undefined) return new Unfinished(current, instruction, pending);
        const called = this.#onCall(run, current, slot);
        if (called === undefined) return this.#yield(run, run.given);
        current = called;
      } else if (slot !== undefined) current.frame.saved[slot] = end;
      else {
        const waiting = this.#returnTo(run, end);
        if (waiting === undefined) return end;
        current = waiting;
      }
    }
  }

  /**
   * Starts a requested call, or returns undefined if it is a yield. Without a `slot` for the result it is a tail call,
   * which replaces its caller.
   */
  #onCall(run: Run, current: Activation, slot: number | undefined): Activation | undefined {
    if (slot !== undefined) this.#suspend(run, current, slot);
    const [closure, args] = takeCall(run);
    if (closure === YIELD && this.#isCoroutine) return undefined;
    return this.#begin(run, closure, args, slot === undefined ? NOWHERE : run.site);
  }

  #begin(run: Run, closure: Closure, args: Value[], caller: Site): Activation {
    const { body } = closure;
    run.levels = this.#levels;
    const { instructions, levels } = body.source.flatBodyOf(run, body.index);
    run.descend(LOOP_LEVELS + levels);
    run.caller = caller;
    const frame = frameOf(run, closure, args, []);
    return { closure, instructions, frame, caller, levels: LOOP_LEVELS + levels, at: 0, slot: 0, weight: 0 };
  }

  #suspend(run: Run, activation: Activation, slot: number): void {
    activation.slot = slot;
    activation.weight = weightOf(activation.frame);
    run.meter.read(activation.weight);
    run.deepCalls += 1;
    run.deepValues += activation.weight;
    if (run.deepCalls > CALLS_MAX || run.deepValues > VALUES_MAX) fail(run, 'stack overflow');
    this.#weight += activation.weight;
    activation.frame.run = NO_RUN;
    this.#waiting.push(activation);
  }

  /** Pops the waiting caller, passes it the result, and returns it. Returns undefined if no caller is waiting. */
  #returnTo(run: Run, result: Result): Activation | undefined {
    const activation = this.#waiting.pop();
    if (activation === undefined) return undefined;
    this.#weight -= activation.weight;
    run.deepCalls -= 1;
    run.deepValues -= activation.weight;
    // A coroutine may be resumed at a different stack depth, and by a later script execution.
    run.levels = this.#levels;
    run.descend(activation.levels);
    run.caller = activation.caller;
    activation.frame.run = run;
    activation.frame.saved[activation.slot] = result;
    return activation;
  }

  /**
   * Suspends the coroutine. Until it is resumed, its calls are charged as memory instead of counting towards the run's
   * call limits.
   */
  #yield(run: Run, values: Result): Result {
    const bytes = CALL_BYTES * this.#waiting.length + VALUE_BYTES * this.#weight;
    if (bytes > this.#chargedBytes) run.meter.take(bytes - this.#chargedBytes);
    this.#chargedBytes = Math.max(bytes, this.#chargedBytes);
    this.hasYielded = true;
    return values;
  }

  /**
   * Returns the call that waits at the `yield`, or undefined if the `yield` was a tail call of the coroutine's main
   * function.
   */
  #wake(run: Run, results: Result): Activation | undefined {
    run.deepCalls += this.#waiting.length;
    run.deepValues += this.#weight;
    return this.#returnTo(run, results);
  }

  #leave(run: Run, { deepCalls, deepValues }: Entry): void {
    run.deepCalls = deepCalls;
    run.deepValues = deepValues;
    // Otherwise a script that keeps a failed coroutine would hold on to frames that were never charged to its meter.
    if (!this.hasYielded) this.#waiting.length = 0;
  }
}

const entryOf = ({ levels, caller, deepCalls, deepValues }: Run): Entry => ({
  levels,
  caller,
  deepCalls,
  deepValues,
});

function returned(run: Run, { levels, caller }: Entry, result: Result): Result {
  run.levels = levels;
  run.caller = caller;
  return result;
}

/** Returns the next instruction of a call, and moves past it. */
function advance(activation: Activation): Instruction {
  activation.at += 1;
  return activation.instructions[activation.at - 1] ?? RETURN;
}

/** Returns a function that puts a waiting call back. Its frame stays the same object, since its loops refer to it. */
function restoreOf(activation: Activation): () => Activation {
  const copy = { ...activation };
  const { locals, boxes, saved } = copy.frame;
  const slots = { locals: locals.slice(), boxes: boxes.slice(), saved: saved.slice() };
  return () => {
    Object.assign(copy.frame, slots, { run: NO_RUN });
    return copy;
  };
}

function weightOf({ locals, boxes, varargs, saved }: Frame): number {
  let weight = locals.length + boxes.length + varargs.length;
  for (const result of saved) weight += Array.isArray(result) ? Math.max(1, result.length) : 1;
  return weight;
}
