/**
 * A valid form of every row of the command table, from which its largest commands are made.
 *
 *     [a b]      these arguments are repeated
 *     #          a number that differs in each repetition
 *     @          a text that differs in each repetition
 *     N          the number of repetitions
 *     ;          the next command
 *
 * The keys `string`, `hash`, `list`, `set`, `zset`, `geo`, `stream`, `hyperloglog`, `json`, `bloom`, `timeseries`,
 * `vectorset` and `suggestion` hold such a value, with the element `1`.
 * The search index `index` has one hash. Its fields begin with `_`, before which `@` stands for itself.
 */
import { commands, type CommandSpec } from '../../../src/redis/commands/registry.ts';

export const SEEDS: readonly string[] = [
  'SET string 1',
  'HSET hash 1 1',
  'RPUSH list 1',
  'SADD set 1',
  'ZADD zset 1 1',
  'GEOADD geo 1 1 1',
  'XADD stream 1 1 1',
  'XGROUP CREATE stream 1 0',
  'PFADD hyperloglog 1',
  'JSON.SET json $ {"1":1,"a":[1],"s":"1"}',
  'BF.ADD bloom 1',
  'TS.ADD timeseries 1 1 DUPLICATE_POLICY last LABELS 1 1',
  'VADD vectorset VALUES 1 1 1 SETATTR {"a":1}',
  'FT.SUGADD suggestion 1 1',
  'FT.CREATE index PREFIX 1 indexed SCHEMA _text TEXT _tag TAG _n NUMERIC _v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2',
  'HSET indexed _text 1 _tag 1 _n 1 _v 1111',
];

/** Those that `plainFormOf` would get wrong, and those with several ways to grow. */
const FORMS = `
set string 1 [GET]
getex string [PERSIST]
mset [@ 1]
msetnx [@ 1]
msetex N [@ 1] EX 100
lcs string string [LEN]
bitfield string [SET u8 # 1]
bitfield_ro string [GET u8 #]
bitop OR to [@]
bitop OR to [string]
hset hash [@ 1]
hmset hash [@ 1]
hsetex hash EX 100 FIELDS N [@ 1]
hscan hash 0 [MATCH @]
sscan set 0 [MATCH @]
zscan zset 0 [MATCH @]
scan 0 [MATCH @]
lpos list 1 [RANK 1]
lmove list list LEFT LEFT
blmove list list LEFT LEFT 1
linsert list BEFORE 1 1
lmpop N [@] LEFT
blmpop 1 N [@] LEFT
zmpop N [@] MIN
bzmpop 1 N [@] MIN
sunion [set]
sunion [@]
sinter [set]
sinter [@]
sdiff [set]
sdiff set [@]
sintercard N [set]
zadd zset [# @]
zadd zset [CH] 1 1
zrange zset 0 -1 [WITHSCORES]
zrangebyscore zset 0 1 [LIMIT 0 1]
zrangebylex zset - + [LIMIT 0 1]
zunion N [@] WEIGHTS [1]
zunion N [zset]
zinter N [zset]
zdiff N [zset]
zintercard N [zset]
zunionstore to N [zset]
zinterstore to N [zset]
zdiffstore to N [zset]
xadd stream * [@ 1]
xadd stream [NOMKSTREAM] * 1 1
xtrim stream MAXLEN ~ 1 [LIMIT 1]
xrange stream - + [COUNT 1]
xdel stream [#]
xack stream 1 [#]
xdelex stream IDS N [#]
xackdel stream 1 IDS N [#]
xread STREAMS [@] [0]
xread BLOCK 1 STREAMS [@] [$]
xreadgroup GROUP 1 1 STREAMS [stream] [>]
xclaim stream 1 1 0 [#] FORCE
xgroup create stream 2 0 [MKSTREAM]
geoadd geo [1 1 @]
geosearch geo FROMLONLAT 1 1 BYRADIUS 1 km [ASC]
geosearch geo BYPOLYGON 3 0 0 0 2 2 0 [ASC]
geosearchstore to geo FROMLONLAT 1 1 BYRADIUS 1 km [ASC]
georadius geo 1 1 1 km [STORE @]
georadiusbymember geo 1 1 km [STORE @]
pfcount [hyperloglog]
pfcount [@]
pfmerge to [hyperloglog]
json.set json $.@ 1 [FORMAT JSON]
json.mset [@ $ 1]
json.mset [json $.@ 1]
json.merge json $.@ 1
json.get json [$.@]
json.get json [$..*..*]
json.get json INDENT @ NEWLINE @ SPACE @ $
json.mget [@] $
json.mget [json] $..*..*
json.strappend json $.s "@"
json.arrappend json $.a [#]
json.arrinsert json $.a 0 [#]
json.arrindex json $.a 1 0 1
bf.reserve new 0.01 1000000 NONSCALING
bf.madd bloom [1]
bf.insert bloom CAPACITY 1 ITEMS [1]
bf.info bloom @
bf.loadchunk bloom 1 @
ts.create new LABELS [@ 1]
ts.alter timeseries LABELS @ @
ts.add timeseries 2 1 [ON_DUPLICATE last]
ts.madd [timeseries # 1]
ts.createrule timeseries @ AGGREGATION avg 1
ts.get timeseries LATEST
ts.info timeseries DEBUG
ts.range timeseries - + FILTER_BY_TS [#]
ts.revrange timeseries - + AGGREGATION @ 1
ts.queryindex 1=1 [@=]
ts.mget SELECTED_LABELS @ FILTER 1=1
ts.mrange - + FILTER 1=@
ts.mrevrange - + FILTER 1=1 GROUPBY @ REDUCE sum
ts._restore timeseries [@ 1]
vadd new VALUES N [#] 1
vadd new REDUCE 1 FP32 @ 1 [CAS]
vadd vectorset VALUES 1 1 @ SETATTR @
vsim vectorset VALUES 1 1 [WITHSCORES]
vsim vectorset ELE 1 [FILTER .a>0] FILTER @
vemb vectorset 1 [RAW]
vlinks vectorset 1 WITHSCORES
vrandmember vectorset -1
vrange vectorset - + 1
v._restore vectorset [@ 123456789]
ft.sugadd suggestion @ 1
ft.sugadd suggestion 1 1 INCR PAYLOAD @
ft.sugget suggestion @ FUZZY MAX 9 WITHSCORES WITHPAYLOADS
ft.sugdel suggestion @
ft._sugrestore suggestion [# 1 @]
ft.create new SCHEMA [@ TAG]
ft.create new PREFIX N [@] FILTER 1 SCHEMA 1 TEXT WEIGHT 1
ft.create new ON JSON STOPWORDS N [@] SCHEMA $.a AS a TEXT
ft.alter index SCHEMA ADD [@ NUMERIC]
ft.aliasadd @ index
ft.aliasupdate @ index
ft.config SET TIMEOUT 1
ft.config GET @
ft.info index [@]
ft.mget index [@]
ft.mget index [indexed]
ft.add index indexed 1 REPLACE PARTIAL FIELDS [@ 1]
ft.add index indexed 0.5 [REPLACE] PAYLOAD @ IF @_n==1 FIELDS _n 1
ft.add index indexed 1 REPLACE IF '@' FIELDS _n 1
ft._addfields index __score
ft._addhash hash N [@ @ TEXT] 1 REPLACE IF 1 FIELDS 1 1
ft.explain index @ [VERBATIM]
ft.explaincli index 1 [FILTER _n 0 #]
ft.dropindex index DD
ft.tagvals index _tag
ft.synupdate index @ [@]
ft.syndump index
ft.dictadd dictionary [@]
ft.dictdel dictionary [@]
ft.dictdump @
ft.spellcheck index @ [DISTANCE 4]
ft.dictadd dictionary 1 ; ft.spellcheck index @ [TERMS INCLUDE dictionary]
ft.search index @ LANGUAGE chinese
ft.search index @ [VERBATIM] SORTBY _n LIMIT 0 1
ft.search index * INKEYS N [@]
ft.search index 1 INFIELDS N [_text]
ft.search index * RETURN N [@]
ft.search index * [FILTER _n 0 #]
ft.search index 1 HIGHLIGHT FIELDS N [_text] TAGS @ @
ft.search index $a|@_tag:{$a} PARAMS 2 a @ DIALECT 2
ft.aggregate index * LOAD N [@]
ft.aggregate index * [APPLY 1 AS @]
ft.aggregate index * GROUPBY N [@_tag]
ft.aggregate index * GROUPBY 0 [REDUCE COUNT 0 AS @]
ft.aggregate index * SORTBY N [@_n] WITHCURSOR COUNT 1
ft.hybrid index SEARCH 1 VSIM @_v $v PARAMS 2 v 1111 LOAD N [@]
ft.hybrid index SEARCH @ [SCORER BM25STD.NORM] VSIM @_v $v FILTER @ PARAMS 2 v 1111 [NOSORT]
ft.cursor READ index 1 COUNT 1
expire string 100 [NX]
copy string to [REPLACE]
sort list [GET @]
sort_ro list [BY @]
watch [@] ; multi ; set string 1 ; exec
exec ; multi ; del [@] ; exec
subscribe [@] ; unsubscribe
psubscribe [@] ; punsubscribe [@]
psubscribe *@b ; publish @ 1
ssubscribe [@] ; pubsub shardchannels @ ; sunsubscribe
monitor ; del [@]
hello 3 [SETNAME @]
client setinfo lib-name @ ; client list
client list ID [#]
client kill ID [#]
client kill [NOT-NAME @] ID 99
client tracking on bcast [PREFIX @] ; client trackinginfo ; mset [@ 1] ; info
client tracking on ; mget [@] ; mset [@ 1]
command getkeys mset [@ 1]
command getkeysandflags mset [@ 1]
command list FILTERBY PATTERN @
command info [get]
command info [@]
command docs [get]
acl setuser u [~@] ; acl getuser u ; acl list
acl setuser u [&@]
acl setuser u [>@]
acl setuser u [+select|@]
acl setuser u [+get -@read]
acl setuser u [(~@)]
acl setuser u (+get [~@] +set)
acl setuser u on nopass +@all ~a* ~b* ~x* ; auth u u ; mget [x@]
acl dryrun default mset [@ 1]
config set [maxmemory-samples 5]
config set notify-keyspace-events KEA ; psubscribe __key* ; mset [@ 1]
config get [*@]
latency histogram [get]
latency histogram [@]
keys *@b
eval return(#ARGV) 0 [@]
eval return(#KEYS) N [@]
eval_ro return(KEYS) N [@]
evalsha 1 N [@]
fcall 1 N [@]
function list LIBRARYNAME @
`;

const FIELDS = /^h(p?(expire(at|time)?|ttl)|persist|getex|getdel)$/;

const KEYS_OF_GROUPS: Readonly<Record<string, string>> = {
  'sorted-set': 'zset',
  generic: 'string',
  bitmap: 'string',
};

/** Its key, and as many more arguments as it needs or takes. */
function plainFormOf({ name, arity, group, keys }: CommandSpec): string {
  const args = name.split('|');
  if (keys.length > 0) args.push(KEYS_OF_GROUPS[group] ?? group);
  if (FIELDS.test(name)) return `${args.join(' ')}${arity === -6 ? ' 9999999999' : ''} FIELDS N [@]`;
  while (args.length < Math.abs(arity)) args.push('1');
  if (arity < 0) args.splice(keys[0]?.last === -2 ? -1 : args.length, 0, '[@]');
  return args.join(' ');
}

export const rows: readonly CommandSpec[] = commands.flatMap((spec) => spec.subcommands ?? [spec]);

export const listedForms: readonly string[] = FORMS.trim().split('\n');

export function formsOf(spec: CommandSpec): readonly string[] {
  const start = `${spec.name.replace('|', ' ')} `;
  const listed = listedForms.filter((form) => form.startsWith(start));
  return listed.length > 0 ? listed : [plainFormOf(spec)];
}
