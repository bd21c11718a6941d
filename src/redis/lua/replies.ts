/**
 * Converts replies of commands to Lua values and back, for RESP2 and RESP3.
 *
 *     reply   5   "x"   OK          error        null            [1, 2]
 *     value   5   'x'   {ok='OK'}   {err='…'}    false, or nil   {1, 2}
 *
 * After `redis.setresp(3)`, a script also sees maps, sets and doubles, as `{map=…}`, `{set=…}` and `{double=…}`. It can
 * then return booleans, too, which a RESP2 client receives as 1 and 0.
 */
import { bytesOfText } from '../../common/util/short-copy.ts';
import { flat } from '../../common/util/add-to.ts';
import {
  Double,
  Encoded,
  Failure,
  type FailureKind,
  isList,
  type Listing,
  Members,
  NO_LIST,
  OK,
  Pairs,
  PerProtocol,
  type Push,
  type Reply,
  Rows,
  Simple,
} from '../../common/reply.ts';
import { wholeOf } from './libraries/arguments.ts';
import { doubleText } from '../../common/libc/numbers.ts';
import { newRecord, newTable } from './allocation.ts';
import { type Run, Table, type Value } from './values.ts';
import { flatten, literal, type LuaString, newString, StringBuilder, stringOfBytes } from './lua-string.ts';

export const errorTable = (run: Run, text: string): Table =>
  newRecord(run, literal('err'), newString(run, text));

export const statusTable = (run: Run, text: LuaString): Table => newRecord(run, literal('ok'), text);

/** The JavaScript stack usage of each nested reply, in the units of `Run.levels`. */
const LEVELS_A_REPLY = 3;

/** Converts a Unicode string to a Lua string, which has one character for each UTF-8 byte. */
const bytesOf = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');

export function valueOf(run: Run, reply: Reply): Value {
  run.meter.spend(1);
  if (typeof reply === 'number') return reply;
  if (reply === undefined || reply === NO_LIST) return run.protocol === 3 ? undefined : false;
  if (Buffer.isBuffer(reply)) return stringOfBytes(run, reply);
  if (reply instanceof Simple)
    return statusTable(run, reply === OK ? literal('OK') : newString(run, bytesOf(reply.text)));
  if (reply instanceof Failure) return errorTable(run, bytesOf(reply.text));
  return valueOfRare(run, reply);
}

type Rare =
  | bigint
  | Double
  | Encoded
  | PerProtocol
  | Pairs
  | Members
  | Rows
  | Push
  | Listing
  | readonly Reply[];

function valueOfRare(run: Run, reply: Rare): Value {
  if (typeof reply === 'bigint') return Number(reply);
  if (reply instanceof Double) return valueOfDouble(run, reply);
  if (reply instanceof Encoded) return valueOf(run, reply.plain());
  if (reply instanceof PerProtocol) return valueOf(run, reply.in(run.protocol));
  if (reply instanceof Pairs) return valueOfPairs(run, reply);
  if (reply instanceof Members && run.protocol === 3) return valueOfSet(run, reply);
  if (reply instanceof Rows) return valueOfList(run, run.protocol === 3 ? reply.rows : flat(reply.rows));
  return valueOfList(run, isList(reply) ? reply : reply.elements);
}

const valueOfDouble = (run: Run, { value, text }: Double): Value =>
  run.protocol === 3 ? newRecord(run, literal('double'), value) : newString(run, text ?? doubleText(value));

function valueOfSet(run: Run, { elements }: Members): Table {
  const set = newTable(run);
  for (const member of elements) set.set(run, valueOf(run, member), true);
  return newRecord(run, literal('set'), set);
}

function valueOfList(run: Run, replies: readonly Reply[]): Table {
  run.descend(LEVELS_A_REPLY);
  const values = replies.map((reply) => valueOf(run, reply));
  // If the values include nil, `#` depends on the size of the array part, which Valkey allocates to fit exactly.
  const table = newTable(run, values, values.length);
  run.levels -= LEVELS_A_REPLY;
  return table;
}

function valueOfPairs(run: Run, { entries, isNested }: Pairs): Table {
  const named = entries.map(([name, reply]) => {
    run.meter.spend(1);
    return [Buffer.isBuffer(name) ? name : Buffer.from(`${name}`), reply] as const;
  });
  if (run.protocol === 2) return valueOfList(run, isNested ? named : flat<Reply>(named));
  const map = newTable(run);
  for (const [name, reply] of named) map.set(run, valueOf(run, name), valueOf(run, reply));
  return newRecord(run, literal('map'), map);
}

/**
 * The maximum length of a status or error line. A gateway (proxy) treats a line above 64 KiB as a broken connection,
 * and each byte that is not valid UTF-8 becomes a three-byte replacement character.
 */
export const LINE_CHARACTERS_MAX = 21_000;

/** Prepares a status or error line: truncates it, and replaces line breaks, which would end the reply early. */
const line = (text: string): string =>
  Buffer.from(text.slice(0, LINE_CHARACTERS_MAX).replace(/[\r\n]/g, ' '), 'latin1').toString('utf8');

export const failureOf = (text: string, kind?: FailureKind): Failure => new Failure(line(text), kind);

/**
 * The maximum nesting depth of a script's reply; a deeper table is replaced by Redis's error message. The limit stays
 * within what a forwarding server accepts (`resp/sign.ts`), even if a transaction adds a level. It also stops
 * tables that contain themselves.
 */
const DEPTH_MAX = 152;
const tooDeep = new Failure('ERR reached lua stack limit');

/** A reply of a type that only RESP3 has. RESP2 clients get `plain` instead. */
const inThree = (encoded: string, plain: Reply): Encoded =>
  new Encoded(Buffer.from(`${encoded}\r\n`, 'latin1'), 3, () => plain);

const TRUE = inThree('#t', 1);
const FALSE = inThree('#f', 0);

/**
 * A RESP3 big number. Anything but digits becomes a bulk string, because clients and gateways would treat it as a
 * protocol error.
 */
function bigNumberOf(run: Run, text: string): Reply {
  const output = new StringBuilder(run);
  output.addChanged(text, (slice) => slice.replace(/[\r\n]/g, ' '));
  const plain = Buffer.from(output.end(), 'latin1');
  return text.length <= LINE_CHARACTERS_MAX && /^[+-]?\d+$/.test(text) ? inThree(`(${text}`, plain) : plain;
}

/** A RESP3 verbatim string. Its format is cut or padded to three characters. */
function verbatimOf(run: Run, format: string, text: string): Reply {
  run.meter.take(2 * text.length);
  const named = `${format.slice(0, 3).padEnd(3)}:${text}`;
  return inThree(`=${named.length}\r\n${named}`, Buffer.from(text, 'latin1'));
}

/** Converts a script's return value to a reply. `depth` is the number of enclosing replies. */
export function replyOf(run: Run, value: Value, depth = 0): Reply {
  run.meter.spend(1);
  if (typeof value === 'string') {
    run.meter.take(value.length);
    return bytesOfText(value);
  }
  if (typeof value === 'number') return integerOf(value);
  if (typeof value === 'boolean' && run.protocol === 3) return value ? TRUE : FALSE;
  if (!(value instanceof Table)) return value === true ? 1 : undefined;
  return depth === DEPTH_MAX ? tooDeep : replyOfTable(run, value, depth + 1);
}

function integerOf(value: number): Reply {
  const whole = wholeOf(value);
  return Number.isSafeInteger(whole) ? whole : BigInt(whole);
}

/** A reply may repeat one error or status any number of times, and each gets a copy. */
const chargedLine = (run: Run, text: string): string => newString(run, text.slice(0, LINE_CHARACTERS_MAX));

function replyOfTable(run: Run, table: Table, depth: number): Reply {
  const error = fieldOf(table, 'err');
  const status = fieldOf(table, 'ok');
  const double = table.get('double');
  if (typeof error === 'string') return failureOf(chargedLine(run, error));
  if (typeof status === 'string') return new Simple(line(chargedLine(run, status)));
  if (typeof double === 'number') return new Double(double);
  const map = table.get('map');
  const set = table.get('set');
  if (map instanceof Table) return replyOfMap(run, map, depth);
  if (set instanceof Table)
    return new Members([...set.entries(run)].map(([member]) => replyOf(run, member, depth)));
  const large = fieldOf(table, 'big_number');
  const verbatim = table.get('verbatim_string');
  if (typeof large === 'string') return bigNumberOf(run, large);
  const [format, text] =
    verbatim instanceof Table ? [fieldOf(verbatim, 'format'), fieldOf(verbatim, 'string')] : [];
  const isVerbatim = typeof format === 'string' && typeof text === 'string';
  return isVerbatim ? verbatimOf(run, format, text) : replyOfList(run, table, depth);
}

/** An array reply with a table's items, up to the first nil. */
function replyOfList(run: Run, table: Table, depth: number): Reply {
  const replies: Reply[] = [];
  for (let at = 1, item = table.get(1); item !== undefined; at += 1, item = table.get(at)) {
    run.meter.take(16);
    replies.push(replyOf(run, item, depth));
  }
  return replies;
}

/** A map reply. Its keys are converted to strings, because `Pairs` allows no other keys. */
function replyOfMap(run: Run, map: Table, depth: number): Reply {
  const nameOf = (name: Value): Buffer => {
    const found = replyOf(run, name, depth);
    const reply = found instanceof Encoded ? found.plain() : found;
    return Buffer.isBuffer(reply) ? reply : Buffer.from(typeof reply === 'number' ? String(reply) : '');
  };
  return new Pairs([...map.entries(run)].map(([name, value]) => [nameOf(name), replyOf(run, value, depth)]));
}

function fieldOf(table: Table, name: string): Value {
  const value = table.get(name);
  if (typeof value === 'string') flatten(value);
  return value;
}
