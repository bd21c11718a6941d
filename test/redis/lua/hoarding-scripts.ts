/**
 * Random scripts and functions that build strings and tables, and keep more of them than a small server can hold.
 *
 * Each takes a source string, passes it through a few operations, and keeps the result, again and again. Then it reads
 * what it has kept. A script does all that in one run, and a function a little in each of many calls.
 */
import { below, type Prng } from '../../../src/common/util/prng.ts';

/** Strings of about `n` bytes. */
const SOURCES = [
  `('a'):rep(n)`,
  `('\\0'):rep(n)`,
  `('Ab "c/\\n'):rep(n / 8)`,
  `('%0'):rep(n / 2)`,
  `('1'):rep(n)`,
  `'[' .. ('{},'):rep(n / 3) .. '1]'`,
  `'{"id":"' .. ('i'):rep(36) .. '","text":"' .. ('t'):rep(n) .. '"}'`,
  `'["' .. ('\\\\n'):rep(n / 2) .. '"]'`,
  `('\\145'):rep(100) .. ('\\144'):rep(n)`,
  `(function() local s = '' for i = 1, math.min(n, 3000) do s = s .. 'x' end return s end)()`,
  `ARGV[2]`,
];

/** Make a string from the string `s` and the number `i`. */
const OPERATIONS = [
  's .. i',
  'i .. s',
  's .. s',
  's:sub(2)',
  's:sub(1, 40)',
  '(s .. i):sub(-40)',
  's:sub(1, #s / 2 + 1)',
  `(s .. i):match(('.'):rep(20)) or s`,
  `select(3, (s .. i):find('^(..............)')) or s`,
  `(s .. i):gmatch(('.'):rep(20))() or s`,
  `s:gsub('^.', '%0%0')`,
  `s:gsub('.', '%0%0%0')`,
  `('abc'):gsub('.', {a = s, b = s})`,
  `(s .. i):gsub('^.*$', function(all) return all:sub(1, 30) end)`,
  `('x'):rep(50):gsub('x', function() return s end)`,
  's:upper()',
  's:lower()',
  's:reverse()',
  's:rep(7)',
  `string.format('%q', s)`,
  `string.format('%s%d%s', s, i, s)`,
  `string.format('%.30s', s .. i)`,
  'string.char(s:byte(1, 7000))',
  'string.dump(function() end)',
  'tostring(s)',
  'tostring({}) .. bit.tohex(i) .. (tonumber(s) or 0)',
  'table.concat({s, i, s}, s)',
  `table.concat({'', s .. i})`,
  'cjson.encode(s)',
  'cjson.encode({s, {[s] = s}})',
  `cjson.decode('["' .. ('i'):rep(36) .. '",' .. cjson.encode(s) .. ']')[1]`,
  'cjson.decode(cjson.encode(s))',
  'cmsgpack.pack(s, {s, i})',
  `cmsgpack.unpack(cmsgpack.pack(('i'):rep(36), s))`,
  `select(2, cmsgpack.unpack_one(cmsgpack.pack(s)))`,
  `select(2, cmsgpack.unpack_limit(cmsgpack.pack(('i'):rep(36), s), 1))`,
  `struct.pack('c0sI', s, s, i)`,
  `struct.unpack('c20', s .. ('p'):rep(20))`,
  `struct.unpack('s', ('i'):rep(36) .. '\\0' .. s)`,
  'select(2, pcall(error, s .. i))',
  'select(2, pcall(function() error(s) end))',
  `select(2, pcall(assert, false, ('i'):rep(36) .. '\\0' .. s))`,
  'select(2, pcall(function() return _G[s] end))',
  'select(2, xpcall(function() error({s}) end, function(e) return e[1] .. i end))',
  'select(2, pcall(coroutine.wrap(function() error(s) end)))',
  `select(2, loadstring(s:sub(1, 30000) .. '"', s .. i))`,
  `loadstring('return "0123456789abcdef" --' .. ('-'):rep(math.min(#s, 30000)))()`,
  'redis.error_reply(s).err',
  'redis.status_reply(s .. i).ok',
  'redis.sha1hex(s)',
  'redis.log(redis.LOG_WARNING, s, s) or s',
  `redis.call('ECHO', s)`,
  `redis.pcall('ECHO', s, s).err`,
  `redis.call('SET', KEY, s) and redis.call('GET', KEY)`,
  `redis.call('SET', KEY, s) and redis.call('MGET', KEY, KEY, KEY)[2]`,
  `redis.call('PUBLISH', 'channel', s) .. ''`,
];

/** Make any value from the string `s` and the number `i`. */
const VALUES = [
  ...Array.from({ length: 8 }, () => 's'),
  '{}',
  '{s}',
  '{name = s, [i] = true}',
  '{[s .. i] = true}',
  '{s:byte(1, 5000)}',
  'setmetatable({}, {__index = {s}})',
  `(function() local t = {1, x = 1} t[s .. i] = 1 t[s .. i] = nil return t end)()`,
  `(function(...) return arg end)(s, i)`,
  `(function() local t = {s .. 2, s .. 1} table.sort(t) table.insert(t, 1, s) table.remove(t) return t end)()`,
  'function() return s, i end',
  `s:gmatch('.')`,
  'select(2, pcall(cjson.decode, s))',
  '{pcall(cmsgpack.unpack, s)}',
  'redis.status_reply(s)',
  'redis.error_reply(s)',
  '{big_number = s}',
  `{verbatim_string = {format = 'txt', string = s}}`,
  `redis.call('PING')`,
  '_G',
  `loadstring('return 1', s)`,
  'coroutine.create(function() return s end)',
  `(function() local f = coroutine.wrap(function(...) coroutine.yield() end) f(s) return f end)()`,
  `(function() local f = coroutine.wrap(function(x) for _ in next, {x} do x = nil coroutine.yield() end end) f(s) return f end)()`,
];

/** Keep the value `v` in the table `kept`, or in the variable `last`. */
const KEEPINGS = [
  'kept[#kept + 1] = v',
  'kept[#kept + 1] = v',
  'table.insert(kept, v)',
  `kept['k' .. i] = v`,
  'rawset(kept, v, i)',
  'last = {v, last}',
  'local before = last last = function() return v, before end',
  `last = (last or '') .. tostring(v)`,
];

/** Read what has been kept. `first` and `after` select a few items. */
const READINGS = [
  'return #kept',
  'return kept',
  'return {last, unpack(kept, first, after)}',
  `for i = first, after do local _ = type(kept[i]) == 'string' and kept[i]:byte(5) end`,
  'local set = {} for i = first, after do set[kept[i] or 0] = true end',
  'return kept[first] == kept[after], select(2, pcall(table.sort, kept))',
  'return #select(2, pcall(table.concat, kept))',
  'return #select(2, pcall(cjson.encode, {kept, last}))',
  'return #cmsgpack.pack(kept, last)',
  `return redis.pcall('RPUSH', KEY, unpack(kept, first, after))`,
  'error(last or kept[first])',
];

const SCRIPT_SIZES = [20, 300, 16_000, 100_000, 900_000, 12e6, 30e6, 45e6];

/** Most calls stay below the mebibyte at which the memory is measured. */
const FUNCTION_SIZES = [300, 16_000, 30_000, 60_000, 60_000, 100_000, 100_000, 12e6];

const ARGUMENT_BYTES_MAX = 100_000;

/** Twice the heap of a server of 512 MiB. */
const WANTED_BYTES = 512 << 20;
const CALLS_MAX = 8_000;

/** One more than the runs after which a script is translated. */
const WARM_UPS = 101;

export interface Hoard {
  readonly text: string;
  /** To be sent in this order. */
  readonly commands: readonly (readonly string[])[];
  /** How many commands may be sent at once, without being cut off for unread replies. */
  readonly batch: number;
}

export function hoardOf(random: Prng): Hoard {
  const pick = <T>(items: readonly T[]): T => items[below(random, items.length)];
  const [isScript, hasKey, isHot, isProtected] = [3, 2, 2, 4].map((odds) => below(random, odds) === 0);
  const isFunction = !isScript;
  const source = pick(SOURCES);
  const bytes = Math.min(
    pick(isFunction ? FUNCTION_SIZES : SCRIPT_SIZES),
    source === 'ARGV[2]' ? ARGUMENT_BYTES_MAX : Infinity,
  );
  const steps = Array.from({ length: 1 + below(random, 2) }, () => `s = ${pick(OPERATIONS)}`);
  // An operation may return its operand, which takes memory only if that is a copy.
  const fresh = pick(['source', 'source:reverse()', `redis.call('ECHO', source)`]);
  const round = `local s = ${fresh} ${steps.join(' ')} local v = ${pick(VALUES)} ${pick(KEEPINGS)}`;
  const reading = pick(READINGS);
  const body = `
    local rounds, n, KEY = tonumber(ARGV[1]), ${bytes}, KEYS[1] or 'undeclared'
    if rounds == 0 then return end
    local source, first = ${source}, count + 1
    for i = first, count + rounds do ${isProtected ? `pcall(function() ${round} end)` : round} end
    count = count + rounds
    local after = math.min(count, first + 5000)
    ${reading}`;
  // A script is translated only if its text is long enough for its JavaScript.
  const head = `local kept, last, count = {}, nil, 0 --${'-'.repeat(isHot ? 5_000 : 0)}\n`;
  const text = isFunction
    ? `#!lua name=hoard\n${head}redis.register_function('hoard', function(KEYS, ARGV) ${body} end)`
    : head + body;
  const arg = source === 'ARGV[2]' ? 'a'.repeat(bytes) : '';
  const callOf = (rounds: number): readonly string[] => [
    ...(isFunction ? ['FCALL', 'hoard'] : ['EVAL', text]),
    ...(hasKey ? ['1', 'declared'] : ['0']),
    `${rounds}`,
    rounds === 0 ? '' : arg,
  ];
  const rounds = Math.ceil(WANTED_BYTES / Math.max(bytes, 300));
  const calls = isFunction ? Math.min(rounds, pick([10, CALLS_MAX, CALLS_MAX, CALLS_MAX])) : 1;
  const commands = [
    ...(isFunction ? [['FUNCTION', 'LOAD', 'REPLACE', text]] : []),
    ...Array.from({ length: isHot ? WARM_UPS : 0 }, () => callOf(0)),
    ...Array.from({ length: calls }, () => callOf(Math.ceil(rounds / calls))),
  ];
  return { text, commands, batch: calls > 1_000 && !/^return (kept$|\{)/.test(reading) ? 25 : 1 };
}
