/** The library `table`. The loops in its functions are charged to the script's meter. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { noteProgress } from '../../../common/progress.ts';
import { functionAt, tableAt, textAt, wholeAt, wholeOr } from './arguments.ts';
import { invoke, isLess, isTrue, textOf } from '../operators.ts';
import { tableOf } from '../allocation.ts';
import {
  fail,
  failInside,
  first,
  type LuaFunction,
  NONE,
  READ_ONLY,
  type Run,
  type Table,
  typeOf,
  type Value,
} from '../values.ts';
import { StringBuilder } from '../lua-string.ts';

/** Moving this many values costs one step. */
const MOVED_A_STEP = 8;

const concat: LuaFunction = (run, ...args) => {
  const separator = args[1] === undefined ? '' : textAt(run, args, 2);
  const values = tableAt(run, args, 1);
  const from = wholeOr(run, args, 3, 1);
  const to = args[3] === undefined ? values.length : wholeAt(run, args, 4);
  const output = new StringBuilder(run, separator);
  for (let at = from; at <= to; at += 1) {
    const part = textOf(values.get(at));
    if (part === undefined)
      fail(run, `invalid value (${typeOf(values.get(at))}) at index ${at} in table for 'concat'`);
    run.meter.spend(1);
    output.add(part);
  }
  return output.end();
};

/** Returns the first argument, which must be a table that is not read-only. */
function changedAt(run: Run, args: readonly Value[]): Table {
  const values = tableAt(run, args, 1);
  if (values.isReadOnly) failInside(run, READ_ONLY);
  return values;
}

function move(run: Run, values: Table, from: number, to: number): void {
  run.meter.spend(1 / MOVED_A_STEP);
  values.set(run, to, values.get(from));
}

const insert: LuaFunction = (run, ...args) => {
  const values = changedAt(run, args);
  const { length } = values;
  if (args.length === 2) values.set(run, length + 1, args[1]);
  else if (args.length !== 3) fail(run, "wrong number of arguments to 'insert'");
  else {
    const place = wholeAt(run, args, 2);
    for (let at = length; at >= place; at -= 1) move(run, values, at, at + 1);
    values.set(run, place, args[2]);
  }
  return NONE;
};

const remove: LuaFunction = (run, ...args) => {
  const values = changedAt(run, args);
  const { length } = values;
  const place = wholeOr(run, args, 2, length);
  if (place < 1 || place > length) return NONE;
  const gone = values.get(place);
  for (let at = place; at < length; at += 1) move(run, values, at + 1, at);
  values.set(run, length, undefined);
  return gone;
};

const maxn: LuaFunction = (run, ...args) => {
  let most = 0;
  for (const [key] of tableAt(run, args, 1).entries(run))
    if (typeof key === 'number' && key > most) most = key;
  return most;
};

const sort: LuaFunction = (run, ...args) => {
  const values = changedAt(run, args);
  const by = args[1] === undefined ? undefined : functionAt(run, args, 2);
  const { site } = run;
  const inside = { ...site, isInside: true };
  const isBefore = (a: Value, b: Value): boolean => {
    run.meter.spend(1);
    if (by !== undefined) return isTrue(first(invoke(run, by, a, b)));
    run.site = inside;
    return isLess(run, a, b);
  };
  const { length } = values;
  run.meter.take(16 * length);
  // Sort a copy, so that a comparison function that reads the table finds it intact. Gaps are compared as nil, which is
  // an error, as in Lua.
  const sorted = Array.from({ length }, (_, at) => {
    noteWork();
    return { value: values.get(at + 1) };
  });
  sorted.sort((a, b) => (isBefore(a.value, b.value) ? -1 : isBefore(b.value, a.value) ? 1 : 0));
  for (const [at, { value }] of sorted.entries()) {
    noteProgress();
    values.set(run, at + 1, value);
  }
  run.site = site;
  return NONE;
};

const foreach: LuaFunction = (run, ...args) => {
  const values = tableAt(run, args, 1);
  const each = functionAt(run, args, 2);
  for (const [key, value] of values.entries(run)) {
    const end = first(invoke(run, each, key, value));
    if (end !== undefined) return end;
  }
  return NONE;
};

const foreachi: LuaFunction = (run, ...args) => {
  const values = tableAt(run, args, 1);
  const each = functionAt(run, args, 2);
  const { length } = values;
  for (let at = 1; at <= length; at += 1) {
    const end = first(invoke(run, each, at, values.get(at)));
    if (end !== undefined) return end;
  }
  return NONE;
};

export const tables = tableOf({
  concat,
  foreach,
  foreachi,
  getn: (run, ...args) => tableAt(run, args, 1).length,
  insert,
  maxn,
  remove,
  setn: (run) => fail(run, "'setn' is obsolete"),
  sort,
});
