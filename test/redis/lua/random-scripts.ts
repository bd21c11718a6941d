/**
 * Random scripts that always end, and whose replies depend on neither the order of fields nor on addresses.
 *
 * Each computes a few expressions, most of them nonsense, and returns what came out or which error it was.
 */
import { below, type Prng } from '../../../src/common/util/prng.ts';

const HEAD = `local show
local function all(...)
  local r = {}
  for i = 1, select('#', ...) do r[i] = show((select(i, ...))) end
  return table.concat(r, ' ')
end
function show(v)
  if type(v) ~= 'table' then
    if type(v) == 'number' then return string.format('%.17g', v) .. '=' .. v end
    return (type(v) == 'function' or type(v) == 'userdata') and type(v) or tostring(v)
  end
  local r = {}
  for i, e in ipairs(v) do r[i] = show(e) end
  return '{' .. table.concat(r, ',') .. '}'
end
local n, s, t, e = 3, 'key=10', {4, 'x', {5}}, {}
local m = setmetatable({7}, {
  __index = function(_, k) return k end, __call = function(_, ...) return ... end, __eq = function() return true end,
  __add = function() return 'add' end, __concat = function() return 'cat' end, __lt = function() return true end,
  __unm = function() return 'unm' end, __tostring = function() return 'm' end})
local function f(a, ...) n = n + 1 return a, ... end
local r = {}
`;

const NUMBERS = ['0', '1', '2', '-1', '3', '0.5', '-2.75', '10', '255', '0x1F', '1e3', '7.25'];
const LARGE = ['1e15', '2^53', '1e100', '1/3', '123456.789', '-1e-7', '1/0', '2^31', '0.1'];
const TEXTS = [
  "''",
  "'a'",
  "'abc'",
  "'10'",
  "' 0x1f '",
  "'a,b;c'",
  "'x = 1, y = 22'",
  "'(a(b)c)'",
  "'1e2'",
  "'A\\0b\\255'",
];
const PIECES = [
  'a',
  '.',
  '%a',
  '%d',
  '%w',
  '%s',
  '[a-c]',
  '[^%d]',
  '%p',
  '(%w',
  ')',
  '()',
  '%1',
  '%b()',
  '%f[%w]',
  '=',
];
const REPEATS = ['', '', '', '*', '+', '-', '?'];
const FORMS = [
  '%d',
  '%5.2f',
  '%g',
  '%s',
  '%q',
  '%x',
  '%-5s|',
  '%05d',
  '%e',
  '%.3s',
  '%c',
  '%i',
  '%+.1f',
  '%%',
  '%G',
  '%o',
];
const OPERATORS = ['+', '-', '*', '/', '%', '^ 2 +', '..', '==', '~=', '<', '<=', '>', '>=', 'and', 'or'];
const STRUCTS = ['b', 'B', 'h', '>H', 'i', 'I3', 'l', 'd', 'f', 's', 'c2', 'x', '!4', '<'];

/** Functions, with the kinds of their arguments: see `argument`. */
const FUNCTIONS = [
  'string.len s',
  'string.sub s n n',
  'string.upper s',
  'string.lower s',
  'string.reverse s',
  'string.byte s n n',
  'string.rep s i',
  'string.char n n',
  'string.find s p n',
  'string.match s p',
  'string.gsub s p s',
  'string.gsub s p t n',
  'string.gsub s p f',
  'string.format F a',
  'string.format F a a',
  'string.find s s n b',
  'string.match s p n',
  'table.concat t s',
  'table.concat t s n n',
  'table.getn t',
  'table.maxn t',
  'table.remove t n',
  'unpack t n n',
  'math.floor n',
  'math.ceil n',
  'math.abs n',
  'math.max n n',
  'math.min n n',
  'math.fmod n n',
  'math.modf n',
  'math.frexp n',
  'math.ldexp n i',
  'math.sqrt n',
  'tonumber a',
  'tonumber s i',
  'type a',
  'select i a a',
  'select n a',
  'rawequal a a',
  'rawget t a',
  'next e',
  'assert a s',
  'error s l',
  'f a a',
  'm a a',
  'pcall f a',
  'pcall a a',
  'cjson.encode a',
  'cjson.decode j',
  'cjson.decode s',
  'cmsgpack.pack a',
  'cmsgpack.unpack s',
  'bit.band n n',
  'bit.bxor n n',
  'bit.lshift n n',
  'bit.arshift n n',
  'bit.rol n n',
  'bit.tohex n n',
  'bit.bnot n',
  'bit.tobit L',
  'struct.pack S a a',
  'struct.unpack S s n',
  'struct.size S',
  'redis.sha1hex s',
  'setmetatable e t',
  'redis.error_reply s',
  'redis.status_reply s',
  'loadstring p',
  'rawset e a a',
  'ipairs a',
  'tostring L',
];
const JSONS = [
  '[1,[2,"a\\\\u00e9"],null]',
  '{"a":{"b":[]}}',
  '[1,2',
  '"x\\\\n"',
  '-1.5e2',
  '[true,false]',
  '{"a" 1}',
  'nul',
];

export class RandomScripts {
  readonly #random: Prng;

  constructor(random: Prng) {
    this.#random = random;
  }

  #one<T>(all: readonly T[]): T {
    return all[below(this.#random, all.length)] as T;
  }

  #some(count: number, make: () => string, between = ', '): string {
    return Array.from({ length: count }, make).join(between);
  }

  next(): string {
    const lines = Array.from({ length: 8 }, () => {
      const body = below(this.#random, 4) === 0 ? this.#block() : `return ${this.#expression(3)}`;
      return `r[#r + 1] = all(pcall(function() ${body} end))`;
    });
    return `${HEAD}${lines.join('\n')}\nreturn r`;
  }

  #block(): string {
    const value = (): string => this.#expression(2);
    return this.#one([
      () => `local a, b = ${value()}, ${value()} a, b = b, a return a, b`,
      () => `for i = ${this.#one(NUMBERS)}, 4 do n = i if i > ${value()} then break end end return n`,
      () =>
        `local c = 0 for k, v in ${this.#one(['ipairs', 'pairs'])}(t) do c = c + 1 end return c, ${value()}`,
      () => `local a = {${value()}, ${value()}} a[${value()}] = ${value()} return a, #t`,
      () => `local i = 0 repeat i = i + 1 local j = i * 2 until j > 5 or ${value()} return i`,
      () => `if ${value()} then return ${value()} elseif ${value()} then return 1 else return ${value()} end`,
      () =>
        `local g = function(a, ...) return select('#', ...), ${value()}, a end return g(${value()}, f(${value()}))`,
      () => `t.x = ${value()} return t.x, t.y.z`,
      () => `n = ${value()} s = ${value()} n, s = 3, 'key=10' return ${value()}`,
    ])();
  }

  #expression(depth: number): string {
    if (depth === 0) return this.#leaf();
    const value = (): string => this.#expression(depth - 1);
    return this.#one([
      () => this.#leaf(),
      () => `(${value()} ${this.#one(OPERATORS)} ${value()})`,
      () => `${value()} ${this.#one(OPERATORS)} ${value()}`,
      () => this.#one(['-', 'not ', '#']) + this.#leaf().replace(/^0$/, '1'),
      () => `{${this.#some(below(this.#random, 4), value)}}`,
      () => this.#call(depth),
      () => this.#call(depth),
      () => this.#call(depth),
      () => `t[${value()}]`,
      () =>
        `${this.#one(['s', 't', 'm', 'e'])}${this.#one(['.x', ':len()', ':upper()', '.y.z', '[1]', '(1)', '[3][1]'])}`,
    ])();
  }

  #leaf(): string {
    return this.#one([
      this.#one(NUMBERS),
      this.#one(TEXTS),
      this.#one(LARGE),
      'n',
      's',
      't',
      'm',
      'e',
      'nil',
      'true',
      'false',
    ]);
  }

  #call(depth: number): string {
    const [name = '', ...kinds] = this.#one(FUNCTIONS).split(' ');
    // Now and then an argument is missing.
    const count = below(this.#random, 8) === 0 ? below(this.#random, kinds.length + 1) : kinds.length;
    return `${name}(${kinds
      .slice(0, count)
      .map((kind) => this.#argument(kind, depth))
      .join(', ')})`;
  }

  #argument(kind: string, depth: number): string {
    if (!'ilL'.includes(kind) && below(this.#random, 12) === 0)
      return this.#leaf().replace(/1e15|2\^53|1e100|1\/0|2\^31/, '4');
    const kinds: Readonly<Record<string, () => string>> = {
      a: () => this.#expression(Math.min(1, depth - 1)),
      b: () => this.#one(['true', 'false']),
      e: () => 'e',
      f: () => this.#one(['f', 'string.upper', 'm', 'error']),
      F: () => `'${this.#some(1 + below(this.#random, 2), () => this.#one(FORMS), ' ')}'`,
      i: () => this.#one(['0', '1', '2', '3', '16']),
      j: () => `'${this.#one(JSONS)}'`,
      l: () => this.#one(['0', '1']),
      L: () => this.#one(LARGE),
      n: () => this.#one(NUMBERS),
      p: () =>
        `'${this.#some(1 + below(this.#random, 3), () => this.#one(PIECES) + this.#one(REPEATS), '')}'`,
      s: () => this.#one([...TEXTS, 's', 'n']),
      S: () => `'${this.#some(1 + below(this.#random, 2), () => this.#one(STRUCTS), '')}'`,
      t: () => this.#one(['t', 'e', '{1, 2, 3}', "{'b', 'a', abc = 'z', a = 1}", '{{}}']),
    };
    return kinds[kind]?.() ?? '';
  }
}
