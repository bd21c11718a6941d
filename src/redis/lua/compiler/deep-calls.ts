/**
 * Calls that are nested too deeply for the stack of the process. Their frames are kept in a list, and one loop runs the
 * instructions of all of them (`flattener.ts`).
 *
 * A function of ours that calls one of the script, such as `pcall`, still takes some of the stack, and begins another such
 * loop. Lua has a low limit for these, too.
 */
import { BREAK, CALL, type Closure, type Frame, frameOf, type Instruction, takeCall } from './code.ts';
import { fail, NONE, NOWHERE, type Result, type Run, type Site, type Value } from '../values.ts';

/** The limit of Lua 5.1 (`LUAI_MAXCALLS`). */
const CALLS_MAX = 20_000;

/** The variables and arguments of all these calls: 200 for each, and some 32 MB. */
const VALUES_MAX = 4_000_000;

/** What the loop takes of the stack. */
const LOOP_LEVELS = 4;

/** Behind the last instruction of each function. */
const RETURN: Instruction = { run: () => NONE, steps: 0, target: undefined, slot: undefined };

interface Activation {
  readonly instructions: readonly Instruction[];
  readonly frame: Frame;
  readonly caller: Site;
  /** `Run.levels` while it runs. */
  readonly levels: number;
  /** The next instruction. */
  at: number;
  /** While it waits for a call: where the result goes, and how many values it holds. */
  slot: number;
  weight: number;
}

export function callDeeply(run: Run, closure: Closure, args: Value[]): Result {
  const { levels, caller, deepCalls, deepValues } = run;
  try {
    const result = new DeepCalls(run).call(closure, args);
    run.levels = levels;
    run.caller = caller;
    return result;
  } finally {
    run.deepCalls = deepCalls;
    run.deepValues = deepValues;
  }
}

class DeepCalls {
  readonly #run: Run;
  readonly #levels: number;
  readonly #waiting: Activation[] = [];

  constructor(run: Run) {
    this.#run = run;
    this.#levels = run.levels;
  }

  call(closure: Closure, args: Value[]): Result {
    const run = this.#run;
    let current = this.#begin(closure, args, run.site);
    for (;;) {
      const { run: step, steps, slot, target } = current.instructions[current.at] ?? RETURN;
      current.at += 1;
      run.budget.spend(steps);
      const end = step(current.frame);
      if (end === undefined) continue;
      if (end === BREAK) current.at = target?.at ?? Infinity;
      else if (end === CALL) current = this.#onCall(current, slot);
      else if (slot !== undefined) current.frame.saved[slot] = end;
      else {
        const waiting = this.#waiting.pop();
        if (waiting === undefined) return end;
        current = this.#resume(waiting, end);
      }
    }
  }

  /** Without a place for the result it is a tail call, which takes the place of its caller. */
  #onCall(current: Activation, slot: number | undefined): Activation {
    if (slot !== undefined) this.#suspend(current, slot);
    return this.#begin(...takeCall(this.#run), slot === undefined ? NOWHERE : this.#run.site);
  }

  #begin(closure: Closure, args: Value[], caller: Site): Activation {
    const run = this.#run;
    const { body } = closure;
    run.levels = this.#levels;
    const { instructions, levels } = body.flatBodyOf(run, body.index);
    run.descend(LOOP_LEVELS + levels);
    run.caller = caller;
    const frame = frameOf(run, closure, args, []);
    return { instructions, frame, caller, levels: run.levels, at: 0, slot: 0, weight: 0 };
  }

  #suspend(activation: Activation, slot: number): void {
    const run = this.#run;
    activation.slot = slot;
    activation.weight = weightOf(activation.frame);
    run.budget.read(activation.weight);
    run.deepCalls += 1;
    run.deepValues += activation.weight;
    if (run.deepCalls > CALLS_MAX || run.deepValues > VALUES_MAX) fail(run, 'stack overflow');
    this.#waiting.push(activation);
  }

  #resume(activation: Activation, result: Result): Activation {
    const run = this.#run;
    run.deepCalls -= 1;
    run.deepValues -= activation.weight;
    run.levels = activation.levels;
    run.caller = activation.caller;
    activation.frame.saved[activation.slot] = result;
    return activation;
  }
}

function weightOf({ locals, boxes, varargs, saved }: Frame): number {
  let weight = locals.length + boxes.length + varargs.length;
  for (const result of saved) weight += Array.isArray(result) ? result.length : 1;
  return weight;
}
