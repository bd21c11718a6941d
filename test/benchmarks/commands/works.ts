/**
 * A use of each command, as `before << timed >> after ~ plain`. Only `timed` is needed, and the steps around it keep the
 * data as it was. A step has commands between semicolons. `plain` names the work that stands in if Redis lacks the command.
 * `data.ts` explains the words with `@` and `$`.
 */

const STRINGS = `
GET @string
SET @string $value
SETNX @new $value
SETEX @new 1000 $value
PSETEX @new 1000000 $value
GETSET @string $value
SET @new $value << GETDEL @new
GETEX @string EX 100000 >> PERSIST @string
MGET @string @counter @bits @new
MSET @new $value @new2 $value
MSETNX @new $value @new2 $value
MSETEX 2 @new $value @new2 $value EX 1000
SET @new $value << DELIFEQ @new $value ~ GETDEL
SET @new $value << DELEX @new IFEQ $value
DIGEST @string
STRLEN @string
GETRANGE @string $n -1
SUBSTR @string 10 40
SETRANGE @string $n $u
APPEND @string $u >> SET @string $value
SET @new $text; SET @new2 $u$text << LCS @new @new2
INCR count:$i
DECR count:$i
INCRBY count:$i 7
DECRBY count:$i 7
INCREX count:$i EX 1000
INCRBYFLOAT sum:$i 0.25
GETBIT @bits $bit
SETBIT @bits $bit $coin
BITCOUNT @bits
SETBIT @bits $bit $coin; BITCOUNT @bits
BITPOS @ones 0
BITOP AND @new @bits @string
BITFIELD @bits INCRBY u8 $bit 1
BITFIELD_RO @bits GET u16 $bit
PFADD @hll $new
PFCOUNT @hll
PFADD @hll $new; PFCOUNT @hll
PFCOUNT @hll @hll2
PFMERGE @new @hll @hll2`;

const KEYS = `
EXISTS @hash
TYPE @hash
TOUCH @hash
TTL @hash
PTTL @hash
EXPIRETIME @hash
PEXPIRETIME @hash
EXPIRE @hash 100000 >> PERSIST @hash
PEXPIRE @hash 100000000 >> PERSIST @hash
EXPIREAT @hash 9000000000 >> PERSIST @hash
PEXPIREAT @hash 9000000000000 >> PERSIST @hash
EXPIRE @hash 100000 << PERSIST @hash
COPY @hash @new
COPY @hash @new << DEL @new
COPY @hash @new << UNLINK @new
RENAME @hash @new; RENAME @new @hash
RENAMENX @hash @new; RENAMENX @new @hash
MOVE @hash 1; SELECT 1; MOVE @hash 0; SELECT 0
DUMP @hash
RESTORE @new 0 $dump
RESTORE-ASKING @new 0 $dump
OBJECT ENCODING @hash
MEMORY USAGE @hash
SORT @list ALPHA STORE @new
SORT_RO @set ALPHA LIMIT 0 10
SCAN 0
SCAN 0 MATCH *:zset:1* COUNT 1000
KEYS *:zset:1*
RANDOMKEY
DBSIZE
SWAPDB 1 2`;

const LISTS = `
LLEN @list
LINDEX @list $n
LRANGE @list 0 9
LRANGE @list 0 -1
LPOS @list $m
LPUSH @list $new >> LPOP @list
RPUSH @list $new >> RPOP @list
LPUSHX @list $new >> LPOP @list
RPUSHX @list $new >> RPOP @list
LSET @list $n $m
LINSERT @list BEFORE $m $new >> LREM @list 1 $new
LPUSH @list $new << LREM @list 0 $new
LPUSH @list $new << LTRIM @list 1 -1
LPUSH @list $new << LPOP @list
RPUSH @list $new << RPOP @list
LPUSH @list $new << LMPOP 2 @new @list LEFT
LPUSH @list $new << LMOVE @list @new LEFT RIGHT
RPUSH @list $new << RPOPLPUSH @list @new
LPUSH @list $new << BLPOP @list 1
RPUSH @list $new << BRPOP @list 1
LPUSH @list $new << BLMPOP 1 2 @new @list LEFT
LPUSH @list $new << BLMOVE @list @new LEFT RIGHT 1
RPUSH @list $new << BRPOPLPUSH @list @new 1`;

const HASHES = `
HGET @hash $m
HMGET @hash $m $new
HGETALL @hash
HKEYS @hash
HVALS @hash
HLEN @hash
HEXISTS @hash $m
HSTRLEN @hash $m
HRANDFIELD @hash 5
HSCAN @hash 0 COUNT 100
HSET @hash $m $u
HMSET @hash $m $u
HSETNX @hash $new 1 >> HDEL @hash $new
HSET @hash $new 1 << HDEL @hash $new
HSET @hash $new 1 << HGETDEL @hash FIELDS 1 $new
HINCRBY @hash $m 1
HINCRBYFLOAT @hash $m 2.0
HTTL @timed FIELDS 1 $m
HPTTL @timed FIELDS 1 $m
HEXPIRETIME @timed FIELDS 1 $m
HPEXPIRETIME @timed FIELDS 1 $m
HEXPIRE @timed 100000 FIELDS 1 $m
HPEXPIRE @timed 100000000 FIELDS 1 $m
HEXPIREAT @timed 9000000000 FIELDS 1 $m
HPEXPIREAT @timed 9100000000000 FIELDS 1 $m
HPERSIST @timed FIELDS 1 $m >> HEXPIRE @timed 100000 FIELDS 1 $m
HGETEX @timed EX 100000 FIELDS 1 $m
HSETEX @timed EX 100000 FIELDS 1 $m $u`;

const SETS = `
SMEMBERS @set
SCARD @set
SISMEMBER @set $m
SMISMEMBER @set $m $new
SRANDMEMBER @set 5
SSCAN @set 0 COUNT 100
SDIFF @set @set2
SINTER @set @set2
SUNION @set @set2
SINTERCARD 2 @set @set2
SDIFFSTORE @new @set @set2
SINTERSTORE @new @set @set2
SUNIONSTORE @new @set @set2
SADD @set $new >> SREM @set $new
SADD @set $new << SREM @set $new
SADD @set $new << SMOVE @set @set2 $new >> SREM @set2 $new
SADD @pool $new << SPOP @pool`;

const SORTED_SETS = `
ZCARD @zset
ZSCORE @zset $m
ZMSCORE @zset $m $new
ZRANK @zset $m
ZREVRANK @zset $m
ZCOUNT @zset $n +inf
ZLEXCOUNT @lex [$m +
ZRANDMEMBER @zset 5
ZSCAN @zset 0 COUNT 100
ZRANGE @zset 0 -1 WITHSCORES
ZREVRANGE @zset 0 9 WITHSCORES
ZRANGEBYSCORE @zset $n +inf LIMIT 0 10
ZREVRANGEBYSCORE @zset $n -inf LIMIT 0 10
ZRANGEBYLEX @lex [$m + LIMIT 0 10
ZREVRANGEBYLEX @lex [$m - LIMIT 0 10
ZUNION 2 @zset @zset2
ZINTER 2 @zset @zset2
ZDIFF 2 @zset @zset2
ZINTERCARD 2 @zset @zset2
ZUNIONSTORE @new 2 @zset @zset2
ZINTERSTORE @new 2 @zset @zset2
ZDIFFSTORE @new 2 @zset @zset2
ZRANGESTORE @new @zset 0 -1
ZADD @zset $n $new >> ZREM @zset $new
ZINCRBY @zset $n $m
ZINCRBY @zset $n $m; ZREVRANK @zset $m
ZADD @zset $n $new << ZREM @zset $new
ZADD @zset -$u $new << ZREMRANGEBYRANK @zset 0 0
ZADD @zset -$u $new << ZREMRANGEBYSCORE @zset -$u -$u
ZADD @lex 0 $new << ZREMRANGEBYLEX @lex [$new [$new
ZADD @zset -$u $new << ZPOPMIN @zset
ZADD @zset inf $new << ZPOPMAX @zset
ZADD @zset -$u $new << ZMPOP 2 @new @zset MIN
ZADD @zset -$u $new << BZPOPMIN @zset 1
ZADD @zset inf $new << BZPOPMAX @zset 1
ZADD @zset -$u $new << BZMPOP 1 2 @new @zset MIN
GEOADD @geo 10.5 50.5 $new >> ZREM @geo $new
GEOPOS @geo $m
GEOHASH @geo $m
GEODIST @geo $m $first
GEOSEARCH @geo FROMMEMBER $m BYRADIUS 5 km ASC WITHDIST
GEOSEARCHSTORE @new @geo FROMMEMBER $m BYBOX 10 10 km
GEORADIUS @geo 10.5 50.5 5 km
GEORADIUS_RO @geo 10.5 50.5 5 km COUNT 10
GEORADIUSBYMEMBER @geo $m 5 km
GEORADIUSBYMEMBER_RO @geo $m 5 km WITHCOORD`;

const DELIVERED = 'XADD @log $u-0 f v; XREADGROUP GROUP g c COUNT 1 STREAMS @log >';

const STREAMS = `
XLEN @stream
XRANGE @stream - +
XREVRANGE @stream + - COUNT 10
XREAD COUNT 10 STREAMS @stream $n
XPENDING @stream g
XPENDING @stream g $n + 10
XINFO STREAM @stream
XCLAIM @stream g c 0 $n-1
XAUTOCLAIM @stream g c 0 $n COUNT 10
XNACK @stream g FAIL IDS 1 $n-1 >> XCLAIM @stream g c 0 $n-1
XGROUP CREATE @stream $new 0 >> XGROUP DESTROY @stream $new
XCFGSET @stream IDMP-DURATION 100
XIDMPRECORD @stream producer $u $n-1
XADD @log $u-0 f v << XREADGROUP GROUP g c COUNT 1 STREAMS @log > >> XACKDEL @log g IDS 1 $u-0
${DELIVERED} << XACK @log g $u-0 >> XDEL @log $u-0
${DELIVERED} << XACKDEL @log g IDS 1 $u-0
XADD @log $u-0 f v << XDEL @log $u-0
XADD @log $u-0 f v << XDELEX @log IDS 1 $u-0
XSETID @log $u-0
XADD @log MAXLEN ~ $size $u-0 f v
XADD @log $u-0 f v << XTRIM @log MAXLEN $size`;

const VECTOR_SETS = `
VSIM @vectors FP32 $vector COUNT 10 NOTHREAD
VLINKS @vectors $v
VCARD @vectors
VDIM @vectors
VEMB @vectors $v
VGETATTR @vectors $v
VINFO @vectors
VISMEMBER @vectors $v
VRANDMEMBER @vectors 5
VRANGE @vectors [$v + 10
VSETATTR @vectors $v {"n":$u}
VADD @vectors FP32 $vector $new >> VREM @vectors $new
VADD @vectors FP32 $vector $new << VREM @vectors $new`;

const MODULES = `
JSON.GET @json ~ HGETALL
JSON.GET @json $.items[$n].name
JSON.MGET @json @new $.items[$n]
JSON.TYPE @json $.items
JSON.RESP @json $.items[$n]
JSON.DEBUG MEMORY @json
JSON.STRLEN @json $.items[$n].name
JSON.ARRINDEX @json $.numbers $n ~ LPOS
JSON.ARRLEN @json $.items
JSON.OBJKEYS @json $.items[$n]
JSON.OBJLEN @json $.items[$n]
JSON.SET @json $.items[$n].count $u
JSON.MSET @json $.items[$n].count $u @new $ {"a":1} ~ MSET
JSON.MERGE @json $.items[$n] {"count":$u}
JSON.SET @json $.items[$n].more 1 << JSON.DEL @json $.items[$n].more
JSON.SET @json $.items[$n].more 1 << JSON.FORGET @json $.items[$n].more
JSON.CLEAR @json $.items[$n].count >> JSON.SET @json $.items[$n].count 1
JSON.NUMINCRBY @json $.items[$n].count 1
JSON.NUMMULTBY @json $.items[$n].count -1
JSON.NUMPOWBY @json $.items[$n].count 1
JSON.TOGGLE @json $.items[$n].isOn
JSON.STRAPPEND @json $.items[$n].name "x" >> JSON.SET @json $.items[$n].name "$m"
JSON.ARRAPPEND @json $.numbers $u >> JSON.ARRPOP @json $.numbers
JSON.ARRINSERT @json $.numbers $n $u >> JSON.ARRPOP @json $.numbers $n
JSON.ARRAPPEND @json $.numbers $u << JSON.ARRPOP @json $.numbers
JSON.ARRAPPEND @json $.numbers $u << JSON.ARRTRIM @json $.numbers 0 -2
BF.EXISTS @bloom $m
BF.MEXISTS @bloom $m $new
BF.CARD @bloom
BF.INFO @bloom
BF.DEBUG @bloom
BF.SCANDUMP @bloom 1 ~ DUMP
BF.RESERVE @new 0.01 $size
BF.ADD @bloom $new
BF.MADD @bloom a$new b$new
BF.INSERT @bloom ITEMS $new
TS.GET @series
TS.RANGE @series - + ~ XRANGE
TS.REVRANGE @series - + AGGREGATION avg 1000 ~ XRANGE
TS.INFO @series
TS.QUERYINDEX key=@series
TS.MGET FILTER key=@series
TS.MRANGE - + COUNT 10 FILTER key=@series ~ XREVRANGE
TS.MREVRANGE - + COUNT 10 FILTER key=@series ~ XREVRANGE
TS.CREATE @new LABELS key @new
TS.ALTER @series DUPLICATE_POLICY LAST
TS.ADD @series $u $n >> TS.DEL @series $u $u
TS.MADD @series $u $n >> TS.DEL @series $u $u
TS.INCRBY @series 1 TIMESTAMP $u >> TS.DEL @series $u $u
TS.DECRBY @series 1 TIMESTAMP $u >> TS.DEL @series $u $u
TS.ADD @series $u $n << TS.DEL @series $u $u
TS.CREATE @new; TS.CREATE @new2 << TS.CREATERULE @new @new2 AGGREGATION avg 1000
TS.CREATE @new; TS.CREATE @new2; TS.CREATERULE @new @new2 AGGREGATION avg 1000 << TS.DELETERULE @new @new2
FT.SUGGET @suggestions $m ~ ZRANGEBYLEX
FT.SUGLEN @suggestions
FT.SUGADD @suggestions $new 1 >> FT.SUGDEL @suggestions $new
FT.SUGADD @suggestions $new 1 << FT.SUGDEL @suggestions $new`;

const CREATED = '$new PREFIX 1 $new SCHEMA t TEXT';

const SEARCH = `
FT.SEARCH $index word$digit ~ ZREVRANGE
FT.AGGREGATE $index * GROUPBY 1 @tag REDUCE COUNT 0 ~ HVALS
FT.HYBRID $index SEARCH word$digit VSIM @vector $blob PARAMS 2 blob $vector ~ VSIM
FT.SPELLCHECK $index wordd1 ~ ZRANGEBYLEX
FT.TAGVALS $index tag
FT.INFO $index
FT.EXPLAIN $index word$digit
FT.EXPLAINCLI $index word$digit
FT.GET $index $document
FT.MGET $index $document
FT.SYNDUMP $index
FT._LIST
FT.CONFIG GET TIMEOUT
FT.DICTADD words $new >> FT.DICTDEL words $new
FT.DICTADD words $new << FT.DICTDUMP words >> FT.DICTDEL words $new
FT.DICTADD words $new << FT.DICTDEL words $new
FT.ADD $index $document:$u 1 FIELDS text word$digit >> DEL $document:$u
HSET $document:$u text word$digit << FT.DEL $index $document:$u
FT.ALIASADD $new $index >> FT.ALIASDEL $new
FT._ALIASADDIFNX $new $index >> FT.ALIASDEL $new
FT.ALIASUPDATE $new $index >> FT.ALIASDEL $new
FT.ALIASADD $new $index << FT.ALIASDEL $new
FT.ALIASADD $new $index << FT._ALIASDELIFX $new
FT.CREATE ${CREATED}; FT.DROPINDEX $new
FT._CREATEIFNX ${CREATED}; FT._DROPINDEXIFX $new
FT.CREATE ${CREATED}; FT.ALTER $new SCHEMA ADD n NUMERIC; FT._ALTERIFNX $new SCHEMA ADD n NUMERIC; FT.DROP $new
FT.CREATE ${CREATED}; FT.SYNUPDATE $new group SKIPINITIALSCAN one two; FT._DROPIFX $new`;

const SERVER = `
EVAL $script 1 @hash $m
EVAL_RO $script 1 @hash $m
EVALSHA $sha 1 @hash $m
EVALSHA_RO $sha 1 @hash $m
FCALL field 1 @hash $m
FCALL_RO field 1 @hash $m
SCRIPT EXISTS $sha
FUNCTION LIST
MULTI; INCR count:$i; INCR count:$u; EXEC >> DEL count:$u
MULTI; INCR count:$i; DISCARD
WATCH count:$i; UNWATCH
PUBLISH channel $u
SPUBLISH channel $u
SUBSCRIBE $new; UNSUBSCRIBE $new
PSUBSCRIBE $new*; PUNSUBSCRIBE $new*
SSUBSCRIBE $new; SUNSUBSCRIBE $new
PUBSUB NUMSUB channel
PING
ECHO $u
HELLO 2
AUTH default any
RESET
SELECT 0
CLIENT INFO
WAIT 0 0
WAITAOF 0 0 0
COMMAND INFO get
ACL WHOAMI
CONFIG GET maxmemory
INFO
TIME
LATENCY LATEST
SLOWLOG LEN
COMMANDLOG LEN slow ~ SLOWLOG
HOTKEYS GET
LASTSAVE
MODULE LIST
LOLWUT
ROLE
SELECT 1; SET $new 1; FLUSHDB; SELECT 0
SET $new 1; FLUSHALL`;

/** The commands without a work, by the reason. */
export const UNTIMED: Readonly<Record<string, string>> = {
  'end the connection, or take it over': 'shutdown quit monitor sync replconf',
  'need another server': 'migrate replicaof slaveof sentinel',
  'are for cluster clients, and Redis refuses them here':
    'cluster keyrange keyrange_read readonly readwrite asking',
  'write files, which `backup` covers': 'save bgsave bgrewriteaof',
  'need the reply to another command': 'bf.loadchunk ft.cursor',
  "are Piazza's own, and part of other commands or of imports":
    'ft._addhash ft._addfields ft._catalog ft._sugrestore ts._restore v._restore xrestore',
};

/** Commands, each as its words. */
export type Step = readonly (readonly string[])[];

export interface Work {
  /** The text of the timed step. */
  readonly name: string;
  readonly before: Step;
  readonly timed: Step;
  readonly after: Step;
  readonly plain: string | undefined;
}

const stepOf = (text: string | undefined): Step => text?.split('; ').map((line) => line.split(' ')) ?? [];

function workOf(line: string): Work {
  const [, before, name, after, plain] = /^(?:(.*) << )?(.*?)(?: >> (.*?))?(?: ~ ([A-Z]+))?$/.exec(line);
  return { name, before: stepOf(before), timed: stepOf(name), after: stepOf(after), plain };
}

/** In the order in which they must run: the last one deletes the data. */
export const WORKS: readonly Work[] = [
  [STRINGS, KEYS, LISTS, HASHES, SETS, SORTED_SETS, STREAMS],
  [VECTOR_SETS, MODULES, SEARCH, SERVER],
]
  .flat()
  .flatMap((lines) => lines.trim().split('\n'))
  .map(workOf);
