/**
 * Random commands for each type, by what they cost. Each has one right reply, but for the order of its elements.
 *
 * Those that choose by chance, or need several requests, are in `probes.ts`.
 */
import { inStrings } from './in-strings.ts';
import { onPlaces } from './places.ts';
import type { Command, Scene, Type } from './scene.ts';
import { ALL_ZERO } from './shapes.ts';
import { onStreams } from './streams.ts';

type Maker = (scene: Scene) => Command;

export interface Family {
  /** The arguments that add the element of this number. */
  readonly element: (scene: Scene, number: number) => Command;
  /** What stands before them. */
  readonly adding: (key: string) => Command;
  readonly contents: (key: string) => Command;
  /** They touch a few elements. */
  readonly small: readonly Maker[];
  /** They may read, answer with or remove all elements. */
  readonly large: readonly Maker[];
  /** They may hold or write all elements at once. */
  readonly copying: readonly Maker[];
  /** They wait a moment if there is nothing. */
  readonly waiting: readonly Maker[];
}

const MOMENT = '0.01';

const counted = (keys: Command): Command => [`${keys.length}`, ...keys];
const side = (s: Scene): string => s.dice.pick(['LEFT', 'RIGHT']);
const someMembers = (s: Scene): Command => s.some(() => s.member());

/** Redis compares texts only up to a zero byte, unless it stores the result. */
function sort(s: Scene): Command {
  const store = s.dice.maybe('STORE', s.type === 'list' ? s.key() : 'sorted');
  const mayBeByText = store.length > 0 || s.members.hasZeroBytes !== true;
  const orders = [
    [],
    ['BY', 'none:*'],
    ...(mayBeByText ? [['ALPHA'], ['ALPHA']] : []),
    ...(s.type === 'set' ? [] : [['BY', 'nosort']]),
  ];
  return [
    store.length === 0 && s.dice.oneIn(2) ? 'SORT_RO' : 'SORT',
    s.key(),
    ...s.dice.pick(orders),
    ...s.dice.maybe('DESC'),
    ...s.dice.maybe('LIMIT', `${s.dice.below(s.size)}`, s.many()),
    ...(s.dice.oneIn(5) ? ['GET', '#', 'GET', 'none:*'] : []),
    ...store,
  ];
}

const onKeys: readonly Maker[] = [
  (s) => ['COPY', s.keys[0], s.dice.pick(s.keys), ...s.dice.maybe('REPLACE')],
  (s) => [s.dice.pick(['RENAME', 'RENAMENX']), s.dice.pick(s.keys), s.dice.pick(s.keys)],
  (s) => (s.dice.oneIn(3) ? [s.dice.pick(['DEL', 'UNLINK']), s.key()] : ['TYPE', s.key()]),
];

const list: Family = {
  // Every tenth is the same, for LREM and LPOS.
  element: (s, number) => [s.members.text(number % 10 === 9 ? 2 : number)],
  adding: (key) => ['RPUSH', key],
  contents: (key) => ['LRANGE', key, '0', '-1'],
  small: [
    (s) => [s.dice.pick(['LPUSH', 'RPUSH', 'LPUSHX', 'RPUSHX']), s.key(), ...someMembers(s)],
    (s) => [s.dice.pick(['LPOP', 'RPOP']), s.key(), ...s.dice.maybe(`${s.few()}`)],
    (s) => ['LMPOP', ...counted(s.someKeys()), side(s), ...s.dice.maybe('COUNT', `${s.few()}`)],
    (s) => ['LMOVE', s.key(), s.key(), side(s), side(s)],
    (s) => ['RPOPLPUSH', s.key(), s.key()],
    (s) => ['LINDEX', s.key(), `${s.index()}`],
    (s) => ['LSET', s.key(), `${s.index()}`, s.member()],
    (s) => ['LRANGE', s.key(), ...s.shortRange()],
    (s) => ['LPOS', s.key(), s.member(), 'RANK', s.dice.pick(['1', '-1', '2']), 'MAXLEN', `${s.few()}`],
    (s) => ['LLEN', s.key()],
  ],
  large: [
    (s) => ['LRANGE', s.key(), ...s.range()],
    (s) => ['LTRIM', s.key(), ...(s.dice.oneIn(2) ? s.range() : [`${s.few()}`, `${-s.few()}`])],
    (s) => ['LREM', s.key(), s.dice.pick(['0', '1', '-1', s.many(), `${-s.few()}`]), s.member()],
    (s) => ['LINSERT', s.key(), s.dice.pick(['BEFORE', 'AFTER']), s.member(), s.member()],
    (s) => [
      'LPOS',
      s.key(),
      s.member(),
      ...s.dice.maybe('RANK', `${s.index() || 1}`),
      ...s.dice.maybe('COUNT', s.many()),
    ],
  ],
  copying: [...onKeys, sort, (s) => [s.dice.pick(['LPOP', 'RPOP']), s.key(), s.many()]],
  waiting: [
    (s) => [s.dice.pick(['BLPOP', 'BRPOP']), ...s.someKeys(), MOMENT],
    (s) => ['BLMOVE', s.key(), s.key(), side(s), side(s), MOMENT],
    (s) => ['BRPOPLPUSH', s.key(), s.key(), MOMENT],
    (s) => ['BLMPOP', MOMENT, ...counted(s.someKeys()), side(s), 'COUNT', `${s.few()}`],
  ],
};

const fields = (names: Command): Command => ['FIELDS', ...counted(names)];

/** Long ago, or far away: the two clocks differ. */
const instant = (s: Scene): string => (s.dice.oneIn(5) ? '1' : `${4_102_444_800_000 + s.number()}`);

function hsetex(s: Scene): Command {
  const args = s.some(() => [s.member(), s.value()]);
  const expiry = s.dice.pick([[], ['KEEPTTL'], ['PXAT', instant(s)], ['PXAT', instant(s)]]);
  const condition = s.dice.oneIn(4) ? [s.dice.pick(['FNX', 'FXX'])] : [];
  return ['HSETEX', s.key(), ...condition, ...expiry, 'FIELDS', `${args.length / 2}`, ...args];
}

const hash: Family = {
  element: (s, number) => [s.members.text(number), s.values.text(number)],
  adding: (key) => ['HSET', key],
  contents: (key) => ['HGETALL', key],
  small: [
    (s) => [s.dice.pick(['HSET', 'HMSET']), s.key(), ...s.some(() => [s.member(), s.value()])],
    (s) => ['HSETNX', s.key(), s.member(), s.value()],
    (s) => [s.dice.pick(['HDEL', 'HMGET']), s.key(), ...someMembers(s)],
    (s) => [s.dice.pick(['HGET', 'HEXISTS', 'HSTRLEN']), s.key(), s.member()],
    (s) => [s.dice.pick(['HINCRBY', 'HINCRBYFLOAT']), s.key(), s.member(), `${s.index()}`],
    (s) => ['HLEN', s.key()],
    hsetex,
    (s) => [
      'HPEXPIREAT',
      s.key(),
      instant(s),
      ...s.dice.maybe(s.dice.pick(['NX', 'XX', 'GT', 'LT'])),
      ...fields(someMembers(s)),
    ],
    (s) => [s.dice.pick(['HPEXPIRETIME', 'HPERSIST', 'HGETDEL']), s.key(), ...fields(someMembers(s))],
    (s) => [
      'HGETEX',
      s.key(),
      ...s.dice.pick([['PERSIST'], ['PXAT', instant(s)]]),
      ...fields(someMembers(s)),
    ],
  ],
  large: [(s) => [s.dice.pick(['HGETALL', 'HKEYS', 'HVALS']), s.key()]],
  copying: [
    ...onKeys,
    (s) => [s.dice.pick(['HDEL', 'HMGET']), s.key(), ...s.run()],
    (s) => ['HPEXPIREAT', s.key(), instant(s), ...fields(s.run())],
    (s) => [s.dice.pick(['HPEXPIRETIME', 'HPERSIST', 'HGETDEL']), s.key(), ...fields(s.run())],
  ],
  waiting: [],
};

const set: Family = {
  element: (s, number) => [s.members.text(number)],
  adding: (key) => ['SADD', key],
  contents: (key) => ['SMEMBERS', key],
  small: [
    (s) => [s.dice.pick(['SADD', 'SREM', 'SMISMEMBER']), s.key(), ...someMembers(s)],
    (s) => [s.dice.pick(['SADD', 'SREM', 'SISMEMBER']), s.key(), s.member()],
    (s) => ['SMOVE', s.key(), s.key(), s.member()],
    (s) => ['SCARD', s.key()],
  ],
  large: [(s) => ['SMEMBERS', s.key()]],
  copying: [
    ...onKeys,
    sort,
    (s) => [s.dice.pick(['SREM', 'SMISMEMBER']), s.key(), ...s.run()],
    (s) => [s.dice.pick(['SINTER', 'SUNION', 'SDIFF']), ...s.someKeys()],
    (s) => [s.dice.pick(['SINTERSTORE', 'SUNIONSTORE', 'SDIFFSTORE']), s.key(), ...s.someKeys()],
    (s) => ['SINTERCARD', ...counted(s.someKeys()), ...s.dice.maybe('LIMIT', s.many())],
  ],
  waiting: [],
};

const end = (s: Scene): string => s.dice.pick(['MIN', 'MAX']);
const withScores = (s: Scene): Command => s.dice.maybe('WITHSCORES');
const limit = (s: Scene, count: string): Command => ['LIMIT', `${Math.abs(s.index())}`, count];

/** `SCORE` or `LEX`, and the lower and the upper bound. */
function boundsOf(s: Scene): readonly [by: string, min: string, max: string] {
  const isByName = s.scoring === ALL_ZERO && !s.dice.oneIn(4);
  const bound = (): string =>
    isByName
      ? s.dice.pick(['[', '(']) + s.member().slice(0, s.dice.oneIn(4) ? -1 : undefined)
      : s.dice.pick(['', '(']) + s.score();
  const [least, most] = isByName ? ['-', '+'] : ['-inf', '+inf'];
  return [isByName ? 'LEX' : 'SCORE', s.dice.oneIn(3) ? least : bound(), s.dice.oneIn(3) ? most : bound()];
}

/** What follows the key in ZRANGE and ZRANGESTORE. */
function rangeBy(s: Scene, rest: Command): Command {
  const [by, min, max] = boundsOf(s);
  return s.dice.oneIn(2) ? [min, max, `BY${by}`, ...rest] : [max, min, `BY${by}`, 'REV', ...rest];
}

function olderRangeBy(s: Scene, rest: Command): Command {
  const [by, min, max] = boundsOf(s);
  const options = [...rest, ...(by === 'SCORE' ? withScores(s) : [])];
  return s.dice.oneIn(2)
    ? [`ZRANGEBY${by}`, s.key(), min, max, ...options]
    : [`ZREVRANGEBY${by}`, s.key(), max, min, ...options];
}

/** A set counts with scores of 1, so it is left out where all must stay 0. */
const inputsOf = (s: Scene): Command => [
  ...s.someKeys(),
  ...(s.scoring !== ALL_ZERO && s.dice.oneIn(4) ? [s.stranger] : []),
];

/** In an intersection, Valkey 9.1.0 does not take 0 times infinity for 0. So only a union has the weight 0. */
function weighedInputsOf(s: Scene, isUnion: boolean): Command {
  const keys = inputsOf(s);
  return [
    ...counted(keys),
    ...s.dice.maybe('WEIGHTS', ...keys.map(() => s.dice.pick(['1', '2', '-1', isUnion ? '0' : '3']))),
    ...s.dice.maybe('AGGREGATE', s.dice.pick(['SUM', 'MIN', 'MAX'])),
  ];
}

const zset: Family = {
  element: (s, number) => [s.scoring.score(number), s.members.text(number)],
  adding: (key) => ['ZADD', key],
  contents: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
  small: [
    (s) => ['ZADD', s.key(), ...s.some(() => [s.score(), s.member()])],
    (s) => [
      'ZADD',
      s.key(),
      s.dice.pick(['NX', 'XX', 'GT', 'LT']),
      'CH',
      ...s.some(() => [s.score(), s.member()]),
    ],
    (s) => ['ZINCRBY', s.key(), s.score(), s.member()],
    (s) => [s.dice.pick(['ZREM', 'ZMSCORE']), s.key(), ...someMembers(s)],
    (s) => [s.dice.pick(['ZSCORE', 'ZRANK', 'ZREVRANK']), s.key(), s.member()],
    (s) => [`ZPOP${end(s)}`, s.key(), ...s.dice.maybe(`${s.few()}`)],
    (s) => ['ZMPOP', ...counted(s.someKeys()), end(s), ...s.dice.maybe('COUNT', `${s.few()}`)],
    (s) => [s.dice.pick(['ZRANGE', 'ZREVRANGE']), s.key(), ...s.shortRange(), ...withScores(s)],
    (s) => ['ZRANGE', s.key(), ...rangeBy(s, limit(s, `${s.few()}`))],
    (s) => olderRangeBy(s, limit(s, `${s.few()}`)),
    (s) => ['ZREMRANGEBYRANK', s.key(), ...s.shortRange()],
    (s) => {
      const [by, ...bounds] = boundsOf(s);
      return [by === 'LEX' ? 'ZLEXCOUNT' : 'ZCOUNT', s.key(), ...bounds];
    },
    (s) => ['ZCARD', s.key()],
    ...onPlaces.small,
  ],
  large: [
    (s) => ['ZRANGE', s.key(), ...s.range(), ...s.dice.maybe('REV'), ...withScores(s)],
    (s) => ['ZRANGE', s.key(), ...rangeBy(s, s.dice.maybe(...limit(s, s.many())))],
    (s) => olderRangeBy(s, s.dice.maybe(...limit(s, '-1'))),
    (s) => ['ZREMRANGEBYRANK', s.key(), ...s.range()],
    (s) => {
      const [by, ...bounds] = boundsOf(s);
      return [`ZREMRANGEBY${by}`, s.key(), ...bounds];
    },
  ],
  copying: [
    ...onKeys,
    sort,
    (s) => [s.dice.pick(['ZREM', 'ZMSCORE']), s.key(), ...s.run()],
    (s) => [`ZPOP${end(s)}`, s.key(), s.many()],
    (s) => ['ZRANGESTORE', s.key(), s.key(), ...(s.dice.oneIn(2) ? s.range() : rangeBy(s, []))],
    (s) => {
      const name = s.dice.pick(['ZUNION', 'ZINTER']);
      return [name, ...weighedInputsOf(s, name === 'ZUNION'), ...withScores(s)];
    },
    (s) => {
      const name = s.dice.pick(['ZUNIONSTORE', 'ZINTERSTORE']);
      return [name, s.key(), ...weighedInputsOf(s, name === 'ZUNIONSTORE')];
    },
    (s) => ['ZDIFF', ...counted(inputsOf(s)), ...withScores(s)],
    (s) => ['ZDIFFSTORE', s.key(), ...counted(inputsOf(s))],
    (s) => ['ZINTERCARD', ...counted(inputsOf(s)), ...s.dice.maybe('LIMIT', s.many())],
    ...onPlaces.copying,
  ],
  waiting: [
    (s) => [`BZPOP${end(s)}`, ...s.someKeys(), MOMENT],
    (s) => ['BZMPOP', MOMENT, ...counted(s.someKeys()), end(s), 'COUNT', `${s.few()}`],
  ],
};

const string: Family = {
  element: hash.element,
  adding: () => ['MSET'],
  contents: (key) => ['GET', key],
  small: [
    (s) => ['SET', s.member(), s.value(), ...s.dice.maybe(s.dice.pick(['NX', 'XX'])), ...s.dice.maybe('GET')],
    (s) => ['SET', s.member(), s.value()],
    (s) => [s.dice.pick(['GET', 'GET', 'GETDEL', 'STRLEN', 'TYPE', 'INCR']), s.member()],
    (s) => ['APPEND', s.member(), 'x'],
    (s) => [s.dice.pick(['MSET', 'MSETNX']), ...s.some(() => [s.member(), s.value()])],
    (s) => [s.dice.pick(['MGET', 'DEL', 'EXISTS']), ...someMembers(s)],
    (s) => [s.dice.pick(['RENAME', 'RENAMENX', 'COPY']), s.member(), s.member()],
    ...inStrings.small,
  ],
  large: [(s) => ['MGET', ...s.run()]],
  copying: [(s) => [s.dice.pick(['DEL', 'EXISTS']), ...s.run()], ...inStrings.copying],
  waiting: [],
};

const stream: Family = {
  element: hash.element,
  adding: (key) => ['XADD', key],
  contents: (key) => ['XRANGE', key, '-', '+'],
  small: onStreams.small,
  large: onStreams.large,
  copying: [...onKeys, ...onStreams.copying],
  waiting: onStreams.waiting,
};

export const families: Readonly<Record<Type, Family>> = { list, hash, set, zset, string, stream };
