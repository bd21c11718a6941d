/**
 * Libraries of functions. The text of a library runs once, and registers functions, which can then be called any number of
 * times:
 *
 *     functionsIn(text) ─► register_function … ─► functions ─► run({ keys, args, meter, call … }) ─► reply
 *
 * Each call has its own execution state, but the library's local variables persist, and are shared by its functions.
 * A call that is discarded leaves them as it found them (`Host.onUndo`). The host may bound what they keep
 * (`Task.onGrowth`).
 *
 * Stepwise calls (`suspension.ts`) have variables of their own, because other calls run while they are suspended, and
 * before it is known whether they are discarded.
 */
import { draw, MEASURED_BYTES } from '../../common/memory/drawing.ts';
import { Failure } from '../../common/reply.ts';
import { Exhausted, scriptMeterOf } from './limits.ts';
import { libraryGlobals } from './globals.ts';
import type { Host } from './host.ts';
import { invoke } from './operators.ts';
import { codeBytesOf } from './compiler/code.ts';
import { type Program, programOf } from './compiler/program.ts';
import { failureOf } from './replies.ts';
import { type Ending, endingAfter, endingOf, endingOfStepwise, messageOf, runOf, type Task } from './task.ts';
import { SyntaxFaultError } from './syntax/tokens.ts';
import { Heat } from './translator/translate.ts';
import { tableOfArguments } from './allocation.ts';
import { type Chunk, LuaError, type LuaFunction, type Registered, type Run } from './values.ts';
import { callStepwise } from './compiler/stepwise-calls.ts';
import type { Suspendable } from './suspension.ts';
import { bytesKeptBy } from './kept-bytes.ts';

const CHUNK: Chunk = { name: 'user_function', source: '@user_function' };

/**
 * The limits for loading a library. There is no time limit: what one server can load, all others must be able to. This
 * many steps take a few milliseconds.
 */
const LIMITS = { steps: 200_000, bytes: 8 << 20, stringBytes: 1 << 20, isOver: () => false };

/**
 * Long lists and large frames have limits of their own, because stored libraries have been accepted without these
 * charges. They leave room for what a library can do within `LIMITS` and Lua's 200 locals and 60 upvalues.
 */
const SIZE_LIMITS = { ...LIMITS, steps: 10_000_000, bytes: 256 << 20 };

/** The host while a library is being loaded, which allows no commands. */
const NOBODY: Host = {
  call: () => new Failure('ERR no command can be called while a library is loaded'),
  mayCall: () => undefined,
  log: () => undefined,
  processorMs: () => 0,
};

/** V8 takes up to about this many times what the meter charges for small tables and functions. */
const REAL_BYTES_A_BYTE = 5;

/** The most by which a run can have increased what its library keeps. */
const growthOf = ({ meter, unmeteredBytes }: Run): number => REAL_BYTES_A_BYTE * meter.bytes + unmeteredBytes;

/** The memory is measured after a library's text has made more than this. All libraries together then have 64 MB. */
const UNMEASURED_BYTES_MAX = 64 << 10;

/** What the functions of one library share. */
export class LibraryState {
  /** Whether a call has changed the variables since the library's text has run. */
  hasChanged = false;
  readonly #program: Program;
  readonly #heat: Heat;
  #calls = 0;
  /** The registered functions, through which alone the variables can be reached. Undefined after `forget`. */
  #callbacks: readonly LuaFunction[] | undefined;
  #loadedBytes = 0;
  #ofStepwiseCalls: LibraryState | undefined;

  constructor(program: Program) {
    this.#program = program;
    this.#heat = new Heat(program.source, CHUNK, libraryGlobals);
  }

  /** The library's second set of variables, which is loaded by the first call that uses it. */
  get ofStepwiseCalls(): LibraryState {
    return (this.#ofStepwiseCalls ??= new LibraryState(this.#program));
  }

  /** Runs the library's text, which registers the same functions each time. */
  load(): readonly Registered[] {
    const run = runOf({ ...NOBODY, meter: scriptMeterOf(LIMITS), seed: 0 }, CHUNK);
    run.sizeMeter = scriptMeterOf(SIZE_LIMITS);
    run.registered = new Map();
    invoke(run, this.#program.main(run));
    const registered = [...run.registered.values()];
    const callbacks = registered.map(({ callback }) => callback);
    // A string counts once for each place that holds it, so the count alone could excuse more than the text has made.
    const madeBytes = growthOf(run) + REAL_BYTES_A_BYTE * run.sizeMeter.bytes;
    this.#loadedBytes = Math.min(bytesKeptBy(callbacks), madeBytes + codeBytesOf(this.#program.source.text));
    if (growthOf(run) + run.sizeMeter.bytes > UNMEASURED_BYTES_MAX) draw(0, MEASURED_BYTES);
    this.#callbacks = callbacks;
    return registered;
  }

  /** Drops the variables. The next call loads the library anew. */
  forget(): void {
    this.#callbacks = undefined;
    this.hasChanged = false;
  }

  /** The memory that calls have added to the variables. A result above `bytesMax` may be too low. */
  keptBytes(bytesMax: number): number {
    const bytes = bytesKeptBy(this.#callbacks ?? [], this.#loadedBytes + bytesMax);
    return Math.max(0, bytes - this.#loadedBytes);
  }

  /** Calls the function that was registered at `place`. */
  call(place: number, name: string, task: Task): Ending {
    const callback = this.#callbackAt(place);
    this.#heat.noteRun(task.hotRun);
    const run = this.#runOf(task);
    const ending = endingOf(run, name, () =>
      callback?.(run, tableOfArguments(run, task.keys), tableOfArguments(run, task.args)),
    );
    return this.#afterGrowth(run, name, task, ending);
  }

  /** Like `call`, for a task with `callStepwise`. */
  *stepwise(place: number, name: string, task: Task): Suspendable<Ending> {
    const callback = this.#callbackAt(place);
    const run = this.#runOf(task);
    const ending = yield* endingOfStepwise(run, name, () =>
      callStepwise(run, callback, [tableOfArguments(run, task.keys), tableOfArguments(run, task.args)]),
    );
    return this.#afterGrowth(run, name, task, ending);
  }

  #callbackAt(place: number): LuaFunction | undefined {
    if (this.#callbacks === undefined) this.load();
    return this.#callbacks?.[place];
  }

  #runOf(task: Task): Run {
    this.#calls += 1;
    const run = runOf(task, CHUNK);
    run.number = this.#calls;
    return run;
  }

  /** Tells the host what a call has added to the variables. The host may refuse the call. */
  #afterGrowth(run: Run, name: string, task: Task, ending: Ending): Ending {
    if (!run.hasChangedLibrary || ending.cause === 'limit') return ending;
    this.hasChanged = true;
    try {
      task.onGrowth?.(this, growthOf(run));
      return ending;
    } catch (error) {
      return endingAfter(run, name, error);
    }
  }
}

export class LibraryFunction {
  readonly name: string;
  readonly description: string | undefined;
  readonly flags: readonly string[];
  readonly state: LibraryState;
  readonly #place: number;

  constructor({ name, description, flags }: Registered, place: number, state: LibraryState) {
    this.name = name;
    this.description = description;
    this.flags = flags;
    this.state = state;
    this.#place = place;
  }

  run(task: Task): Ending {
    return this.state.call(this.#place, this.name, task);
  }

  stepwise(task: Task): Suspendable<Ending> {
    return this.state.ofStepwiseCalls.stepwise(this.#place, this.name, task);
  }
}

/** The functions that a library registers, or why it cannot be loaded. */
export function functionsIn(text: string): readonly LibraryFunction[] | Failure {
  try {
    const state = new LibraryState(programOf(text, CHUNK, libraryGlobals));
    return state.load().map((one, place) => new LibraryFunction(one, place, state));
  } catch (error) {
    if (error instanceof SyntaxFaultError) return failureOf(`ERR Error compiling function: ${error.message}`);
    return failureOf(`ERR Error registering functions: ${whyNot(error)}`);
  }
}

function whyNot(error: unknown): string {
  if (error instanceof Exhausted)
    return error.what === 'time' ? 'ERR FUNCTION LOAD timeout' : 'ERR the library takes too much memory';
  if (error instanceof LuaError) return messageOf(error.value);
  throw error;
}
