/**
 * The commands that `growth.ts` measures. Each leaves the collections as large as they were.
 *
 * `list`, `hash`, `set` and `zset` hold m0, m1 and so on, with their numbers as values and scores; in `lex` all scores are 0.
 * `places` has them on a grid, a kilometre apart. `bitmap` has 100 bytes for each, and `visitors` has counted them.
 * `stream` has the ids 1-0, 2-0 and so on, all pending for the consumer `c` of the group `g`.
 * `set10` and `zset10` hold the first ten. `#` stands for half the size.
 */
export interface Trial {
  /** Neither this nor `after` is measured. */
  readonly before?: string;
  readonly command: string;
  readonly after?: string;
}

const alone = (...commands: readonly string[]): readonly Trial[] => commands.map((command) => ({ command }));
const undoneBy = (after: string, ...commands: readonly string[]): readonly Trial[] =>
  commands.map((command) => ({ command, after }));
const following = (before: string, ...commands: readonly string[]): readonly Trial[] =>
  commands.map((command) => ({ before, command }));

const lists = [
  ...alone(
    'LLEN list',
    'LINDEX list #',
    'LSET list # m#',
    'LRANGE list 0 9',
    'LRANGE list # #',
    'LRANGE list 0 -1',
  ),
  ...alone('LPOS list m5', 'LPOS list m#', 'LREM list 0 none'),
  ...alone('LMOVE list list LEFT LEFT', 'BLMOVE list list RIGHT RIGHT 1'),
  ...undoneBy('LMOVE list list LEFT RIGHT', 'RPOPLPUSH list list', 'BRPOPLPUSH list list 1'),
  ...undoneBy('LPOP list', 'LPUSH list new', 'LPUSHX list new'),
  ...undoneBy('RPOP list', 'RPUSH list new', 'RPUSHX list new'),
  ...undoneBy('LREM list 1 new', 'LINSERT list BEFORE m5 new', 'LINSERT list BEFORE m# new'),
  ...following(
    'LPUSH list new',
    'LPOP list',
    'BLPOP list 1',
    'LMPOP 1 list LEFT',
    'LREM list 1 new',
    'LTRIM list 1 -1',
  ),
  ...following('RPUSH list new', 'RPOP list', 'BRPOP list 1', 'BLMPOP 1 1 list RIGHT', 'LREM list -1 new'),
  ...following('COPY list copy REPLACE', 'LTRIM copy # -1', 'LPOP copy #'),
];

const hashes = [
  ...alone('HLEN hash', 'HGET hash m#', 'HMGET hash m1 m#', 'HEXISTS hash m#', 'HSTRLEN hash m#'),
  ...alone(
    'HINCRBY hash m# 1',
    'HINCRBYFLOAT hash m# 1',
    'HRANDFIELD hash',
    'HRANDFIELD hash 10',
    'HRANDFIELD hash -10',
  ),
  ...alone('HSCAN hash 0', 'HGETALL hash', 'HKEYS hash', 'HVALS hash'),
  ...undoneBy('HDEL hash new', 'HSET hash new 1', 'HMSET hash new 1', 'HSETNX hash new 1'),
  ...following('HSET hash new 1', 'HDEL hash new', 'HGETDEL hash FIELDS 1 new'),
  ...undoneBy(
    'HPERSIST hash FIELDS 1 m#',
    'HEXPIRE hash 1000 FIELDS 1 m#',
    'HGETEX hash EX 1000 FIELDS 1 m#',
  ),
  ...following('HEXPIRE hash 1000 FIELDS 1 m#', 'HTTL hash FIELDS 1 m#', 'HPERSIST hash FIELDS 1 m#'),
  ...undoneBy('HDEL hash new', 'HSETEX hash EX 1000 FIELDS 1 new 1'),
];

const sets = [
  ...alone('SCARD set', 'SISMEMBER set m#', 'SMISMEMBER set m1 m#', 'SRANDMEMBER set', 'SRANDMEMBER set 10'),
  ...alone(
    'SSCAN set 0',
    'SMEMBERS set',
    'SINTER set set10',
    'SINTERCARD 2 set set10',
    'SINTERCARD 2 set set LIMIT 1',
  ),
  ...alone('SDIFF set10 set', 'SDIFF set set10', 'SUNION set set10'),
  ...undoneBy(
    'DEL copy',
    'SINTERSTORE copy set set10',
    'SDIFFSTORE copy set10 set',
    'SUNIONSTORE copy set set10',
  ),
  ...undoneBy('SREM set new', 'SADD set new'),
  ...undoneBy('SMOVE set10 set m#', 'SMOVE set set10 m#'),
  ...following('SADD set new', 'SREM set new'),
];

const sortedSets = [
  ...alone(
    'ZCARD zset',
    'ZSCORE zset m#',
    'ZMSCORE zset m1 m#',
    'ZRANK zset m#',
    'ZREVRANK zset m#',
    'ZCOUNT zset 1 #',
  ),
  ...alone('ZLEXCOUNT lex [m1 [m5', 'ZRANDMEMBER zset', 'ZRANDMEMBER zset 10', 'ZSCAN zset 0'),
  ...alone('ZRANGE zset # #', 'ZREVRANGE zset 0 9', 'ZRANGE zset 0 -1 WITHSCORES'),
  ...alone('ZRANGEBYSCORE zset # +inf LIMIT 0 10', 'ZREVRANGEBYSCORE zset # -inf LIMIT 0 10'),
  ...alone(
    'ZRANGEBYLEX lex [m5 + LIMIT 0 10',
    'ZREVRANGEBYLEX lex [m5 - LIMIT 0 10',
    'ZRANGE zset 0 +inf BYSCORE LIMIT # 10',
  ),
  ...alone('ZINTER 2 zset zset10', 'ZINTERCARD 2 zset zset10', 'ZINTERCARD 2 zset zset LIMIT 1'),
  ...alone('ZDIFF 2 zset10 zset', 'ZDIFF 2 zset zset10', 'ZUNION 2 zset zset10'),
  ...undoneBy(
    'DEL copy',
    'ZINTERSTORE copy 2 zset zset10',
    'ZDIFFSTORE copy 2 zset10 zset',
    'ZUNIONSTORE copy 2 zset zset10',
  ),
  ...undoneBy('DEL copy', 'ZRANGESTORE copy zset 0 9', 'ZRANGESTORE copy zset 0 -1'),
  ...undoneBy('ZREM zset new', 'ZADD zset # new'),
  ...undoneBy(
    'ZADD zset # m#',
    'ZINCRBY zset 100 m#',
    'ZREM zset m#',
    'ZREMRANGEBYRANK zset # #',
    'ZREMRANGEBYSCORE zset # #',
  ),
  ...undoneBy('ZADD lex 0 m#', 'ZREMRANGEBYLEX lex [m# [m#'),
  ...following('ZADD zset -1 new', 'ZPOPMIN zset', 'BZPOPMIN zset 1', 'ZMPOP 1 zset MIN'),
  ...following('ZADD zset inf new', 'ZPOPMAX zset', 'BZPOPMAX zset 1', 'BZMPOP 1 1 zset MAX'),
  ...following('COPY zset copy REPLACE', 'ZREMRANGEBYSCORE copy -inf #'),
];

const CLAIM = 'XCLAIM stream g c 0 # FORCE';

const streams = [
  ...alone('XLEN stream', 'XRANGE stream # + COUNT 10', 'XREVRANGE stream + - COUNT 10', 'XRANGE stream - +'),
  ...alone('XREAD COUNT 10 STREAMS stream #', 'XREADGROUP GROUP g c COUNT 10 STREAMS stream #'),
  ...alone('XPENDING stream g', 'XPENDING stream g # + 10 c', 'XINFO STREAM stream', 'XINFO GROUPS stream'),
  ...alone(
    'XINFO CONSUMERS stream g',
    'XINFO STREAM stream FULL',
    CLAIM,
    'XAUTOCLAIM stream g c 0 # COUNT 10',
  ),
  ...undoneBy(CLAIM, 'XACK stream g #'),
  ...following('XGROUP SETID stream g #', 'XREADGROUP GROUP g c COUNT 10 STREAMS stream >'),
  ...following(
    'COPY stream copy REPLACE',
    'XADD copy * f v',
    'XDEL copy #',
    'XTRIM copy MAXLEN #',
    'XGROUP DESTROY copy g',
  ),
];

const places = [
  ...alone('GEOPOS places m#', 'GEOHASH places m#', 'GEODIST places m1 m#'),
  ...alone(
    'GEOSEARCH places FROMMEMBER m# BYRADIUS 2 km ASC',
    'GEORADIUSBYMEMBER places m# 9999 km COUNT 9 ANY',
  ),
  ...undoneBy('ZREM places new', 'GEOADD places 1 1 new'),
];

const strings = [
  ...alone('STRLEN bitmap', 'GETBIT bitmap #', 'GETRANGE bitmap # #', 'BITPOS bitmap 1', 'BITCOUNT bitmap'),
  ...alone('SETRANGE bitmap # x', 'APPEND bitmap x', 'BITFIELD bitmap INCRBY u8 # 1', 'GET bitmap'),
  ...undoneBy('SETBIT bitmap # 0', 'SETBIT bitmap # 1'),
  ...alone('PFADD visitors m#', 'PFCOUNT visitors'),
];

const keys = [
  ...alone('TYPE zset', 'EXISTS zset', 'OBJECT ENCODING zset', 'MEMORY USAGE zset', 'DUMP hash'),
  ...alone('SORT list ALPHA LIMIT 0 10', 'SORT_RO zset BY nosort LIMIT 0 10'),
  ...undoneBy('PERSIST zset', 'EXPIRE zset 1000'),
  ...undoneBy('RENAME other zset', 'RENAME zset other'),
  ...following('DEL copy', 'COPY hash copy'),
  ...following('COPY hash copy REPLACE', 'DEL copy', 'UNLINK copy'),
];

/** What it takes cannot be put back, so it comes last, and takes a fifth of the small set at most. */
const last = alone('SPOP set');

export const trials: readonly Trial[] = [
  ...lists,
  ...hashes,
  ...sets,
  ...sortedSets,
  ...streams,
  ...places,
  ...strings,
  ...keys,
  ...last,
];
