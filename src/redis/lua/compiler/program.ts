/**
 * Compiles a script's text to code. Coroutines, very deep calls and stepwise runs need a second compiled form, a flat
 * list of instructions (`flattener.ts`). Most scripts never use it, and keeping the syntax tree would take much memory.
 * So only the text is kept, and is parsed again when that form is needed.
 */
import { invariant } from '../../../common/invariant.ts';
import type { FlatBody, Source } from './code.ts';
import { Compiler } from './compiler.ts';
import type { Globals } from './expression-compiler.ts';
import { flatten } from './flattener.ts';
import { parse } from '../syntax/parser.ts';
import type { FunctionNode } from '../syntax/tree.ts';
import { type Chunk, fail, NONE, type Run, type Value } from '../values.ts';

export interface Program {
  /** Creates the script's main function, whose body is the whole text. */
  readonly main: (run: Run) => Value;
  readonly source: Source;
}

/** Throws a `SyntaxFaultError` if the text is not valid Lua. */
export function programOf(text: string, chunk: Chunk, globals: Globals): Program {
  const known = new Map<number, FlatBody>();
  let functions: readonly FunctionNode[] | undefined;
  const flattened = (index: number): FlatBody => {
    functions ??= parse(text, chunk.name).functions;
    const node = functions[index];
    invariant(node !== undefined, 'a text has the same functions each time');
    const body = flatten(node, new Compiler(chunk, globals, source));
    known.set(index, body);
    return body;
  };
  const source: Source = {
    text,
    functions: new Map(),
    bodies: [],
    flatBodyOf: (run, index) => known.get(index) ?? withinStack(run, () => flattened(index)),
  };
  const compiler = new Compiler(chunk, globals, source).expressions;
  const code = compiler.function(parse(text, chunk.name).main);
  return {
    main: (run) => code({ run, locals: [], boxes: [], outer: [], varargs: NONE, saved: [] }),
    source,
  };
}

/**
 * Compiles while a script is running, and turns a JavaScript stack overflow into a Lua error. That is safe, because the
 * compiler leaves nothing half done.
 */
export function withinStack<T>(run: Run, compile: () => T): T {
  try {
    return compile();
  } catch (error) {
    if (error instanceof RangeError) fail(run, 'stack overflow');
    throw error;
  }
}
