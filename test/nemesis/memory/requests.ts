/** Series whose requests grow: the forms of all commands on data, transactions, scripts and queries. */
import { formsOf, listedForms, rows } from '../../support/largest/forms.ts';
import { shapesOf } from '../../support/largest/shapes.ts';
import { type Command, inputOf, preparationOf, type Series, times } from './series.ts';

/** Of these families, only the listed forms are sent. Their other commands stop, pause or reconfigure a server. */
const WITHOUT_DATA = ['server', 'connection', 'cluster'];

/** `MIGRATE` would dial a host that is named like an argument. */
const isSent = (form: string): boolean => !form.startsWith('migrate') && !form.includes('auth u');

export const formSeries: readonly Series[] = rows.flatMap((spec) =>
  formsOf(spec)
    .filter((form) => isSent(form) && (!WITHOUT_DATA.includes(spec.group) || listedForms.includes(form)))
    .flatMap((form) =>
      shapesOf(form, spec.name.split('|').length)
        // A long argument may be a timeout, and a short one needs no memory.
        .filter(({ name, isRepeating }) => isRepeating ?? (!spec.blocks && /\d{8} times "[A1]"/.test(name)))
        .map((shape) => ({
          family: `${spec.group}, ${shape.isRepeating ? 'many arguments' : 'a long argument'}`,
          name: `${form}, with ${shape.name}`,
          inputsAt: (share: number) => [inputOf(...shape.commandsAt(share))],
        })),
    ),
);

const COMMANDS_MAX = 2 ** 20;

const transactionOf = (name: string, count: number, commandAt: (index: number) => Command): Series => ({
  family: 'transactions of many commands',
  name,
  *inputsAt(share) {
    yield preparationOf(['SET', 'string', 'a'.repeat(100_000)], 'JSON.SET json $ {"a":[]}');
    const commands = times(share * count, (index) => inputOf(commandAt(index)).bytes);
    yield { title: name, bytes: Buffer.concat([inputOf('MULTI').bytes, ...commands, inputOf('EXEC').bytes]) };
  },
});

const transactionSeries: readonly Series[] = [
  transactionOf('SET', COMMANDS_MAX, (index) => `SET k${index} 1`),
  transactionOf('SET of 10 kB', 27_000, (index) => `SET k${index} ${'a'.repeat(10_000)}`),
  transactionOf('HSET of many keys', COMMANDS_MAX, (index) => `HSET h${index} a 1 b 2 c 3`),
  transactionOf('HSET of indexed keys', COMMANDS_MAX / 4, (index) => `HSET indexed${index} _text a${index}`),
  transactionOf('ZADD', COMMANDS_MAX, (index) => `ZADD zset ${index} m${index}`),
  transactionOf('XADD', COMMANDS_MAX, () => 'XADD stream * a 1'),
  transactionOf('SADD of 100 members', 100_000, (index) => [
    'SADD',
    'set',
    ...times(100, (at) => `${index}.${at}`),
  ]),
  transactionOf('GET of 100 kB', 5_500, () => 'GET string'),
  transactionOf('COPY of 100 kB', 3_000, (index) => `COPY string c${index} REPLACE`),
  transactionOf('COMMAND', 2_000, () => 'COMMAND'),
  transactionOf('PUBLISH', COMMANDS_MAX, () => 'PUBLISH a b'),
];

/** `n` grows to the given number. */
const SCRIPTS: readonly (readonly [number, string])[] = [
  [2e7, 'local t = {} for i = 1, n do t[i] = {i} end return #t'],
  [2e7, 'local t = {} for i = 1, n do t["k" .. i] = i end return 1'],
  [2e7, 'local t = {} for i = 1, n do t[i] = i end return t'],
  [2e7, 'local t = {} for i = 1, n do t[i] = "a" end return t'],
  [1e7, 'local t = {} for i = 1, n do t[i] = function() return i end end return 1'],
  [4e6, 'local t = {} for i = 1, n do t[i] = coroutine.create(function() end) end return 1'],
  [2e3, 'local t = {} for i = 1, n do t[i] = string.rep("a", 1e6):upper() end return 1'],
  [2e3, 'local s, t = string.rep("a", 1e6), {} for i = 1, n do t[i] = s .. i end return t'],
  [4e3, 'local a, t = {}, {} for i = 1, 1e4 do a[i] = "a" end for i = 1, n do t[i] = a end return t'],
  [4e7, 'return #cjson.decode("[" .. string.rep("{},", n) .. "1]")'],
  [
    4e3,
    'local a, t = {}, {} for i = 1, 1e4 do a[i] = i end for i = 1, n do t[i] = a end return cjson.encode(t)',
  ],
  [
    4e3,
    'local a, t = {}, {} for i = 1, 1e4 do a[i] = i end for i = 1, n do t[i] = a end return cmsgpack.pack(t)',
  ],
  [1e8, 'return #string.gsub(string.rep("a", n), "a", "bb")'],
  [2e8, 'return redis.call("SET", KEYS[1], string.rep("a", n))'],
  [3e6, 'for i = 1, n do redis.call("SET", "k" .. i, i) end'],
  [3e6, 'for i = 1, n do redis.call("PUBLISH", "a", i) end'],
  [3e3, 'for i = 1, n do redis.pcall("SETRANGE", "r" .. i, 1e5, "a") end'],
];

const scriptSeries: readonly Series[] = SCRIPTS.map(([count, text]) => ({
  family: 'scripts that allocate',
  name: text,
  inputsAt: (share) => [inputOf(['EVAL', `local n = ${Math.ceil(share * count)} ${text}`, '1', 'string'])],
}));

const libraryOf = (body: string): string =>
  `#!lua name=a\nredis.register_function('f', function() ${body} end)`;

/** Texts that are parsed, with a repeated part. */
const TEXTS: readonly (readonly [name: string, count: number, commandOf: (count: number) => Command])[] = [
  ['a script', 262_000, (count) => ['EVAL', `local a ${'a=1 '.repeat(count)}`, '1', 'string']],
  ['a loaded script', 345_000, (count) => ['SCRIPT', 'LOAD', `return {${'{},'.repeat(count)}}`]],
  [
    'a library',
    2.8e6,
    (count) => ['FUNCTION', 'LOAD', 'REPLACE', libraryOf(`return {${'{},'.repeat(count)}}`)],
  ],
  ['a query of words', 4e5, (count) => ['FT.SEARCH', 'index', times(count, (at) => `a${at}`).join('|')]],
  ['a query of tags', 4e5, (count) => ['FT.SEARCH', 'index', `@_tag:{${times(count, String).join('|')}}`]],
  ['a JSON path', 4e5, (count) => ['JSON.GET', 'json', `$[${'0,'.repeat(count)}0]`]],
  [
    'a JSON patch',
    8e6,
    (count) => ['JSON.MERGE', 'json', '$', `{${times(count, (at) => `"${at}":{}`).join()}}`],
  ],
  ['a far offset', 2 ** 29, (count) => `SETRANGE string ${count} a`],
];

const textSeries: readonly Series[] = TEXTS.map(([name, count, commandOf]) => ({
  family: 'texts that are parsed',
  name,
  inputsAt: (share) => [inputOf(commandOf(Math.ceil(share * count)))],
}));

export const requestSeries: readonly Series[] = [
  ...formSeries,
  ...transactionSeries,
  ...scriptSeries,
  ...textSeries,
];
