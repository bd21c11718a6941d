/**
 * The function libraries, which are the same on all servers (protocol, L9). The coordination server applies each
 * change, and sends the libraries' source code to the other servers.
 *
 *     FUNCTION LOAD text ─► changedLibraries, at the coordinator ─► texts ─► librariesFrom, at every server ─► FCALL
 *
 * A library's variables are not replicated. They live in each process for as long as the library's text stays the same.
 */
import { isLimit } from '../../../common/fault.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { hasRoom, MEASURED_BYTES, memoryFailure, orMemoryFailure } from '../../../common/memory/drawing.ts';
import { Failure } from '../../../common/reply.ts';
import { echoing } from '../../resp/errors.ts';
import { functionsIn, type LibraryFunction } from '../../lua/library.ts';
import { badName, isName } from '../../lua/libraries/registrar.ts';
import { splitInline } from '../../resp/inline.ts';

export interface Library {
  readonly name: string;
  /** The source, with one character per byte. */
  readonly text: string;
  readonly functions: readonly LibraryFunction[];
  /** Whether this server lacked the memory to compile the library, so that `functions` is empty. */
  readonly lacksMemory?: boolean;
}

export type LibrariesChange =
  | { readonly kind: 'load'; readonly text: string; readonly isReplacing: boolean }
  | { readonly kind: 'delete'; readonly name: string }
  | { readonly kind: 'flush' }
  | { readonly kind: 'restore'; readonly texts: readonly string[]; readonly policy: Policy };

/** How FUNCTION RESTORE treats existing libraries. */
export type Policy = 'append' | 'replace' | 'flush';

/**
 * The maximum total size of all libraries. They are sent to each server in one message, and compiled at every start.
 */
export const LIBRARIES_BYTES_MAX = 8 << 20;
export const FUNCTIONS_MAX = 100_000;

/** Limited because each change stores and sends all libraries, so loading them one by one takes quadratic time. */
export const LIBRARIES_MAX = 1_000;

/** The heap that a byte of ordinary code takes when it is compiled. */
const COMPILED_BYTES_A_BYTE = 30;

export const librariesTooLong = new Failure(
  `ERR all libraries together can have at most ${LIBRARIES_BYTES_MAX} bytes`,
);
const tooMany = new Failure(`ERR all libraries together can have at most ${FUNCTIONS_MAX} functions`);
const tooManyLibraries = new Failure(`ERR there can be at most ${LIBRARIES_MAX} libraries`);
const notFound = new Failure('ERR Library not found');

/** Compares the whole text, since Redis has no error code for a missing library. */
export const isLibraryNotFound = ({ code, message }: { code: string; message: string }): boolean =>
  `${code} ${message}` === notFound.text;

export class Libraries {
  readonly all: ReadonlyMap<string, Library>;
  /** The functions by lower-case name, since calls ignore case. */
  readonly #functions = new Map<string, LibraryFunction>();

  constructor(libraries: Iterable<Library> = []) {
    this.all = new Map(Array.from(libraries, (library) => [library.name, library]));
    for (const { functions } of this.all.values())
      for (const one of functions) {
        const name = one.name.toLowerCase();
        if (!this.#functions.has(name)) this.#functions.set(name, one);
      }
  }

  functionNamed(name: string): LibraryFunction | undefined {
    return this.#functions.get(name.toLowerCase());
  }

  get functionCount(): number {
    return [...this.all.values()].reduce((sum, { functions }) => sum + functions.length, 0);
  }

  get texts(): readonly string[] {
    return Array.from(this.all.values(), ({ text }) => text);
  }

  without(name: string): Libraries {
    return new Libraries([...this.all.values()].filter((library) => library.name !== name));
  }

  /** Returns a copy with these libraries added. Fails if a function exists already, or a limit is exceeded. */
  with(added: readonly Library[]): Libraries | Failure {
    const known = added
      .flatMap(({ functions }) => functions)
      .find(({ name }) => this.functionNamed(name) !== undefined);
    if (known !== undefined) return new Failure(`ERR Function ${known.name} already exists`);
    const joined = new Libraries([...this.all.values(), ...added]);
    if (joined.all.size > LIBRARIES_MAX) return tooManyLibraries;
    if (joined.functionCount > FUNCTIONS_MAX) return tooMany;
    return totalLength(joined.texts) > LIBRARIES_BYTES_MAX ? librariesTooLong : joined;
  }
}

export const noLibraries = new Libraries();

/** The libraries after a change, or the error that Redis gives. */
export function changedLibraries(libraries: Libraries, change: LibrariesChange): Libraries | Failure {
  switch (change.kind) {
    case 'load':
      return loaded(libraries, change.text, change.isReplacing);
    case 'delete':
      return libraries.all.has(change.name) ? libraries.without(change.name) : notFound;
    case 'flush':
      return libraries.all.size === 0 ? libraries : noLibraries;
    case 'restore':
      return restored(libraries, change.texts, change.policy);
  }
}

/**
 * Makes a change idempotent: if it has already taken effect, returns a variant that succeeds without changing anything.
 */
export function repeatable({ all, texts }: Libraries, change: LibrariesChange): LibrariesChange {
  if (change.kind === 'load' && texts.includes(change.text)) return { ...change, isReplacing: true };
  if (change.kind === 'delete' && !all.has(change.name))
    return { kind: 'restore', texts: [], policy: 'append' };
  const isAppended =
    change.kind === 'restore' &&
    change.policy === 'append' &&
    change.texts.every((text) => texts.includes(text));
  return isAppended ? { ...change, policy: 'replace' } : change;
}

function loaded(libraries: Libraries, text: string, isReplacing: boolean): Libraries | Failure {
  if (text.length > LIBRARIES_BYTES_MAX) return librariesTooLong;
  const name = libraryNameIn(text);
  if (name instanceof Failure) return name;
  if (!isReplacing && libraries.all.has(name)) return echoing(`ERR Library '${name}' already exists`);
  // Applications reload their libraries at every start. Identical code is not a change, and is not propagated.
  if (libraries.all.get(name)?.text === text) return libraries;
  // Every server keeps all libraries compiled, beside its other work. So they must fit here a second time.
  const compiledBytes = COMPILED_BYTES_A_BYTE * totalLength([text, ...libraries.without(name).texts]);
  if (compiledBytes >= MEASURED_BYTES && !hasRoom(0, compiledBytes)) return memoryFailure();
  const functions = orMemoryFailure(() => functionsIn(codeOf(text)));
  if (functions instanceof Failure) return functions;
  if (functions.length === 0) return new Failure('ERR No functions registered');
  return libraries.without(name).with([{ name, text, functions }]);
}

function restored(libraries: Libraries, texts: readonly string[], policy: Policy): Libraries | Failure {
  let found = noLibraries;
  for (const text of texts) {
    const next = loaded(found, text, false);
    if (next instanceof Failure) return next;
    found = next;
  }
  if (policy === 'flush') return found;
  let kept = libraries;
  for (const name of found.all.keys()) {
    if (policy === 'append' && kept.all.has(name)) return new Failure(`ERR Library ${name} already exists`);
    kept = kept.without(name);
  }
  return kept.with([...found.all.values()]);
}

/**
 * Strips the first line, which has the library's name. An empty line remains, so that line numbers in errors stay
 * right.
 */
const codeOf = (text: string): string => text.slice(text.indexOf('\n'));

/** The name in a first line such as `#!lua name=mylib`, or what is wrong with it. */
export function libraryNameIn(text: string): string | Failure {
  if (!text.startsWith('#!')) return new Failure('ERR Missing library metadata');
  const split = text.includes('\n') && splitInline(Buffer.from(text.slice(0, text.indexOf('\n')), 'latin1'));
  if (split === false || split.kind === 'broken') return new Failure('ERR Invalid library metadata');
  const [engine = '', ...args] = split.args.map((arg) => arg.toString('latin1'));
  const strange = args.find((arg, place) => !/^name=/i.test(arg) || place > 0);
  if (strange !== undefined)
    return /^name=/i.test(strange)
      ? new Failure('ERR Invalid metadata value, name argument was given multiple times')
      : echoing(`ERR Invalid metadata value given: ${strange}`);
  const name = args[0]?.slice('name='.length);
  if (name === undefined) return new Failure('ERR Library name was not given');
  if (!isName(name)) return new Failure(`ERR ${badName('Library')}`);
  return engine.toLowerCase() === '#!lua' ? name : echoing(`ERR Engine '${engine.slice(2)}' not found`);
}

/**
 * Compiles the libraries that another server has validated. Unchanged ones are reused from `known`, with their
 * variables. A library that needs a later version keeps its text, but has no functions here.
 */
export function librariesFrom(texts: readonly string[] = [], known = noLibraries): Libraries {
  if (texts.length === 0) return noLibraries;
  const old = new Map(Array.from(known.all.values(), (library) => [library.text, library]));
  return new Libraries(texts.map((text) => old.get(text) ?? heardOf(text)));
}

/**
 * Compiles the libraries for which memory was lacking.
 * @throws OutOfMemory within a command, if it still is.
 */
export function compiledAgain(libraries: Libraries): Libraries {
  const all = [...libraries.all.values()];
  if (!all.some(({ lacksMemory }) => lacksMemory)) return libraries;
  return new Libraries(
    all.map((library) => (library.lacksMemory === true ? heardOf(library.text) : library)),
  );
}

function heardOf(text: string): Library {
  const name = libraryNameIn(text);
  const functions = orMemoryFailure(() => functionsIn(codeOf(text)));
  return {
    lacksMemory: functions instanceof Failure && isLimit(functions),
    name: name instanceof Failure ? text : name,
    text,
    functions: functions instanceof Failure ? [] : functions,
  };
}
