/**
 * What each command means, written apart from the code that is judged: `meaning.ts` says in which form. A command or option
 * that is not here has no meaning: whoever judges it has to say `undecided`.
 *
 * Each key holds one kind of value in all of a history: nobody is told WRONGTYPE.
 */
import { type Cell, type Cells, isMortal } from './cells.ts';
import { collections } from './collections.ts';
import { isComplete, isRead } from './command-facts.ts';
import { count, integerOf } from './counters.ts';
import type { Operation } from './history.ts';
import {
  absentBefore,
  type Clock,
  type Command,
  each,
  exactly,
  type Given,
  type Holding,
  listed,
  look,
  one,
  type Table,
  type Told,
  whole,
} from './meaning.ts';
import { evaluated } from './scripts.ts';

/** Undefined: the judge does not know this command, or an option of it. */
export function commandOf(operation: Operation, cells: Cells, clock: Clock): Command | undefined {
  if (!isComplete(operation.command)) return undefined;
  const [name = '', ...args] = operation.command;
  const told = table[name.toUpperCase()]?.({ operation, cells, clock, args });
  return told === undefined ? undefined : whole(told, isRead(operation.command));
}

const table: Table = {
  ...collections,
  EVAL: evaluated,
  GET: (given) => ({
    ...look(given, (before) => before.value ?? null),
    demands: exactly(given, given.operation.reply),
  }),
  STRLEN: (given) => look(given, (before) => before.value?.length ?? 0),
  TYPE: (given) => look(given, (before) => (before.value === undefined ? 'none' : 'string')),
  PTTL: pttl,
  MGET: (given) => ({
    ...each(given, (before) => ({ reply: before.value ?? null, after: before })),
    joined: 'list',
    demands: given.args.flatMap((key, index) => exactly({ args: [key] }, listed(given, index))),
  }),
  EXISTS: (given) => ({
    ...each(given, (before) => ({ reply: before.value === undefined ? 0 : 1, after: before })),
    demands: given.operation.reply === 0 ? absentBefore(given) : [],
  }),
  DEL: remove,
  UNLINK: remove,
  /** What an operator gave up: gone, whatever it was. */
  FORFEIT: (given) => ({
    ...one(given, () => ({ reply: 'OK', after: given.cells.absent })),
    overwrites: true,
    isDeaf: true,
    yields: absentBefore(given),
  }),
  GETDEL: (given) => ({
    ...one(given, (before) => ({ reply: before.value ?? null, after: given.cells.absent })),
    overwrites: true,
    isSilent: given.operation.reply === null,
    demands: exactly(given, given.operation.reply),
    yields: given.operation.reply === null ? [] : absentBefore(given),
  }),
  SET: set,
  SETNX: (given) => {
    const [key = '', value = ''] = given.args;
    const { reply } = given.operation;
    const after = given.cells.of(value);
    return {
      ...one(given, (before) =>
        before.value === undefined ? { reply: 1, after } : { reply: 0, after: before },
      ),
      isSilent: reply === 0,
      demands: reply === 1 ? absentBefore(given) : [],
      yields: reply === 0 ? [] : [[key, value]],
    };
  },
  GETSET: (given) => {
    const [key = '', value = ''] = given.args;
    const after = given.cells.of(value);
    return {
      ...one(given, (before) => ({ reply: before.value ?? null, after })),
      overwrites: true,
      yields: [[key, value]],
      demands: exactly(given, given.operation.reply),
    };
  },
  MSET: mset,
  INCR: (given) => count(given, 1),
  DECR: (given) => count(given, -1),
  INCRBY: (given) => count(given, integerOf(given.args[1])),
  DECRBY: (given) => count(given, -(integerOf(given.args[1]) ?? NaN)),
  APPEND: (given) => ({
    ...one(given, (before) => {
      const value = (before.value ?? '') + (given.args[1] ?? '');
      return { reply: value.length, after: given.cells.of(value, before) };
    }),
    isWild: true,
    mayLeave: (value) => value?.endsWith(given.args[1] ?? '') === true,
  }),
  EXPIRE: (given) => expire(given, 1000),
  PEXPIRE: (given) => expire(given, 1),
  PERSIST: (given) => ({
    ...one(given, (before) =>
      isMortal(before) ? { reply: 1, after: given.cells.of(before.value) } : { reply: 0, after: before },
    ),
    isSilent: given.operation.reply === 0,
  }),
};

function pttl(given: Given): Told {
  const { operation, clock } = given;
  return look(given, (before) => {
    if (before.value === undefined) return -2;
    if (!isMortal(before)) return -1;
    // Asked between `began` and `ended`, of a clock that runs a little differently.
    const least = (before.earliest - operation.ended) * (1 - clock.drift) - clock.earlyMs - 1;
    const most = (before.latest - operation.began) * (1 + clock.drift) + clock.lateMs + 1;
    return { least: Math.max(0, least), most };
  });
}

function remove(given: Given): Told {
  const { reply } = given.operation;
  return {
    ...each(given, (before) => ({
      reply: before.value === undefined ? 0 : 1,
      after: given.cells.absent,
    })),
    overwrites: true,
    isSilent: reply === 0,
    demands: reply === 0 ? absentBefore(given) : [],
    yields: reply === 0 ? [] : absentBefore(given),
  };
}

function mset(given: Given): Told | undefined {
  const { args, cells } = given;
  if (args.length % 2 !== 0) return undefined;
  const pairs: Holding[] = [];
  for (let index = 0; index < args.length; index += 2) pairs.push([args[index] ?? '', args[index + 1]]);
  return {
    parts: pairs.map(([key, value]) => {
      const after = cells.of(value);
      return { key, run: () => ({ reply: 'OK', after }) };
    }),
    joined: 'OK',
    overwrites: true,
    isDeaf: true,
    yields: pairs,
  };
}

interface SetOptions {
  readonly condition?: 'NX' | 'XX';
  readonly get?: true;
  readonly keeps?: true;
  readonly ttlMs?: number;
}

function set(given: Given): Told | undefined {
  const { cells } = given;
  const [key = '', value = ''] = given.args;
  if (given.args.length === 2) return mset(given);
  const options = setOptionsOf(given.args.slice(2));
  if (options === undefined) return undefined;
  const fresh = options.ttlMs === undefined ? cells.of(value) : mortal(given, value, options.ttlMs);
  const { condition, get, keeps } = options;
  const isFree = condition === undefined && keeps === undefined;
  return {
    ...one(given, (before) => {
      const isMet = condition === undefined || (condition === 'NX') === (before.value === undefined);
      const after = keeps === true ? cells.of(value, before) : fresh;
      if (get === true) return { reply: before.value ?? null, after: isMet ? after : before };
      return isMet ? { reply: 'OK', after } : { reply: null, after: before };
    }),
    overwrites: isFree,
    isDeaf: isFree && get === undefined,
    isTicking: options.ttlMs !== undefined,
    ...setOutcome(given, key, value, options),
  };
}

/** What the reply says about whether the value was set, and over what. */
function setOutcome({ operation: { reply }, args }: Given, key: string, value: string, options: SetOptions) {
  const { condition, get } = options;
  if (reply === undefined) return { yields: [[key, value]] as const };
  const wasAbsent = reply === null;
  const isSet = get === true ? condition === undefined || (condition === 'NX') === wasAbsent : !wasAbsent;
  const demands = get === true ? exactly({ args }, reply) : absenceTold(key, condition, isSet);
  return { isSilent: !isSet, demands, yields: isSet ? ([[key, value]] as const) : [] };
}

const absenceTold = (key: string, condition: 'NX' | 'XX' | undefined, isSet: boolean): readonly Holding[] =>
  condition !== undefined && (condition === 'NX') === isSet ? [[key, undefined]] : [];

/** No history lasts until an instant that is named. */
const UNIT_MS: Readonly<Record<string, number>> = { EX: 1_000, PX: 1, PXAT: 0 };

function setOptionsOf(args: readonly string[]): SetOptions | undefined {
  let options: SetOptions = {};
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index]?.toUpperCase();
    if (arg === 'NX' || arg === 'XX') options = { ...options, condition: arg };
    else if (arg === 'GET') options = { ...options, get: true };
    else if (arg === 'KEEPTTL') options = { ...options, keeps: true };
    else {
      const unitMs = UNIT_MS[arg ?? ''];
      const time = integerOf(args[(index += 1)]);
      if (unitMs === undefined || time === undefined || time <= 0) return undefined;
      if (unitMs > 0) options = { ...options, ttlMs: time * unitMs };
    }
  }
  return options;
}

/** A value that goes by itself: not before `earliest`, and by `latest` at the latest. */
function mortal({ operation, cells, clock }: Given, value: string | undefined, ttlMs: number): Cell {
  return cells.of(value, {
    earliest: operation.began + ttlMs * (1 - clock.drift) - clock.earlyMs,
    latest: operation.ended + ttlMs * (1 + clock.drift) + clock.lateMs,
  });
}

function expire(given: Given, unitMs: number): Told | undefined {
  const time = integerOf(given.args[1]);
  // NX, XX, GT and LT have no meaning here.
  if (time === undefined || given.args.length > 2) return undefined;
  const { cells, operation } = given;
  const isOver = time <= 0;
  return {
    ...one(given, (before) => {
      if (before.value === undefined) return { reply: 0, after: before };
      return { reply: 1, after: isOver ? cells.absent : mortal(given, before.value, time * unitMs) };
    }),
    isSilent: operation.reply === 0,
    isTicking: !isOver,
    demands: operation.reply === 0 ? absentBefore(given) : [],
    yields: isOver && operation.reply !== 0 ? absentBefore(given) : [],
  };
}
