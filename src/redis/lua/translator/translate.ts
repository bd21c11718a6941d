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
 *   4. A script whose translation does not fit keeps its closures, and its command does not notice.
 */
import { apart, draw, OutOfMemory } from '../../../common/memory/drawing.ts';
import { Meter } from '../../../common/memory/meter.ts';
import { type Body, codeBytesOf, type Source, type Step } from '../compiler/code.ts';
import type { Globals } from '../compiler/expression-compiler.ts';
import { Sites } from '../compiler/sites.ts';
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
 * A translation may take as much memory as is reckoned for the closures that it replaces, and at most this. That also
 * bounds the time during which the server does nothing else. BullMQ's largest script takes a quarter.
 */
const BYTES_MAX = 4 << 20;

/** The memory for the JavaScript of a function, apart from its statements. */
const FUNCTION_BYTES = 1_300;

/** A longer script is not even parsed again. */
const TEXT_BYTES_MAX = 128 << 10;

const TOO_LARGE = new OutOfMemory('the translation is larger than its script allows');

/** The JavaScript, which returns a `Step` for each of the `bodies`. */
export interface Translation {
  readonly text: string;
  readonly constants: readonly unknown[];
  readonly bodies: readonly Body[];
}

/** @throws OutOfMemory */
export function translationOf(source: Source, chunk: Chunk, globals: Globals): Translation {
  const meter = new Meter({
    bytes: Math.min(BYTES_MAX, codeBytesOf(source.text)),
    errorOf: () => TOO_LARGE,
  });
  const constants = new Constants(meter);
  const context = { meter, sites: new Sites(chunk), globals, bodies: source.bodies, constants };
  const bodies: Body[] = [];
  const steps: string[] = [];
  for (const node of parse(source.text, chunk.name).functions) {
    const body = source.bodies[node.index];
    if (body === undefined || body.levels > LEVELS_MAX) continue;
    meter.take(FUNCTION_BYTES);
    const variables = new Variables(VARIABLES_A_LEVEL * body.levels, meter);
    bodies.push(body);
    steps.push(new StatementTranslator(context, variables, body).function(node));
  }
  // V8 takes most of the memory later, when it compiles the functions.
  draw(0, meter.bytes);
  const head = `'use strict';var {${Object.keys(runtime).join()}}=runtime;${constants.declaration}`;
  return { text: `${head}return [${steps.join()}]`, constants: constants.values, bodies };
}

type Maker = (given: typeof runtime, constants: readonly unknown[]) => readonly Step[];

/** @throws EvalError where code may not be made from text, as under `--disallow-code-generation-from-strings`. */
function install({ text, constants, bodies }: Translation): void {
  // eslint-disable-next-line no-new-func, typescript/no-implied-eval -- the text has nothing of the script
  const make = new Function('runtime', 'constants', text) as Maker; // `translationOf` has written this function.
  const steps = make(runtime, constants);
  for (const [at, body] of bodies.entries()) body.run = steps[at] ?? body.run;
}

/** Counts the runs of a script, or of a library's functions, and tries once to translate it. */
export class Heat {
  readonly #source: Source;
  readonly #chunk: Chunk;
  readonly #globals: Globals;
  #runs = 0;

  constructor(source: Source, chunk: Chunk, globals: Globals) {
    this.#source = source;
    this.#chunk = chunk;
    this.#globals = globals;
  }

  /** Call this before each run. The script is translated for run number `hotRun`. */
  noteRun(hotRun: number | undefined): void {
    this.#runs += 1;
    if (this.#runs !== hotRun || this.#source.text.length > TEXT_BYTES_MAX) return;
    try {
      apart(true, () => install(translationOf(this.#source, this.#chunk, this.#globals)));
    } catch (error) {
      if (!(error instanceof OutOfMemory || error instanceof EvalError)) throw error;
    }
  }
}
