/**
 * Libraries of functions. The text of a library runs once, and registers functions, which can then be called any number of
 * times:
 *
 *     functionsIn(text) ─► register_function … ─► functions ─► run({ keys, args, meter, call … }) ─► reply
 *
 * Each call has its own execution state, but the library's local variables persist, and are shared by its functions.
 * The library's text runs again, which resets these variables, only if a call needs a coroutine that was lost when an
 * earlier call was aborted.
 */
import { invariant } from '../../common/invariant.ts';
import { Failure } from '../../common/reply.ts';
import { Exhausted, scriptMeterOf } from './limits.ts';
import { libraryGlobals } from './globals.ts';
import { invoke } from './operators.ts';
import { type Program, programOf } from './compiler/program.ts';
import { CoroutineLost } from './libraries/coroutines.ts';
import { failureOf } from './replies.ts';
import { type Ending, endingOf, listOfTexts, messageOf, runOf, type Task } from './task.ts';
import { SyntaxFaultError } from './syntax/tokens.ts';
import { Heat } from './translator/translate.ts';
import { type Chunk, type Host, LuaError, type Registered } from './values.ts';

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
  readonly program: Program;
  readonly heat: Heat;
  registered: ReadonlyMap<string, Registered>;
}

export class LibraryFunction {
  readonly name: string;
  readonly description: string | undefined;
  readonly flags: readonly string[];
  readonly #library: Loaded;

  constructor({ name, description, flags }: Registered, library: Loaded) {
    this.name = name;
    this.description = description;
    this.flags = flags;
    this.#library = library;
  }

  /** @throws CoroutineLost after resetting the library. The caller must then undo the call, and retry it. */
  run(task: Task): Ending {
    const library = this.#library;
    const callback = library.registered.get(this.name)?.callback;
    invariant(callback !== undefined, 'a library registers the same functions each time');
    library.heat.noteRun(task.hotRun);
    const run = runOf(task, CHUNK);
    try {
      return endingOf(run, this.name, () =>
        callback(run, listOfTexts(run, task.keys), listOfTexts(run, task.args)),
      );
    } catch (error) {
      if (error instanceof CoroutineLost) library.registered = registeredBy(library.program);
      throw error;
    }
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
    const library: Loaded = { program, heat, registered: registeredBy(program) };
    return Array.from(library.registered.values(), (one) => new LibraryFunction(one, library));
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
