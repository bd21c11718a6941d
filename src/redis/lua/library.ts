/**
 * Libraries of functions. The text of a library runs once, and registers functions, which can then be called any number of
 * times:
 *
 *     functionsIn(text) ─► register_function … ─► functions ─► run({ keys, args, meter, call … }) ─► reply
 *
 * Each call has its own execution state, but the library's local variables persist, and are shared by its functions.
 * A call that is discarded leaves them as it found them (`Host.onUndo`).
 */
import { Failure } from '../../common/reply.ts';
import { Exhausted, scriptMeterOf } from './limits.ts';
import { libraryGlobals } from './globals.ts';
import { invoke } from './operators.ts';
import { type Program, programOf } from './compiler/program.ts';
import { failureOf } from './replies.ts';
import { type Ending, endingOf, listOfTexts, messageOf, runOf, type Task } from './task.ts';
import { SyntaxFaultError } from './syntax/tokens.ts';
import { Heat } from './translator/translate.ts';
import { type Chunk, type Host, LuaError, type LuaFunction, type Registered } from './values.ts';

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

/** What the functions of one library share. */
interface Loaded {
  readonly heat: Heat;
  calls: number;
}

export class LibraryFunction {
  readonly name: string;
  readonly description: string | undefined;
  readonly flags: readonly string[];
  readonly #callback: LuaFunction;
  readonly #library: Loaded;

  constructor({ name, description, flags, callback }: Registered, library: Loaded) {
    this.name = name;
    this.description = description;
    this.flags = flags;
    this.#callback = callback;
    this.#library = library;
  }

  run(task: Task): Ending {
    const library = this.#library;
    library.heat.noteRun(task.hotRun);
    library.calls += 1;
    const run = runOf(task, CHUNK);
    run.number = library.calls;
    return endingOf(run, this.name, () =>
      this.#callback(run, listOfTexts(run, task.keys), listOfTexts(run, task.args)),
    );
  }
}

function registeredBy(program: Program): ReadonlyMap<string, Registered> {
  const run = runOf({ ...NOBODY, meter: scriptMeterOf(LIMITS), seed: 0 }, CHUNK);
  run.sizeMeter = scriptMeterOf(SIZE_LIMITS);
  const registered = new Map<string, Registered>();
  run.registered = registered;
  invoke(run, program.main(run));
  return registered;
}

/** The functions that a library registers, or why it cannot be loaded. */
export function functionsIn(text: string): readonly LibraryFunction[] | Failure {
  try {
    const program = programOf(text, CHUNK, libraryGlobals);
    const heat = new Heat(program.source, CHUNK, libraryGlobals);
    const library: Loaded = { heat, calls: 0 };
    return Array.from(registeredBy(program).values(), (one) => new LibraryFunction(one, library));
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
