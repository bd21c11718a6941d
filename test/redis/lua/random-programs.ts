/**
 * Random programs with every kind of statement and expression, nested in each other. Each step leaves a trace in the
 * reply. Many fail, and some never end.
 */
import { below, type Prng } from '../../../src/common/util/prng.ts';

const HEAD = `local trace = {}
local function note(...)
  for i = 1, select('#', ...) do
    local v = select(i, ...)
    trace[#trace + 1] = type(v) == 'table' and '#' .. #v or tostring(v)
  end
  return ...
end
local meta = {__call = function(_, ...) return note('call', ...) end}
for _, event in ipairs{'add', 'sub', 'mul', 'div', 'mod', 'pow', 'unm', 'concat', 'eq', 'lt', 'le', 'index'} do
  meta['__' .. event] = function(a, b) note(event, b) return 2 end
end
meta.__newindex = function(_, k, v) note('newindex', k, v) end
local m, m2, n = setmetatable({}, meta), setmetatable({}, meta), 1
local o = {3, 4, x = 5, get = function(self, ...) return self.x, ... end}
local function blame(level) error('blamed', level) end
`;

const CONSTANTS = ['0', '1', '2', '3', '-0', '0.5', "'7'", "'x'", 'nil', 'true', 'false'];
const OPERATORS = ['+', '-', '*', '/', '%', '^', '..', '==', '~=', '<', '<=', '>', '>=', 'and', 'or'];

interface Scope {
  readonly names: string[];
  readonly depth: number;
  readonly isInLoop: boolean;
  readonly hasVarargs: boolean;
}

export class RandomPrograms {
  readonly #random: Prng;
  #names = 0;

  constructor(random: Prng) {
    this.#random = random;
  }

  /** The text of a function's body. */
  next(): string {
    const scope = { names: ['n'], depth: 3, isInLoop: false, hasVarargs: true };
    const attempts = this.#some(4, () => `note(pcall(${this.#function(scope)}, 1, 'b'))`, '\n');
    return `${HEAD}${attempts}\nreturn table.concat(trace, ' ')`;
  }

  #one<T>(all: readonly T[]): T {
    return all[below(this.#random, all.length)];
  }

  #some(count: number, make: () => string, between = ', '): string {
    return Array.from({ length: count }, make).join(between);
  }

  #upTo(most: number, make: () => string): string {
    return this.#some(below(this.#random, most + 1), make);
  }

  /** Some names hide earlier ones. */
  #fresh(count: number): string[] {
    return Array.from({ length: count }, () => `v${(this.#names += 1) % 50}`);
  }

  #function(around: Scope): string {
    const names = this.#fresh(below(this.#random, 3));
    const hasVarargs = below(this.#random, 2) === 0;
    const body = this.#block(
      { ...around, isInLoop: false, hasVarargs },
      hasVarargs ? [...names, 'arg'] : names,
    );
    return `function(${[...names, ...(hasVarargs ? ['...'] : [])].join(', ')}) ${body} end`;
  }

  /** `tail` sees the block's variables, as the test of `repeat` does. */
  #block(around: Scope, names: readonly string[] = [], tail = (_: Scope) => ''): string {
    const scope = { ...around, names: [...around.names, ...names], depth: around.depth - 1 };
    const statements = this.#some(1 + below(this.#random, 4), () => this.#statement(scope), ';\n');
    const end = this.#one([
      () => '',
      () => '',
      () => (scope.isInLoop ? 'break' : ''),
      () => `return ${this.#values(scope)}`,
    ])();
    return `${statements};\n${end} ${tail(scope)}`;
  }

  #values(scope: Scope): string {
    return this.#upTo(3, () => this.#expression(scope, 2));
  }

  #statement(scope: Scope): string {
    const value = (): string => this.#expression(scope, 2);
    const declared = (names: readonly string[], text: string): string => {
      scope.names.push(...names);
      return text;
    };
    const locals = (count: number): string => {
      const [names, values] = [this.#fresh(count), this.#values(scope)];
      return declared(names, `local ${names.join(', ')}${values && ` = ${values}`}`);
    };
    const place = (): string =>
      this.#one([
        () => this.#one(scope.names),
        () => this.#one(scope.names),
        () => `o[${value()}]`,
        () => this.#one(['o.x', 'o.y', 'm.x', 'm[1]', 'o.x', 'o.y', 'n.x', 'global']),
      ])();
    const simple = [
      () => locals(1),
      () => locals(this.#one([2, 3, 3, 40])),
      () => `${place()} = ${value()}`,
      () => `${this.#some(1 + below(this.#random, 3), place)} = ${value()}, ${value()}`,
      () => `note(${this.#values(scope)})`,
      () => `note(${this.#upTo(6, () => this.#one(scope.names))})`,
    ];
    return this.#one(scope.depth <= 0 ? simple : [...simple, ...this.#compound(scope)])();
  }

  #compound(scope: Scope): readonly (() => string)[] {
    const value = (): string => this.#expression(scope, 1);
    const loop = { ...scope, isInLoop: true };
    const [name, other] = this.#fresh(2);
    const range = (): string =>
      this.#one(['1, 3', '3, 1, -1', "'1', n", `1, 2, ${value()}`, `${value()}, 2`]);
    const iterated = (): string =>
      this.#one(['ipairs(o)', 'next, {1, 2}', "('ab'):gmatch('.')", 'm', value()]);
    return [
      () => `do ${this.#block(scope)} end`,
      () => `if ${value()} then ${this.#block(scope)} end`,
      () =>
        `if ${value()} then ${this.#block(scope)} elseif ${value()} then ${this.#block(scope)} else ${this.#block(scope)} end`,
      () => `while #trace % 5 ~= 0 do note(0) ${this.#block(loop)} end`,
      () =>
        `repeat note(1) ${this.#block(loop, [], (inner) => `until #trace % 3 == 0 or ${this.#one(inner.names)}`)}`,
      () => `for ${name} = ${range()} do ${this.#block(loop, [name])} end`,
      () => `for ${name}, ${other} in ${iterated()} do ${this.#block(loop, [name, other])} end`,
      () =>
        `for ${name} = 1, 2 do o[${name}] = function() ${name} = ${name} + 1 return ${name} end end note(o[1](), o[2](), o[1]())`,
      () => `note(pcall(${this.#function(scope)}, ${value()}))`,
      () => `note(pcall(coroutine.wrap(${this.#function(scope)}), ${value()}))`,
      () => {
        scope.names.push(name);
        return `local function ${name}${this.#function(scope).slice('function'.length)} note(pcall(${name}))`;
      },
    ];
  }

  #expression(scope: Scope, depth: number): string {
    const leaves = [
      () => this.#one(CONSTANTS),
      () => this.#one(['m', 'm2', 'n', 'n', 'o.x', 'ARGV[1]', '#KEYS']),
      () => this.#one(scope.names),
      () => (scope.hasVarargs ? '...' : '2'),
    ];
    if (depth === 0) return this.#one(leaves)();
    const value = (): string => this.#expression(scope, depth - 1);
    const entry = (): string => this.#one(['', '', 'x = ', '[1] = ', `[${value()}] = `]) + value();
    return this.#one([
      ...leaves,
      () => `(${value()})`,
      () => `${value()} ${this.#one(OPERATORS)} ${value()}`,
      () => `(${this.#one(['m', 'n', '3'])} ${this.#one(OPERATORS)}\n${this.#one(['m2', 'n', value()])})`,
      () => `${this.#one(['- ', 'not ', 'not ', '#'])}${this.#one(['m', value()])}`,
      () => `{${this.#upTo(4, entry)}}`,
      () => `${this.#one(['o', 'm', 'o', `(${value()})`])}[${value()}]`,
      () => `${this.#one(['note', 'note', 'm', 'o:get', 'unpack(o) and note'])}(${this.#upTo(4, value)})`,
      () => `(function() n = 2 return ${this.#one(scope.names)} end)()`,
      () =>
        this.#one([
          "('a'):rep(2)",
          'unpack(o)',
          "redis.call('incr', KEYS[1])",
          this.#one(['blame(1)', 'blame(2)', 'n()', 'o:none()', 'missing', 'coroutine.yield(1)']),
        ]),
    ])();
  }
}
