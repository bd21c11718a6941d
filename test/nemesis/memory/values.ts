/** Series whose stored values grow, and the short commands that work on all of such a value. */
import type { Prng } from '../../../src/common/util/prng.ts';
import { type Command, inputOf, preparationOf, type Series, shuffled, times } from './series.ts';

interface Collection {
  /** The command that adds elements to `big`, and the arguments for one element. */
  readonly adding: string;
  readonly elementAt: (index: number) => readonly string[];
  readonly commands: string;
}

const GENERIC = `DUMP big; COPY big to REPLACE; MEMORY USAGE big SAMPLES 0`;
const SORTS = `SORT big ALPHA; SORT big BY nosort GET # GET #; SORT big ALPHA STORE to`;
const ALL = 100_000_000;

/** `lua` stands for a script that runs the command, and `thrice` for a transaction that does. */
const COLLECTIONS: Readonly<Record<string, Collection>> = {
  hash: {
    adding: 'HSET big',
    elementAt: (index) => [`f${index}`, '1'],
    commands: `HGETALL big; HKEYS big; HRANDFIELD big ${ALL} WITHVALUES; HRANDFIELD big -1000000 WITHVALUES;
      HSCAN big 0 COUNT ${ALL}; lua HGETALL big; thrice HGETALL big; ${GENERIC}`,
  },
  list: {
    adding: 'RPUSH big',
    elementAt: (index) => [`${index % 2}`],
    commands: `LRANGE big 0 -1; LPOS big 1 COUNT 0; lua LRANGE big 0 -1; thrice LRANGE big 0 -1; ${SORTS};
      copy LPOP to ${ALL}; copy LREM to 0 1; ${GENERIC}`,
  },
  set: {
    adding: 'SADD big',
    elementAt: (index) => [`m${index}`],
    commands: `SMEMBERS big; SUNION big set; SUNIONSTORE to big set; SINTER big big; SDIFFSTORE to big set;
      SRANDMEMBER big ${ALL}; SSCAN big 0 COUNT ${ALL}; copy SPOP to ${ALL}; lua SMEMBERS big; ${GENERIC}`,
  },
  'sorted-set': {
    adding: 'GEOADD big',
    elementAt: (index) => [`${(index % 1_000) / 1_000}`, `${index / 1e7}`, `m${index}`],
    commands: `ZRANGE big 0 -1 WITHSCORES; ZRANGESTORE to big 0 -1; ZUNION 2 big zset WITHSCORES;
      ZUNIONSTORE to 2 big zset; ZINTERSTORE to 2 big big; ZDIFF 2 big zset; ZRANDMEMBER big ${ALL} WITHSCORES;
      GEOSEARCH big FROMLONLAT 0 0 BYRADIUS 999 km ASC WITHCOORD WITHDIST; copy ZPOPMIN to ${ALL};
      GEOSEARCHSTORE to big FROMLONLAT 0 0 BYRADIUS 999 km; copy ZREMRANGEBYRANK to 1 -2; ${GENERIC}`,
  },
};

const ELEMENTS_MAX = 3_000_000;
const BATCH = 20_000;

function commandsOf(line: string): readonly Command[] {
  const [first, ...rest] = line.trim().split(' ');
  if (first === 'lua') return [['EVAL', 'return redis.call(unpack(ARGV))', '1', 'big', ...rest]];
  if (first === 'thrice') return ['MULTI', rest, rest, rest, 'EXEC'];
  return first === 'copy' ? ['COPY big to REPLACE', rest] : [line.trim()];
}

/** `adding` gives the commands that add the elements from `from` up to `to`. */
function growing(
  { family, name, count }: { family: string; name: string; count: number },
  adding: (from: number, to: number) => readonly Command[],
  lines: readonly string[],
): Series {
  let size = 0;
  return {
    family,
    name,
    isStored: true,
    *inputsAt(share) {
      for (; size < share * count; size += Math.min(BATCH, count / 64))
        yield preparationOf(...adding(size, size + Math.min(BATCH, count / 64)));
      for (const line of lines) yield inputOf(...commandsOf(line));
    },
  };
}

const between = <Item>(from: number, to: number, itemAt: (index: number) => Item): Item[] =>
  times(to - from, (index) => itemAt(from + index));

const STREAM = `XRANGE big - +; XREAD STREAMS big 0; XINFO STREAM big FULL COUNT 0; XREADGROUP GROUP g c STREAMS big >;
  XPENDING big g - + ${ALL}; XAUTOCLAIM big g d 0 0 COUNT 1000000; lua XRANGE big - +; ${GENERIC}`;

const STRING = `GET big; GETRANGE big 1 -2; BITOP NOT to big; BITOP XOR to big big string; LCS big big; MGET big big big;
  lua GET big; thrice GET big; copy GETDEL to; ${GENERIC}`;

const SAMPLES = `TS.RANGE big - +; TS.REVRANGE big - + AGGREGATION min,twa 1 EMPTY; lua TS.RANGE big - +;
  TS.MRANGE - + FILTER size=big GROUPBY size REDUCE sum; ${GENERIC}`;

const VECTORS = `VSIM big ELE 1 COUNT ${ALL} WITHSCORES WITHATTRIBS FILTER .a>=0; VRANGE big - +; lua VRANGE big - +;
  VRANDMEMBER big -1000000; VLINKS big 1; ${GENERIC}`;

const SUGGESTIONS = `FT.SUGGET big 1 FUZZY MAX ${ALL} WITHSCORES WITHPAYLOADS; lua FT.SUGGET big 1 MAX ${ALL}; ${GENERIC}`;

const SEARCH = `FT.SEARCH many * LIMIT 0 1000000; FT.SEARCH many * SORTBY n LIMIT 0 1000000; FT.TAGVALS many g;
  FT.AGGREGATE many * LOAD * SORTBY 1 @n MAX 1000000; FT.AGGREGATE many * GROUPBY 1 @g REDUCE TOLIST 1 @t;
  FT.AGGREGATE many * LOAD * WITHCURSOR COUNT 1 MAXIDLE 2000; FT.SEARCH many common HIGHLIGHT LIMIT 0 1000000;
  lua FT.SEARCH many * LIMIT 0 1000000; KEYS *; SCAN 0 COUNT ${ALL}; lua KEYS *`;

function collectionSeries(linesOf: (commands: string) => readonly string[]): readonly Series[] {
  const family = 'large collections';
  return [
    ...Object.entries(COLLECTIONS).map(([name, { adding, elementAt, commands }]) =>
      growing(
        { family, name, count: ELEMENTS_MAX },
        (from, to) => [[...adding.split(' '), ...between(from, to, elementAt).flat()]],
        linesOf(commands),
      ),
    ),
    growing(
      { family, name: 'stream', count: ELEMENTS_MAX / 3 },
      (from, to) => [
        'XGROUP CREATE big g 0 MKSTREAM',
        ['EVAL', `for i = ${from + 1}, ${to} do redis.call("XADD", KEYS[1], i, "a", i) end`, '1', 'big'],
      ],
      linesOf(STREAM),
    ),
    growing(
      { family, name: 'time series', count: ELEMENTS_MAX / 3 },
      (from, to) => [
        'TS.ADD big 0 0 ON_DUPLICATE last LABELS size big',
        ['TS.MADD', ...between(from, to, (at) => ['big', `${2 * at + 1}`, `${at}`]).flat()],
      ],
      linesOf(SAMPLES),
    ),
    growing(
      { family, name: 'Bloom filter', count: 32_000 },
      (from, to) => [['BF.INSERT', 'big', 'CAPACITY', '100000000', 'ITEMS', ...between(from, to, String)]],
      linesOf(`BF.SCANDUMP big 1; ${GENERIC}`),
    ),
    growing(
      { family, name: 'vector set', count: 8_000 },
      (from, to) =>
        between(from, to, (at) => [
          'VADD',
          'big',
          'VALUES',
          '2',
          '1',
          `${at}`,
          `${at}`,
          'SETATTR',
          `{"a":${at},"b":"${'b'.repeat(8_000)}"}`,
        ]),
      linesOf(VECTORS),
    ),
    growing(
      { family, name: 'dictionary of suggestions', count: ELEMENTS_MAX / 4 },
      (from, to) => [['FT._SUGRESTORE', 'big', ...between(from, to, (at) => [`${at}`, '1', 'a']).flat()]],
      linesOf(SUGGESTIONS),
    ),
    growing(
      { family: 'long strings', name: 'string', count: 448 },
      (from, to) => [['APPEND', 'big', 'a'.repeat((to - from) << 20)]],
      linesOf(STRING),
    ),
    growing(
      { family: 'many documents', name: 'hashes', count: 256_000 },
      (from, to) => [
        'FT.CONFIG SET MAXSEARCHRESULTS -1',
        'FT.CREATE many PREFIX 1 many: SCHEMA t TEXT g TAG n NUMERIC',
        ...between(from, to, (at) => [
          'HSET',
          `many:${at}`,
          't',
          'common '.repeat(50),
          'g',
          `${at}`,
          'n',
          `${at}`,
        ]),
      ],
      linesOf(SEARCH),
    ),
  ];
}

const arrayOf = (element: string, count: number): string => `[${`${element},`.repeat(count)}${element}]`;

const DOCUMENTS: readonly (readonly [name: string, textOf: (count: number) => string, commands: string])[] = [
  [
    'numbers',
    (count) => arrayOf('1', count),
    'JSON.NUMINCRBY big $[*] 1; JSON.RESP big; JSON.TYPE big $[*]; JSON.DEL big $[?(@>9)]; JSON.SET big $[*] 1',
  ],
  [
    'members',
    (count) => `{${times(count, (index) => `"${index}":1`).join()}}`,
    'JSON.NUMINCRBY big $.* 1; JSON.OBJKEYS big; JSON.MERGE big $ {"a":1}; JSON.GET big $.*; JSON.CLEAR big $.*; DUMP big',
  ],
  [
    'objects',
    (count) => arrayOf('{"ok":true,"a":[]}', count / 2),
    `JSON.SET big $[*].ok false; JSON.GET big $..*; JSON.TOGGLE big $..ok; JSON.ARRAPPEND big $..a 1;
      JSON.GET big INDENT _ NEWLINE _ $; JSON.ARRPOP big $..*; JSON.MSET big $[*].ok 1 big $[*].a 1; lua JSON.RESP big`,
  ],
];

const VALUES_MAX = 4_000_000;

const INDEXED: readonly (readonly [schema: string, documentOf: (count: number) => Command])[] = [
  ['$.g[*] AS g TAG $.h[*] AS h TAG', (count) => jsonOf(arrayOf('"a"', count / 2))],
  ['$.g AS g TEXT $.h AS h TEXT', (count) => jsonOf(`[${times(count / 4, (at) => `"a${at}"`).join()}]`)],
  ['$.g[*] AS g NUMERIC $..* AS h NUMERIC', (count) => jsonOf(arrayOf('1', count / 2))],
  ['$.g[*] AS g GEO', (count) => jsonOf(arrayOf('"1,1"', count / 2))],
  [
    '$.g[*] AS g VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2',
    (count) => jsonOf(arrayOf('[1]', count / 2)),
  ],
  ['g TAG', (count) => ['HSET', 'big', 'g', times(count / 2, String).join()]],
  ['g TAG WITHSUFFIXTRIE', (count) => ['HSET', 'big', 'g', 'a,'.repeat(2 * count)]],
  ['g TEXT', (count) => ['HSET', 'big', 'g', times(count / 2, (at) => `a${at}`).join(' ')]],
  ['g TEXT SORTABLE', (count) => ['HSET', 'big', 'g', 'b '.repeat(2 * count)]],
];

const jsonOf = (values: string): Command => ['JSON.SET', 'big', '$', `{"g":${values},"h":${values}}`];

const indexedSeries: readonly Series[] = INDEXED.map(([schema, documentOf]) => ({
  family: 'large indexed documents',
  sizesADoubling: 3,
  isStored: true,
  name: schema,
  *inputsAt(share) {
    const type = schema.startsWith('$') ? 'JSON' : 'HASH';
    yield preparationOf(`FT.CREATE many ON ${type} PREFIX 1 big SCHEMA ${schema}`);
    yield preparationOf(documentOf(Math.ceil(share * VALUES_MAX)));
    yield inputOf('FT.SEARCH many *');
    yield inputOf('FT.SEARCH many b HIGHLIGHT SUMMARIZE');
    yield inputOf('FT.AGGREGATE many * LOAD 1 @g APPLY split(@g) AS parts');
  },
}));

/** Each series keeps its size, so it is for one run. `commandsMax` of the commands on each value are chosen. */
export function valueSeries(random: Prng, commandsMax: number): readonly Series[] {
  const linesOf = (commands: string): readonly string[] =>
    shuffled(commands.split(';'), random).slice(0, commandsMax);
  const documents = DOCUMENTS.map(([name, textOf, commands]): Series => {
    const lines = linesOf(commands);
    return {
      family: 'large JSON documents',
      sizesADoubling: 3,
      isStored: true,
      name,
      *inputsAt(share) {
        yield preparationOf(['JSON.SET', 'big', '$', textOf(Math.ceil(share * VALUES_MAX))]);
        for (const line of lines) yield inputOf(...commandsOf(line));
      },
    };
  });
  return [...collectionSeries(linesOf), ...documents, ...indexedSeries];
}
