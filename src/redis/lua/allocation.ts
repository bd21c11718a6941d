/**
 * Makes every table that a script can hold, and every built-in function that keeps values, and charges for them
 * (protocol, L14). A table charges for its own growth. Strings are made in `lua-string.ts`.
 */
import { constantOf, type LuaString } from './lua-string.ts';
import { FIELD_BYTES, ITEM_BYTES, type LuaFunction, type Run, SHARED, Table, type Value } from './values.ts';

const TABLE_BYTES = 64;

/** Creates a table for a script, and charges the meter for it. */
export function newTable(run: Run, items: Value[] = [], arraySize?: number, hashSize?: number): Table {
  run.meter.take(TABLE_BYTES + ITEM_BYTES * items.length);
  const table = new Table(items, arraySize, hashSize);
  table.runNumber = run.number;
  return table;
}

/** Creates a table with one field, such as `{ok = 'OK'}`. */
export function newRecord(run: Run, name: LuaString, value: Value): Table {
  run.sizeMeter.take(TABLE_BYTES + FIELD_BYTES);
  const table = new Table();
  table.runNumber = run.number;
  table.define(name, value);
  return table;
}

/** Creates the table of a command's keys or arguments. */
export function tableOfArguments(run: Run, args: readonly Buffer[]): Table {
  const table = new Table(run.argConverter.textsOf(run, args), args.length);
  table.runNumber = run.number;
  return table;
}

/** The fields of a built-in table. */
export type Fields = Readonly<Record<string, Value | string>>;

/** Creates a built-in table, which no run pays for. `shared` makes it read-only. */
export function tableOf(fields: Fields): Table {
  const table = new Table();
  for (const [name, value] of Object.entries(fields))
    table.define(constantOf(name), typeof value === 'string' ? constantOf(value) : value);
  return table;
}

export function shared(table: Table): Table {
  table.runNumber = SHARED;
  return table;
}

/** A built-in function that was made in a run, such as an iterator. */
export type Holder = LuaFunction & { held?: () => readonly Value[] };

const HOLDER_BYTES = 140;

/** Charges for such a function, and names the values that it keeps, which count for a library that keeps it. */
export function newHolder(run: Run, held: () => readonly Value[], called: Holder): LuaFunction {
  run.sizeMeter.take(HOLDER_BYTES);
  called.held = held;
  return called;
}
