/**
 * How Lua values are represented in JavaScript, and the state of one execution of a script (a run).
 *
 *     nil: undefined · boolean · number: a double · string: `lua-string.ts` · Table · function · Coroutine
 *
 * Everything that a script can change is in its `Run`, or in tables that were created in this run. Tables that all
 * scripts share are read-only, which `Table.set` enforces. So no state leaks from one script to the next.
 *
 * A function can also change what its library has kept from earlier runs. So tables, boxes (`box.ts`) and coroutines
 * have the number of their run. A run with another number saves what it changes in them, and gives its host the means
 * to put it back (protocol, L9).
 */
import type { Meter } from '../../common/memory/meter.ts';
import { noteProgress } from '../../common/progress.ts';
import { borderOf, grownSizeOf, isIndex, TableLayout } from './layout.ts';
import { ArgConverter } from './command-args.ts';
import { SavedSlots } from './saved-slots.ts';
import type { Host } from './host.ts';
import { flatten, type LuaString, newString } from './lua-string.ts';
import type { JsonSettings } from './json-settings.ts';
import type { Suspendable } from './suspension.ts';

/** `cjson.null`: a value that is neither nil nor false. */
export class Null {
  readonly kind = 'null';
}

/** Adds up the memory that values keep (`kept-bytes.ts`). */
export interface Counter {
  bytes: number;
  /** Counts a value and all that it leads to, apart from the slot that holds it. */
  count(value: Value): void;
  /** Whether this is the first time that the counter is asked about an object. */
  isNew(object: object): boolean;
}

/** The call stack of a coroutine (`compiler/deep-calls.ts`). */
export interface Resumable {
  /** Whether the last `resume` has ended at a `yield`. */
  readonly hasYielded: boolean;
  resume(run: Run, args: Value[]): Result;
  /** The stepwise form of `resume`. */
  stepwise(run: Run, args: Value[]): Suspendable<Result>;
  /** Copies the suspended calls, and returns a function that puts them back. */
  save(run: Run): () => void;
  countIn(counter: Counter): void;
}

export class Coroutine {
  readonly calls: Resumable;
  /** `normal`: the coroutine has resumed another one. */
  status: 'suspended' | 'running' | 'normal' | 'dead' = 'suspended';
  /** The last run that has created or saved the coroutine. */
  runNumber: number;

  constructor(calls: Resumable, runNumber: number) {
    this.calls = calls;
    this.runNumber = runNumber;
  }
}

export type Value = undefined | boolean | number | LuaString | Table | LuaFunction | Coroutine | Null;

/** What a table can be asked for. A text that is only looked up need not be charged. */
type Key = Value | string;

/**
 * A function's results: a single value as itself, or any number of values as an immutable array. A Lua value is never
 * an array.
 */
export type Result = Value | readonly Value[];

export type LuaFunction = (run: Run, ...args: readonly Value[]) => Result;

export const NONE: readonly Value[] = [];

const isMany = (result: Result): result is readonly Value[] => Array.isArray(result);
export const first = (result: Result): Value => (isMany(result) ? result[0] : result);
export const listOf = (result: Result): readonly Value[] => (isMany(result) ? result : [result]);

/** An error that the script may catch. */
export class LuaError extends Error {
  override readonly name = 'LuaError';
  readonly value: Value;
  constructor(value: Value) {
    super('error of a script');
    this.value = value;
  }
}

/** The names of a compiled source text in error messages, as in `user_script:1:` and `on @user_script:1`. */
export interface Chunk {
  readonly name: string;
  readonly source: string;
}

/** Where the script calls a function or uses an operator. */
export interface Site {
  readonly chunk: Chunk;
  readonly line: number;
  /** The name by which the script calls the function, for error messages. */
  readonly name: string;
  readonly isMethod?: boolean;
  /** Set when a built-in function makes the call, so that an error has no source position. */
  readonly isInside?: boolean;
}

/** The call site after a tail call, when the caller is gone. */
export const NOWHERE: Site = { chunk: { name: '?', source: '?' }, line: 0, name: '?' };

/** A function that a library has registered. */
export interface Registered {
  readonly name: string;
  readonly description: string | undefined;
  readonly flags: readonly string[];
  readonly callback: LuaFunction;
}

/**
 * The maximum stack depth of a run, in levels of the syntax tree. Each level takes up to 180 bytes of Node's 984 KiB
 * stack. The rest of the stack is reserved for the commands that a script calls, because a stack overflow inside a
 * command could leave its work half done.
 */
const LEVELS_MAX = 4_000;

export class Run {
  /** Counts the calls of a library's functions. It is 0 while the library is being loaded, and for scripts. */
  number = 0;
  readonly meter: Meter;
  /**
   * Counts long lists and large frames (`compiler/sizes.ts`), and short strings. It is `meter`, except while a library
   * is being loaded.
   */
  sizeMeter: Meter;
  unmeteredBytes = 0;
  /** Whether the run has changed anything that its library has kept from earlier runs. */
  hasChangedLibrary = false;
  readonly host: Host;
  readonly isStepwise: boolean;
  /** `KEYS` and `ARGV`, which functions of libraries do not have. */
  keys: Table | undefined;
  args: Table | undefined;
  readonly argConverter = new ArgConverter();
  /** The `string` library, in which method calls such as `("x"):rep(3)` are looked up. */
  readonly strings: Table;
  site: Site;
  /** The call site of the running function. */
  caller: Site;
  levels = 0;
  /** The number of call frames that are kept off the stack (`deep-calls.ts`), and the number of values in them. */
  deepCalls = 0;
  deepValues = 0;
  /** The function and arguments of a pending call, which an outer loop is about to make (`CALL` in `code.ts`). */
  callee: LuaFunction | undefined;
  given = NONE;
  /** In a stepwise run, the work that `CALL` requests instead, if a call may be suspended outside the loop. */
  pending: Suspendable<Result> | undefined;
  /** The running coroutine, if any. */
  coroutine: Coroutine | undefined;
  protocol: 2 | 3 = 2;
  /** The seed of `math.random`, or its state once it has been used. */
  seed: number | bigint;
  json: JsonSettings | undefined;
  /** The functions registered so far, by name, while a library is being loaded. Undefined in every other run. */
  registered: Map<string, Registered> | undefined;
  /** `_G`, once the script has asked for it. */
  globals: Table | undefined;
  /** The made-up addresses that `tostring` has given to tables and functions. */
  addresses: Map<Value, LuaString> | undefined;
  /** The tables of earlier runs that this run has changed. */
  savedTables: Map<Table, SavedTable> | undefined;

  constructor(of: Pick<Run, 'meter' | 'host' | 'strings' | 'site' | 'seed'>) {
    this.meter = of.meter;
    this.sizeMeter = of.meter;
    this.host = of.host;
    this.isStepwise = of.host.callStepwise !== undefined;
    this.strings = of.strings;
    this.site = of.site;
    this.caller = of.site;
    this.seed = of.seed;
  }

  get isLoading(): boolean {
    return this.registered !== undefined;
  }

  /** Must be called before the first change to anything of an earlier run, with a function that puts it back. */
  noteChange(undo: () => void): void {
    this.hasChangedLibrary = true;
    this.host.onUndo?.(undo);
  }

  /**
   * Adds to the stack depth. The caller must subtract the levels again, except after an error, when `pcall` restores
   * the depth.
   */
  descend(levels: number): void {
    this.levels += levels;
    if (this.levels > LEVELS_MAX) fail(this, 'stack overflow');
  }
}

/** An error whose message is prefixed with its source position, if there is one. */
export const errorAt = (run: Run, { chunk, line, isInside }: Site, text: string): LuaError =>
  new LuaError(newString(run, isInside === true || line === 0 ? text : `${chunk.name}:${line}: ${text}`));

export function fail(run: Run, text: string): never {
  throw errorAt(run, run.site, text);
}

/**
 * Raises an error without a source position, as Lua does when an operation on values fails inside a built-in function.
 */
export function failInside(run: Run, text: string): never {
  run.site = { ...run.site, isInside: true };
  return fail(run, text);
}

export const READ_ONLY = 'Attempt to modify a readonly table';

export const ITEM_BYTES = 16;
export const FIELD_BYTES = 48;
const LAYOUT_BYTES = 128;

/** What V8 takes for the parts of a table. An array has room for 16 more values than it was asked for, and half again. */
const KEPT_BYTES = { table: 200, array: 140, slot: 12, place: 40, layout: 250, node: 16 };

/** The memory for undoing the changes of one table, apart from its overwritten values. */
const SAVED_TABLE_BYTES = 600;

const GAPS = -1;

/** The `runNumber` of read-only tables, which no run has. */
export const SHARED = -1;

interface SavedTable {
  readonly items: SavedSlots<Value>;
  readonly fields: SavedSlots<Value>;
}

/** Comparing a key with a few short keys is quicker than making a `Map` of them. */
const SEARCHED_KEYS_MAX = 8;
const SEARCHED_BYTES_MAX = 64;

/**
 * String keys above this length cost extra to look up. V8 hashes very long strings by length only, so it must compare
 * their contents.
 */
const HASHED_BYTES_MAX = 8_192;

export class Table {
  /**
   * The values for the keys 1, 2, 3 …; a removed value leaves a gap. The key `items.length + 1` never has a value in
   * `#fields`.
   */
  readonly items: Value[];
  /**
   * Maps each key that is not in `items` to its index in `#names` and `#fields`. Removed keys stay, so that an
   * iteration can continue from them. A table with a few short keys has no map, and `#names` is searched instead.
   */
  #places: Map<Key, number> | undefined;
  #names: Value[] = [];
  #fields: Value[] = [];
  #removed = 0;
  /** The table's length, as long as its numeric keys have only been 1, 2, 3 … without a gap; otherwise `GAPS`. */
  #dense: number;
  /**
   * The sizes that the array part and the hash part would have in Lua, which determine the length of a table with gaps.
   * `#layout` is created as soon as the size of the array part can depend on the other keys.
   */
  #arraySize: number;
  readonly #hashSize: number;
  #layout: TableLayout | undefined;
  meta: Table | undefined;
  /** The run that has created the table. */
  runNumber = 0;

  /** The default sizes are those of a table whose items were added one by one. */
  constructor(items: Value[] = [], arraySize = grownSizeOf(items.length), hashSize = 0) {
    this.items = items;
    this.#dense = items.length > 0 && items.includes(undefined) ? GAPS : items.length;
    this.#arraySize = arraySize;
    this.#hashSize = hashSize;
  }

  get isReadOnly(): boolean {
    return this.runNumber === SHARED;
  }

  get(key: Key): Value {
    if (typeof key === 'number') {
      const item = this.items[key - 1];
      if (item !== undefined) return item;
    }
    const place = this.#placeOf(key);
    return place === undefined ? undefined : this.#fields[place];
  }

  #placeOf(key: Key): number | undefined {
    if (this.#places !== undefined) return this.#places.get(key);
    const names: readonly Key[] = this.#names;
    const place = names.indexOf(key);
    return place === -1 ? undefined : place;
  }

  set(run: Run, key: Value, value: Value): void {
    const saved = this.runNumber === run.number ? undefined : this.#savedFor(run);
    const { items } = this;
    if (isIndex(key, items.length)) this.#setItem(run, key, value, saved);
    else if (key === items.length + 1 && value !== undefined) {
      run.meter.take(ITEM_BYTES);
      if (key > this.#arraySize) this.#lay(run, key);
      this.#count(key, value);
      items.push(value);
      if (this.#names.length > 0) this.#gather(run, saved);
    } else this.#setField(run, key, value, saved);
    if (value === undefined) this.#layout?.noteNil();
  }

  setMeta(run: Run, meta: Table | undefined): void {
    if (this.runNumber !== run.number) this.#savedFor(run);
    this.meta = meta;
  }

  /** Prepares for a change by a run that has not created the table. */
  #savedFor(run: Run): SavedTable {
    // Checked here so that no library function can bypass it: the next script would see any change to a shared table.
    if (this.isReadOnly) fail(run, READ_ONLY);
    const known = run.savedTables?.get(this);
    if (known !== undefined) return known;
    run.meter.take(SAVED_TABLE_BYTES);
    const saved = { items: new SavedSlots(this.items), fields: new SavedSlots(this.#fields) };
    run.noteChange(this.#undoOf(saved));
    (run.savedTables ??= new Map()).set(this, saved);
    return saved;
  }

  /** Names need no copy, since they are only appended, and `#compact` leaves the former arrays as they are. */
  #undoOf({ items, fields }: SavedTable): () => void {
    const { meta } = this;
    const names = this.#names;
    const nameCount = names.length;
    const places = this.#places;
    const removed = this.#removed;
    const dense = this.#dense;
    const arraySize = this.#arraySize;
    return () => {
      while (names.length > nameCount) {
        noteProgress();
        const name = names.pop();
        places?.delete(name);
        // The layout would keep the key, and what a discarded run has made is not counted for its library.
        if (!isSmall(name)) this.#layout = undefined;
      }
      items.restore();
      this.#fields = fields.restore();
      this.#names = names;
      this.#places = places;
      this.#removed = removed;
      this.#dense = dense;
      this.#arraySize = arraySize;
      this.meta = meta;
      // To the layout, the keys that the run has added are now removed keys. With other sizes it is built again.
      if (this.#layout?.arraySize === arraySize) this.#layout.noteNil();
      else this.#layout = undefined;
    };
  }

  /** Updates `#dense` when an item is added or removed. */
  #count(key: number, value: Value): void {
    if (value === undefined) this.#dense = key === this.#dense ? key - 1 : GAPS;
    else this.#dense = key === this.#dense + 1 ? key : GAPS;
  }

  /** Sets a new field without checks, and without charging the meter. Only for tables that no script has seen. */
  define(name: LuaString, value: Value): void {
    this.#put(name, value);
  }

  /** Removed keys count too, as long as the table or its layout has them. */
  countIn(counter: Counter): void {
    const { table, array, slot, place, layout, node } = KEPT_BYTES;
    counter.bytes += table + place * (this.#places?.size ?? 0);
    counter.count(this.meta);
    for (const values of [this.items, this.#names, this.#fields]) {
      if (values.length > 0) counter.bytes += array + slot * values.length;
      for (const value of values) counter.count(value);
    }
    if (this.#layout === undefined) return;
    const keys = this.#layout.keys as readonly Value[]; // The layout is given only keys of this table.
    counter.bytes += layout + node * keys.length;
    for (const key of keys) counter.count(this.#placeOf(key) === undefined ? key : undefined);
  }

  #setItem(run: Run, key: number, value: Value, saved: SavedTable | undefined): void {
    const { items } = this;
    saved?.items.save(run.meter, items, key - 1);
    if (key > this.#arraySize && items[key - 1] === undefined) this.#lay(run, key);
    if ((value === undefined) !== (items[key - 1] === undefined)) this.#count(key, value);
    items[key - 1] = value;
  }

  #setField(run: Run, key: Value, value: Value, saved: SavedTable | undefined): void {
    if (key === undefined) fail(run, 'table index is nil');
    if (Number.isNaN(key)) fail(run, 'table index is NaN');
    chargeSearch(run, this, key);
    const place = this.#placeOf(key);
    const before = place === undefined ? undefined : this.#fields[place];
    if (typeof key === 'number') this.#dense = GAPS;
    if (before === undefined && !isIndex(key, this.#arraySize)) this.#lay(run, key);
    if (place !== undefined) {
      saved?.fields.save(run.meter, this.#fields, place);
      this.#removed += Number(value === undefined) - Number(before === undefined);
      this.#fields[place] = value;
    } else if (value !== undefined) {
      run.meter.take(FIELD_BYTES);
      this.#put(key, value);
    }
  }

  /**
   * Updates `#layout`, the model of how real Lua would store this table. Must be called before any assignment, even of
   * nil, to an unset key outside the array part.
   */
  #lay({ meter }: Run, key: Value): void {
    if (this.#layout === undefined) {
      const names = this.#names;
      if (typeof key !== 'number' && (this.#arraySize === 0 || names.length < this.#hashSize)) return;
      if (key === this.#dense + 1 && this.#dense !== GAPS && names.length + this.#hashSize === 0) {
        this.#arraySize = grownSizeOf(key);
        return;
      }
      meter.take(LAYOUT_BYTES);
      const hashed = names.filter((name) => !isIndex(name, this.#arraySize));
      const hashSize = Math.max(this.#hashSize, grownSizeOf(hashed.length));
      // The cast is safe, because the layout is given only keys of this table.
      this.#layout = new TableLayout(
        this.#arraySize,
        hashSize,
        (each) => this.get(each as Value) !== undefined,
      );
      for (const name of hashed) if (this.get(name) !== undefined) this.#layout.add(name, meter);
    }
    this.#layout.add(key, meter);
    this.#arraySize = this.#layout.arraySize;
  }

  #put(key: Value, value: Value): void {
    if (this.#removed > 16 && this.#removed > this.#names.length / 2) this.#compact();
    const isLong = typeof key === 'string' && key.length > SEARCHED_BYTES_MAX;
    if (isLong || this.#names.length === SEARCHED_KEYS_MAX) this.#places ??= placesOf(this.#names);
    this.#places?.set(key, this.#names.length);
    this.#names.push(key);
    this.#fields.push(value);
  }

  #compact(): void {
    const names = this.#names;
    const fields = this.#fields;
    this.#names = [];
    this.#fields = [];
    this.#places = undefined;
    this.#removed = 0;
    for (const [place, name] of names.entries()) {
      noteProgress();
      if (fields[place] !== undefined) this.#put(name, fields[place]);
    }
  }

  /** After an append, moves the values of the directly following integer keys from `#fields` to `items`. */
  #gather(run: Run, saved: SavedTable | undefined): void {
    for (;;) {
      noteProgress();
      const place = this.#placeOf(this.items.length + 1);
      const value = place === undefined ? undefined : this.#fields[place];
      if (place === undefined || value === undefined) return;
      saved?.fields.save(run.meter, this.#fields, place);
      this.#fields[place] = undefined;
      this.#removed += 1;
      this.items.push(value);
    }
  }

  /** The number of fields, removed ones included. */
  get fieldsMax(): number {
    return this.#names.length;
  }

  /** `#t`: an n such that t[n] is set and t[n + 1] is nil. If there are several, the one that Lua would find. */
  get length(): number {
    if (this.#dense !== GAPS) return this.#dense;
    return borderOf(this.#arraySize, (key) => this.get(key) !== undefined);
  }

  /** The iteration position after `key`, to be passed to `entryFrom`. Returns -1 if `key` is not in the table. */
  placeAfter(key: Value): number {
    if (key === undefined) return 0;
    const { items } = this;
    if (isIndex(key, items.length)) return key;
    const place = this.#placeOf(key);
    return place === undefined ? -1 : items.length + place + 1;
  }

  /** The first key-value pair with a non-nil value, starting at iteration position `from`. */
  entryFrom(run: Run, from: number): readonly [Value, Value] | undefined {
    const place = this.#placeFrom(run, from);
    return place === -1 ? undefined : [this.keyAt(place), this.valueAt(place)];
  }

  #placeFrom(run: Run, from: number): number {
    const end = this.items.length + this.#names.length;
    for (let place = from; place < end; place += 1) {
      if (this.valueAt(place) !== undefined) return place;
      run.meter.spend(0.1);
    }
    return -1;
  }

  /**
   * The next iteration position with a non-nil value, or -1. A loop over positions is quicker than `entries`, and is
   * charged the same, but it must not change the table.
   */
  nextPlace(run: Run, after = -1): number {
    const place = this.#placeFrom(run, after + 1);
    if (place !== -1) run.meter.spend(1);
    return place;
  }

  keyAt(place: number): Value {
    return place < this.items.length ? place + 1 : this.#names[place - this.items.length];
  }

  valueAt(place: number): Value {
    return place < this.items.length ? this.items[place] : this.#fields[place - this.items.length];
  }

  *entries(run: Run): Generator<readonly [Value, Value]> {
    let entry = this.entryFrom(run, 0);
    while (entry !== undefined) {
      run.meter.spend(1);
      yield entry;
      entry = this.entryFrom(run, this.placeAfter(entry[0]));
    }
  }
}

const isSmall = (key: Value): boolean =>
  typeof key === 'string' ? key.length <= SEARCHED_BYTES_MAX : typeof key === 'number';

function placesOf(names: readonly Value[]): Map<Key, number> {
  const places = new Map<Key, number>();
  names.forEach((name, place) => places.set(name, place));
  return places;
}

/** The type is branded, so that a key for which `isLongKey` is false can still be a `string`. */
export const isLongKey = (key: Value): key is LuaString & { readonly isLong: true } =>
  typeof key === 'string' && key.length > HASHED_BYTES_MAX;

/**
 * Charges for looking up a string key. In V8, long strings of equal length share a hash bucket, and are compared one by
 * one.
 */
export function chargeSearch(run: Run, table: Table, key: Value): void {
  if (typeof key !== 'string') return;
  if (isLongKey(key)) run.meter.read(key.length * (table.fieldsMax + 1));
  flatten(key);
}

type TypeName = 'nil' | 'boolean' | 'number' | 'string' | 'function' | 'table' | 'userdata' | 'thread';

export function typeOf(value: Value): TypeName {
  if (value === undefined) return 'nil';
  if (value instanceof Table) return 'table';
  if (typeof value !== 'object') return typeof value as TypeName; // A value is no symbol and no bigint.
  return value instanceof Null ? 'userdata' : 'thread';
}
