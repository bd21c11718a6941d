/**
 * Seeded commands for the comparison with Redis: all data commands of the registry, with arguments from the corners.
 * A command whose arguments are keys and values needs no line here: Redis says where the keys are.
 *
 * Two things must not depend on the moment. A relative time is never given twice, so that no two
 * instants lie within the jitter between two clocks; and absolute ones lie far in the past or the
 * future. Times that are valid but beyond what a double holds exactly are left out but for the
 * greatest, which both sides know.
 */
import { payloadOf } from '../../../src/redis/dumps/payload.ts';
import { foundBy } from '../../../src/redis/commands/check.ts';
import { commands, type CommandSpec } from '../../../src/redis/commands/registry.ts';
import { below, type Prng } from '../../../src/common/util/prng.ts';
import { ONLY_IN_REDIS } from '../../support/only-in-redis.ts';
import { bitFieldMakers } from './random-bit-fields.ts';
import { geoMakers } from './random-geo.ts';
import { hyperLogLogMakers } from './random-hyperloglogs.ts';
import { fieldMakers } from './random-fields.ts';
import { listMakers } from './random-lists.ts';
import { setMakers } from './random-sets.ts';
import { sortedSetMakers } from './random-sorted-sets.ts';
import { sortingMakers } from './random-sorting.ts';
import { streamMakers } from './random-streams.ts';

const bytes = (...texts: readonly string[]): readonly Buffer[] => texts.map((text) => Buffer.from(text));
const args = (text: string): readonly Buffer[] => bytes(...text.split(' '));

export const keys: readonly Buffer[] = [
  ...bytes('', 'a', 'b', 'counter', 'float', 'a key with blanks'),
  Buffer.from([0, 255, 13, 10]),
];

const integers = [
  ...args('0 1 -1 2 10 100 -100 007 -0 +1 1.5 abc 0x10 9223372036854775807 -9223372036854775808'),
  ...args('9223372036854775806 9223372036854775808 -9223372036854775809 99999999999999999999'),
  ...args('9007199254740991 9007199254740993 -9007199254740993 999999999999999 1000000000000000'),
  ...bytes('', ' 1', '1 '),
];

const floats = [
  ...args('0 0.1 0.2 1.5 -1.25 3.0e3 1e-5 -1e-20 1. .5 +5 1e4000 -1e4000 1e4932 1e4933 1e-4960 1e-4940'),
  ...args('inf -inf Infinity nan 0x1p3 0x.8 0x 1e -0 00012 1_0 1e99999999999 0e99999999'),
  ...args('123456789012345678901234567890 0.1234567890123456789 5.0000000000000000000001'),
  ...args('9223372036854775807 18446744073709551617 0x1.fffffffffffffffffp0'),
];

const values: readonly Buffer[] = [
  ...bytes('', 'x', 'hello world', 'é', 'y'.repeat(100)),
  Buffer.from([0, 255, 13, 10, 0]),
  ...integers,
  ...floats,
];

const offsets = [...args('0 1 5 30 100 -1 -2 -5 -100 a 1.0'), ...bytes('')];
const farOffsets = args('9223372036854775807 -9223372036854775808 9223372036854775808 600000000');

const badTimes = [...args('0 -1 abc 1.5 -9223372036854775808 9223372036854775808'), ...bytes('', ' 1')];
const badSeconds = [...badTimes, ...args('9223372036854775807 9223372036854776 -9223372036854776')];
const badRelativeMs = [...badTimes, ...args('9223372036854775807')];
const absoluteSeconds = args('1 1000 4102444800 4102444801 5000000000 -5');
const absoluteMs = args('1 1000 4102444800000 4102444800499 4102444800500 9223372036854775807 -5');

const fields = [...args('f1 f2 f3 f4 10 field'), ...bytes('', '\xff\0')];
const goodArgs = args('NX xx GET get keepttl');
const badArgs = [...args('Gt lt PERSIST foo N EX px'), ...bytes('')];
const conditions = args('NX xx Gt lt GT LT');
const badConditions = bytes('foo', 'x\r\ny', '');

export interface RandomCommands {
  next(): readonly Buffer[];
}

/** `namesDatabases`: also of other databases than that in which the command runs, up to 2. */
export function randomCommands(random: Prng, namesDatabases = true): RandomCommands {
  const draw = drawFrom(random);
  const anyKey = (): Buffer => draw.pick(keys);
  const makers = {
    ...plainMakers(draw),
    ...makersOf(draw, namesDatabases),
    ...fieldMakers(draw, anyKey),
    ...listMakers(draw, anyKey),
    ...setMakers(draw, anyKey),
    ...sortedSetMakers(draw, anyKey),
    ...sortingMakers(draw, anyKey),
    ...bitFieldMakers(draw, anyKey),
    ...geoMakers(draw),
    ...streamMakers(draw, anyKey),
    ...hyperLogLogMakers(draw, anyKey),
  };
  // What has most to go wrong comes more often.
  const often = ['set', 'set', 'set', 'incrbyfloat', 'incrbyfloat', 'pexpireat', 'pexpireat', 'incrby'];
  const names = [...Object.keys(makers), ...often];
  /** Now and then an argument too few, or one too many. */
  const spoil = (args: readonly Buffer[]): readonly Buffer[] =>
    draw.chance(50) ? args.slice(0, -1) : [...args, draw.pick(integers)];
  return {
    next: () => {
      const name = draw.pick(names);
      const args = makers[name]?.() ?? [];
      const spelling = draw.chance(50) ? name.toUpperCase() : name;
      // Without its count, SPOP takes any member.
      const isSpoiled = name !== 'spop' && draw.chance(5);
      return [Buffer.from(spelling), ...(isSpoiled ? spoil(args) : args)];
    },
  };
}

export type Args = readonly Buffer[];

export interface Draw {
  pick<T>(from: readonly T[]): T;
  chance(percent: number): boolean;
  /** Up to so many times what `make` makes. */
  some(make: () => Args, most: number): Args;
  /** A time counted from now: never the same twice, and far from every other. */
  relative(unitMs: 1 | 1000): Buffer;
}

export function drawFrom(random: Prng): Draw {
  let relativeTimes = 0;
  const pick = <T>(from: readonly T[]): T => from[below(random, from.length)] as T; // No list here is empty.
  const chance = (percent: number): boolean => below(random, 100) < percent;
  return {
    pick,
    chance,
    some: (make, most) => Array.from({ length: below(random, most + 1) }, make).flat(),
    relative: (unitMs) => {
      if (chance(15)) return pick(unitMs === 1 ? badRelativeMs : badSeconds);
      relativeTimes += 1;
      return Buffer.from(String((100_000 * relativeTimes) / unitMs));
    },
  };
}

export type Makers = Readonly<Record<string, () => Args>>;

/**
 * OBJECT, MEMORY and DUMP tell how a value is kept, which is not as in Redis. Scripts have texts of their own, and a real Redis
 * would wait. Valkey has none of the modules.
 */
const isCompared = ({ name, kind, group, subcommands, blocks }: CommandSpec): boolean =>
  ['read', 'write'].includes(kind) &&
  subcommands === undefined &&
  !(
    blocks !== undefined ||
    ['scripting', 'stream', 'json', 'bloom', 'timeseries', 'vectorset'].includes(group) ||
    name.startsWith('ft.') ||
    ['dump', 'migrate', 'swapdb'].includes(name) ||
    ONLY_IN_REDIS.has(name)
  );

const plainMakers = (draw: Draw): Makers =>
  Object.fromEntries(commands.filter(isCompared).map((spec) => [spec.name, () => plainArgs(spec, draw)]));

/** Keys where Redis says so, values elsewhere; of a command that takes any number, up to three more. */
function plainArgs({ arity, keys: searches }: CommandSpec, { pick }: Draw): Args {
  const count = arity < 0 ? pick([0, 1, 2, 3]) - arity : arity;
  const places = Array.from({ length: count }, () => Buffer.alloc(0));
  const ofKeys = searches.flatMap((search) => foundBy(search, places));
  return places.slice(1).map((place) => pick(ofKeys.includes(place) ? keys : values));
}

/** Where most values would only be refused, or a time must not come twice. */
function makersOf({ pick, chance, some, relative }: Draw, namesDatabases: boolean): Makers {
  const key = (): Buffer => pick(keys);
  const value = (): Buffer => pick(values);
  const offset = (): Buffer => pick(chance(10) ? farOffsets : offsets);
  const seconds = (): Buffer => pick(chance(10) ? badSeconds : absoluteSeconds);
  const ms = (): Buffer => pick(chance(10) ? badTimes : absoluteMs);
  const arg = (text: string): Buffer => Buffer.from(text);
  const timeOption = (): Args =>
    pick([
      () => [arg('ex'), relative(1000)],
      () => [arg('PX'), relative(1)],
      () => [arg('exAT'), seconds()],
      () => [arg('PXAT'), ms()],
    ])();
  const setOption = (): Args => (chance(30) ? timeOption() : [pick(chance(90) ? goodArgs : badArgs)]);
  const comparison = (): Args => (chance(20) ? [arg('IFEQ'), pick(args('0 1 x'))] : []);
  const getexOption = (): Args => [pick([...badArgs, arg('persist')])];
  const bit = (): Buffer => pick(chance(90) ? args('0 1 7 8 9 15 40 63 100 799') : farOffsets.slice(0, 3));
  const database = (): Buffer => pick(args('0 1 2 0 1 2 -1 16 x 4294967296'));
  const unit = (): Args => (chance(50) ? [pick(chance(90) ? args('BIT byte Bit') : badArgs)] : []);
  const positions = (): Args =>
    pick([() => [], () => [offset()], () => [offset(), offset()], () => [offset(), offset(), ...unit()]])();
  const lcsOption = (): Args =>
    chance(40)
      ? [arg('minmatchlen'), pick(args('0 1 3 -1 x'))]
      : [pick(args('IDX LEN withmatchlen WITHMATCHLEN foo'))];
  const field = (): Buffer => pick(fields);
  const scanOption = (): Args => [
    pick(args('MATCH match COUNT TYPE NOVALUES noscores')),
    ...(chance(90) ? [pick(args('* f* ?1 [a-f]* 1000 x 0'))] : []),
  ];
  const condition = (): Args =>
    chance(70) ? [pick(conditions)] : some(() => [pick(chance(80) ? conditions : badConditions)], 2);
  return {
    set: () => [key(), value(), ...(chance(50) ? [...comparison(), ...some(setOption, 3)] : [])],
    msetex: () => [pick(args('2 2 2 2 1 9 0 x')), key(), value(), key(), value(), ...some(setOption, 2)],
    delifeq: () => [key(), pick(args('0 1 x'))],
    setex: () => [key(), relative(1000), value()],
    psetex: () => [key(), relative(1), value()],
    getex: () => [key(), ...(chance(60) ? timeOption() : some(getexOption, 2))],
    mset: () => [key(), value(), ...some(() => [key(), value()], 2), ...(chance(10) ? [key()] : [])],
    incrby: () => [key(), pick(integers)],
    decrby: () => [key(), pick(integers)],
    incrbyfloat: () => [key(), pick(floats)],
    getrange: () => [key(), offset(), offset()],
    substr: () => [key(), offset(), offset()],
    setrange: () => [key(), offset(), value()],
    expire: () => [key(), relative(1000), ...condition()],
    pexpire: () => [key(), relative(1), ...condition()],
    expireat: () => [key(), seconds(), ...condition()],
    pexpireat: () => [key(), ms(), ...condition()],
    msetnx: () => [key(), value(), ...some(() => [key(), value()], 1)],
    copy: () => [
      key(),
      key(),
      ...some(() => [pick(args('REPLACE replace foo'))], 1),
      ...(namesDatabases && chance(50) ? [arg('DB'), database()] : []),
    ],
    move: () => [key(), namesDatabases ? database() : arg('16')],
    restore: () => [
      key(),
      pick(args('0 0 0 -1 x')),
      chance(80) ? payloadOf({ value: value() }) : value(),
      ...some(() => [pick(args('REPLACE replace absttl FREQ idletime 5 foo'))], 3),
    ],
    getbit: () => [key(), bit()],
    setbit: () => [key(), bit(), pick(chance(90) ? args('0 1') : offsets)],
    bitcount: () => [key(), ...(chance(70) ? [offset(), offset(), ...unit()] : some(() => [offset()], 1))],
    bitpos: () => [key(), pick(chance(90) ? args('0 1') : offsets), ...positions()],
    bitop: () => [
      pick(chance(95) ? args('AND or Xor NOT') : badArgs),
      key(),
      ...some(() => [key()], 2),
      key(),
    ],
    lcs: () => [key(), key(), ...(chance(60) ? [pick(args('LEN len idx'))] : some(lcsOption, 3))],
    hset: () => [
      key(),
      field(),
      value(),
      ...some(() => [field(), value()], 3),
      ...(chance(5) ? [field()] : []),
    ],
    hmset: () => [key(), field(), value(), ...some(() => [field(), value()], 3)],
    hsetnx: () => [key(), field(), value()],
    hget: () => [key(), field()],
    hmget: () => [key(), field(), ...some(() => [field()], 3)],
    hdel: () => [key(), field(), ...some(() => [field()], 3)],
    hexists: () => [key(), field()],
    hstrlen: () => [key(), field()],
    hincrby: () => [key(), field(), pick(integers)],
    hincrbyfloat: () => [key(), field(), pick(floats)],
    // All fields or none: others are left to chance.
    hrandfield: () => [
      key(),
      pick(args('100 0 x -9223372036854775808 9223372036854770000')),
      ...some(() => [pick(args('withvalues x'))], 2),
    ],
    hscan: () => [
      key(),
      pick(args('0 0 x')),
      ...(chance(90) ? [arg('COUNT'), arg('1000')] : []),
      ...some(scanOption, 2),
    ],
    nonesuch: () => [pick(offsets), ...some(() => [arg('z'.repeat(70))], 3)],
  };
}
