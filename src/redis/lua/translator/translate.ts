/**
 * Translates a script that runs often to JavaScript, which V8 can optimize (protocol, L13).
 *
 *     text ─► syntax tree ─► JavaScript for each function's body ─► replaces that body's closures (`../compiler`)
 *
 * Only the bodies change. Calls, frames and captured variables stay as they are. So a library keeps its variables, and
 * coroutines and very deep calls go on using the flattener's instructions.
 *
 * Invariants
 *   1. The JavaScript has no character of the script: only the translator's own words, and numbers (`names.ts`).
 *   2. A translated body gives the same results and errors as its closures, and charges the meter the same.
 *   3. A translated body needs no more stack than `Body.levels` allows.
 */
import { orMemoryFailure } from '../../../common/memory/drawing.ts';
import type { Body, Source, Step } from '../compiler/code.ts';
import { Compiler } from '../compiler/compiler.ts';
import type { Globals } from '../compiler/expression-compiler.ts';
import type { Program } from '../compiler/program.ts';
import { parse } from '../syntax/parser.ts';
import type { Chunk } from '../values.ts';
import { Constants, Variables } from './names.ts';
import { runtime } from './runtime.ts';
import { StatementTranslator } from './statements.ts';

/**
 * A deeper function keeps its closures. V8 compiles a function when it is called, with a parser that is recursive, so
 * it may have to do that deep in a script's calls.
 */
const LEVELS_MAX = 60;

/** A level allows 180 bytes of stack (`../values.ts`). Operands take up to half of that, and each variable 8 bytes. */
const VARIABLES_A_LEVEL = 8;

/**
 * A larger script keeps its closures. Translating a node takes up to 20 µs, during which the server does nothing else.
 * BullMQ's largest script has about a third of either.
 */
const NODES_MAX = 10_000;
const TEXT_BYTES_MAX = 128 << 10;

/** The most memory that the JavaScript of a node takes, with V8's code for it. */
const BYTES_A_NODE = 400;

/** The JavaScript, which returns a `Step` for each of the `bodies`. */
export interface Translation {
  readonly text: string;
  readonly constants: readonly unknown[];
  readonly bodies: readonly Body[];
}

export function translationOf(source: Source, chunk: Chunk, globals: Globals): Translation {
  const { main, functions } = parse(source.text, chunk.name);
  // Compiling once more gives the cost of each loop. Its code is dropped.
  const compiler = new Compiler(chunk, globals, { ...source, functions: new Map(), bodies: [] }).expressions;
  compiler.turnSteps = new Map();
  compiler.function(main);
  const constants = new Constants();
  const context = { compiler, globals, bodies: source.bodies, constants };
  const bodies: Body[] = [];
  const steps: string[] = [];
  for (const node of functions) {
    const body = source.bodies[node.index];
    if (body === undefined || body.levels > LEVELS_MAX) continue;
    bodies.push(body);
    steps.push(
      new StatementTranslator(context, new Variables(VARIABLES_A_LEVEL * body.levels)).function(node),
    );
  }
  // A declaration needs at least one name.
  constants.nameOf(undefined);
  const head = `'use strict';var {${Object.keys(runtime).join()}}=runtime;${constants.declaration}`;
  return { text: `${head}return [${steps.join()}]`, constants: constants.values, bodies };
}

type Maker = (given: typeof runtime, constants: readonly unknown[]) => readonly Step[];

/** Changes nothing where code may not be made from text, as under `--disallow-code-generation-from-strings`. */
function install({ text, constants, bodies }: Translation): void {
  let make: Maker;
  try {
    // eslint-disable-next-line no-new-func, typescript/no-implied-eval -- the text has nothing of the script
    make = new Function('runtime', 'constants', text) as Maker; // `translationOf` has written this function.
  } catch (error) {
    if (error instanceof EvalError) return;
    throw error;
  }
  const steps = make(runtime, constants);
  for (const [at, body] of bodies.entries()) body.run = steps[at] ?? body.run;
}

/** Counts the runs of a script, or of a library's functions, and translates it once. */
export class Heat {
  readonly #program: Program;
  readonly #chunk: Chunk;
  readonly #globals: Globals;
  #runs = 0;

  constructor(program: Program, chunk: Chunk, globals: Globals) {
    this.#program = program;
    this.#chunk = chunk;
    this.#globals = globals;
  }

  get #isTranslatable(): boolean {
    const { nodes, source } = this.#program;
    return nodes <= NODES_MAX && source.text.length <= TEXT_BYTES_MAX;
  }

  /** The memory that the script may take once it is translated, instead of that of its closures. */
  get translatedBytes(): number {
    return this.#isTranslatable ? BYTES_A_NODE * this.#program.nodes : 0;
  }

  /** Call this before each run. The script is translated for run number `hotRun`, unless memory is lacking then. */
  noteRun(hotRun: number | undefined): void {
    this.#runs += 1;
    if (this.#runs === hotRun && this.#isTranslatable)
      orMemoryFailure(() => install(translationOf(this.#program.source, this.#chunk, this.#globals)));
  }
}
