/**
 * The global variables. All scripts share one read-only set. Only `KEYS`, `ARGV` and `_G`, which contains those two,
 * belong to a run, and the cluster's version of Redis chooses the `redis` table. While a function library is being
 * loaded, it sees only a reduced one (`libraries/registrar.ts`). `server` is Valkey's name for `redis`.
 */
import { functionAt, textAt, wrong } from './libraries/arguments.ts';
import { basics, stringMeta } from './libraries/basics.ts';
import { bits } from './libraries/bits.ts';
import { coroutines } from './libraries/coroutines.ts';
import type { Globals } from './compiler/expression-compiler.ts';
import { json } from './libraries/json.ts';
import { mathematics } from './libraries/mathematics.ts';
import { messagepack } from './libraries/messagepack.ts';
import { index, invoke, textOf } from './operators.ts';
import { programOf, withinStack } from './compiler/program.ts';
import { redisLibraryOf } from './libraries/redis-library.ts';
import { registrar } from './libraries/registrar.ts';
import { strings } from './libraries/strings.ts';
import { struct } from './libraries/struct.ts';
import { tables } from './libraries/tables.ts';
import { SyntaxFaultError } from './syntax/tokens.ts';
import { type Fields, shared, tableOf } from './allocation.ts';
import {
  type Chunk,
  fail,
  first,
  type LuaFunction,
  type Result,
  type Run,
  Table,
  type Value,
} from './values.ts';
import { literal, newString, StringBuilder } from './lua-string.ts';

const missing: LuaFunction = (run, _table, name) => {
  // Make the error report the script's source position, rather than this built-in function.
  run.site = { ...run.site, isInside: false };
  return fail(run, `Script attempted to access nonexistent global variable '${textOf(name) ?? '?'}'`);
};
const meta = shared(tableOf({ __index: missing }));
const metaOfStrings = stringMeta(strings);

const getmetatable: LuaFunction = (run, ...args) => {
  if (args.length === 0) wrong(run, 1, 'value expected');
  const [value] = args;
  const found = value instanceof Table ? value.meta : typeof value === 'string' ? metaOfStrings : undefined;
  return found?.get('__metatable') ?? found;
};

const fixed: Fields = {
  ...basics,
  _VERSION: 'Lua 5.1',
  bit: shared(bits),
  cjson: shared(json),
  cmsgpack: shared(messagepack),
  coroutine: shared(coroutines),
  getmetatable,
  load: (run, ...args) => load(run, args),
  loadstring: (run, ...args) => {
    const text = textAt(run, args, 1);
    return loaded(run, text, args[1] === undefined ? text : textAt(run, args, 2));
  },
  math: shared(mathematics),
  os: shared(tableOf({ clock: (run) => run.host.processorMs() / 1_000 })),
  string: shared(strings),
  struct: shared(struct),
  table: shared(tables),
};

const common = tableOf(fixed);
common.meta = meta;
shared(common);

const GLOBALS_BYTES = 2_048;

/** The `_G` table of one script execution. It is built lazily, because few scripts use it. */
function tableOfGlobals(run: Run): Table {
  if (run.globals !== undefined) return run.globals;
  run.meter.take(GLOBALS_BYTES);
  const redis = redisLibraryOf(run);
  const table = tableOf({ ...fixed, redis, server: redis, KEYS: run.keys, ARGV: run.args });
  table.define(literal('_G'), table);
  table.meta = meta;
  run.globals = shared(table);
  return table;
}

const OF_RUN: Readonly<Record<string, (run: Run) => Value>> = {
  ARGV: (run) => run.args ?? index(run, common, literal('ARGV')),
  KEYS: (run) => run.keys ?? index(run, common, literal('KEYS')),
  _G: tableOfGlobals,
  redis: redisLibraryOf,
  server: redisLibraryOf,
};

export const globals: Globals = {
  shared: common,
  ofRun: (name) => (Object.hasOwn(OF_RUN, name) ? OF_RUN[name] : undefined),
};

/** The globals that a function library sees while it is being loaded. */
const loading = tableOf({ redis: shared(registrar), server: shared(registrar) });
registrar.meta = loading.meta = meta;
shared(loading);

/**
 * The globals of a function library. After loading, its functions see the same globals as scripts, except `KEYS` and
 * `ARGV`.
 */
export const libraryGlobals: Globals = {
  shared: common,
  ofRun: (name) => {
    const ofRun = globals.ofRun(name);
    const value = common.get(name);
    return (run) => {
      if (run.isLoading) return index(run, loading, name);
      return ofRun?.(run) ?? value ?? index(run, common, name);
    };
  },
};

/**
 * The maximum length of a text for `load` and `loadstring`, because the time limit is not checked while it compiles.
 */
const LOADED_BYTES_MAX = 32 * 1024;
const COMPILED_BYTES_A_BYTE = 50;
const COMPILED_STEPS_A_BYTE = 5;

/** A loaded function keeps its chunk's name, which must fit in what is reckoned for its code. */
const CHUNK_NAME_BYTES_MAX = 4_096;

/** The name of a loaded chunk in error messages. As in Lua, an unnamed chunk is identified by its first line. */
function chunkOf(source: string): Chunk {
  if (/^[=@]/.test(source)) return { name: source.slice(1, 60), source };
  const [line = ''] = source.split(/[\r\n]/, 1);
  const shown = line.slice(0, 43);
  return { name: `[string "${shown}${shown === source ? '' : '...'}"]`, source };
}

function loaded(run: Run, text: string, name: string): Result {
  if (text.length > LOADED_BYTES_MAX) return [undefined, literal('chunk is too long')];
  run.meter.take(text.length * COMPILED_BYTES_A_BYTE);
  run.meter.spend(text.length * COMPILED_STEPS_A_BYTE);
  const chunk = chunkOf(name === text ? text : newString(run, name.slice(0, CHUNK_NAME_BYTES_MAX)));
  try {
    return withinStack(run, () => programOf(text, chunk, globals)).main(run);
  } catch (error) {
    if (error instanceof SyntaxFaultError) return [undefined, newString(run, error.message)];
    throw error;
  }
}

/** Lua's `load`, which calls a reader function repeatedly to get the source text. */
function load(run: Run, args: readonly Value[]): Result {
  const next = functionAt(run, args, 1);
  const text = new StringBuilder(run);
  for (
    let part = first(invoke(run, next));
    part !== undefined && part !== '';
    part = first(invoke(run, next))
  ) {
    if (typeof part !== 'string') return [undefined, literal('reader function must return a string')];
    text.add(part);
  }
  return loaded(run, text.end(), args[1] === undefined ? '=(load)' : textAt(run, args, 2));
}
