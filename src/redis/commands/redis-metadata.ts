/**
 * All commands of Valkey 9.1, and a few of Redis 8.8, as they describe them. `npm run facts` writes this file, and
 * `command-metadata.ts` reads it.
 */
/* eslint-disable max-lines -- A line for each command. */
export const redisMetadata = `
acl -2 server 6.0.0 @slow
acl|cat -2 server 6.0.0 noscript loading stale @slow
acl|deluser -3 server 6.0.0 admin noscript loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
acl|dryrun -4 server 7.0.0 admin noscript loading stale @admin @slow @dangerous
acl|genpass -2 server 6.0.0 noscript loading stale @slow
acl|getuser 3 server 6.0.0 admin noscript loading stale @admin @slow @dangerous
acl|help 2 server 6.0.0 loading stale @slow
acl|list 2 server 6.0.0 admin noscript loading stale @admin @slow @dangerous
acl|load 2 server 6.0.0 admin noscript loading stale @admin @slow @dangerous
acl|log -2 server 6.0.0 admin noscript loading stale @admin @slow @dangerous
acl|save 2 server 6.0.0 admin noscript loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
acl|setuser -3 server 6.0.0 admin noscript loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
acl|users 2 server 6.0.0 admin noscript loading stale @admin @slow @dangerous
acl|whoami 2 server 6.0.0 noscript loading stale @slow
append 3 string 2.0.0 write denyoom fast @write @string @fast 1=RW,insert
asking 1 cluster 3.0.0 fast @fast @connection
auth -2 connection 1.0.0 noscript loading stale fast no_auth allow_busy @fast @connection
bgrewriteaof 1 server 1.0.0 admin noscript no_async_loading @admin @slow @dangerous
bgsave -1 server 1.0.0 admin noscript no_async_loading @admin @slow @dangerous
bitcount -2 bitmap 2.6.0 readonly @read @bitmap @slow 1=RO,access
bitfield -2 bitmap 3.2.0 write denyoom @write @bitmap @slow 1=RW,access,update,variable_flags
bitfield_ro -2 bitmap 6.0.0 readonly fast @read @bitmap @fast 1=RO,access
bitop -4 bitmap 2.6.0 write denyoom @write @bitmap @slow 2=OW,update 3:-1=RO,access
bitpos -3 bitmap 2.8.7 readonly @read @bitmap @slow 1=RO,access
blmove 6 list 6.2.0 write denyoom blocking @write @list @slow @blocking 1=RW,access,delete 2=RW,insert
blmpop -5 list 7.0.0 write blocking movablekeys @write @list @slow @blocking 2:#=RW,access,delete
blpop -3 list 2.0.0 write blocking @write @list @slow @blocking 1:-2=RW,access,delete
brpop -3 list 2.0.0 write blocking @write @list @slow @blocking 1:-2=RW,access,delete
brpoplpush 4 list 2.2.0 write denyoom blocking @write @list @slow @blocking 1=RW,access,delete 2=RW,insert
bzmpop -5 sorted-set 7.0.0 write blocking movablekeys @write @sortedset @slow @blocking 2:#=RW,access,delete
bzpopmax -3 sorted-set 5.0.0 write blocking fast @write @sortedset @fast @blocking 1:-2=RW,access,delete
bzpopmin -3 sorted-set 5.0.0 write blocking fast @write @sortedset @fast @blocking 1:-2=RW,access,delete
client -2 connection 2.4.0 @slow
client|caching 3 connection 6.0.0 noscript loading stale allow_busy @slow @connection
client|capa -3 connection 8.0.0 noscript loading stale allow_busy @slow @connection
client|getname 2 connection 2.6.9 noscript loading stale allow_busy @slow @connection
client|getredir 2 connection 6.0.0 noscript loading stale allow_busy @slow @connection
client|help 2 connection 5.0.0 loading stale @slow @connection
client|id 2 connection 5.0.0 noscript loading stale allow_busy @slow @connection
client|import-source 3 connection 8.1.0 noscript loading stale @slow @connection
client|info 2 connection 6.2.0 noscript loading stale @slow @connection ~nondeterministic_output
client|kill -3 connection 2.4.0 admin noscript loading stale @admin @slow @dangerous @connection
client|list -2 connection 2.4.0 admin noscript loading stale @admin @slow @dangerous @connection ~nondeterministic_output
client|no-evict 3 connection 7.0.0 admin noscript loading stale allow_busy @admin @slow @dangerous @connection
client|no-touch 3 connection 7.2.0 noscript loading stale allow_busy @slow @connection
client|pause -3 connection 3.0.0 admin noscript loading stale @admin @slow @dangerous @connection
client|reply 3 connection 3.2.0 noscript loading stale no_multi allow_busy @slow @connection
client|setinfo 4 connection 7.2.0 noscript loading stale allow_busy @slow @connection ~request_policy:all_nodes ~response_policy:all_succeeded
client|setname 3 connection 2.6.9 noscript loading stale allow_busy @slow @connection ~request_policy:all_nodes ~response_policy:all_succeeded
client|tracking -3 connection 6.0.0 noscript loading stale @slow @connection
client|trackinginfo 2 connection 6.2.0 noscript loading stale @slow @connection
client|unblock -3 connection 5.0.0 admin noscript loading stale @admin @slow @dangerous @connection
client|unpause 2 connection 6.2.0 admin noscript loading stale @admin @slow @dangerous @connection
cluster -2 cluster 3.0.0 @slow
clusterscan -2 cluster 9.1.0 readonly @keyspace @read @slow 1=not_key ~nondeterministic_output ~request_policy:special ~response_policy:special
cluster|addslots -3 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|addslotsrange -4 cluster 7.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|bumpepoch 2 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous ~nondeterministic_output
cluster|cancelslotmigrations 2 cluster 9.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|count-failure-reports 3 cluster 3.0.0 admin stale @admin @slow @dangerous ~nondeterministic_output
cluster|countkeysinslot 3 cluster 3.0.0 stale @slow
cluster|delslots -3 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|delslotsrange -4 cluster 7.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|failover -2 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|flushslot -3 cluster 9.0.0 write admin no_async_loading @keyspace @write @admin @slow @dangerous
cluster|flushslots 2 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|forget 3 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|getkeysinslot 4 cluster 3.0.0 stale @slow ~nondeterministic_output
cluster|getslotmigrations 2 cluster 9.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|help 2 cluster 5.0.0 loading stale @slow
cluster|info 2 cluster 3.0.0 loading stale @slow ~nondeterministic_output
cluster|keyslot 3 cluster 3.0.0 stale @slow
cluster|links 2 cluster 7.0.0 stale @slow ~nondeterministic_output
cluster|meet -4 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|migrateslots -4 cluster 9.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|myid 2 cluster 3.0.0 loading stale @slow
cluster|myshardid 2 cluster 7.2.0 loading stale @slow ~nondeterministic_output
cluster|nodes 2 cluster 3.0.0 loading stale @slow ~nondeterministic_output
cluster|replicas 3 cluster 5.0.0 admin stale @admin @slow @dangerous ~nondeterministic_output
cluster|replicate -3 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|reset -2 cluster 3.0.0 admin noscript stale @admin @slow @dangerous
cluster|saveconfig 2 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|set-config-epoch 3 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|setslot -4 cluster 3.0.0 admin stale no_async_loading @admin @slow @dangerous
cluster|shards 2 cluster 7.0.0 loading stale @slow ~nondeterministic_output
cluster|slaves 3 cluster 3.0.0 admin stale @admin @slow @dangerous ~nondeterministic_output
cluster|slot-stats -4 cluster 8.0.0 loading stale @slow ~nondeterministic_output ~request_policy:all_shards
cluster|slots 2 cluster 3.0.0 loading stale @slow ~nondeterministic_output
cluster|syncslots -3 cluster 9.0.0 admin stale no_async_loading @admin @slow @dangerous
command -1 server 2.8.13 loading stale @slow @connection ~nondeterministic_output_order
commandlog -2 server 8.1.0 @slow
commandlog|get 4 server 8.1.0 admin loading stale @admin @slow @dangerous ~request_policy:all_nodes ~nondeterministic_output
commandlog|help 2 server 8.1.0 loading stale @slow
commandlog|len 3 server 8.1.0 admin loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:agg_sum ~nondeterministic_output
commandlog|reset 3 server 8.1.0 admin loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
command|count 2 server 2.8.13 loading stale @slow @connection
command|docs -2 server 7.0.0 loading stale @slow @connection ~nondeterministic_output_order
command|getkeys -3 server 2.8.13 loading stale @slow @connection
command|getkeysandflags -3 server 7.0.0 loading stale @slow @connection
command|help 2 server 5.0.0 loading stale @slow @connection
command|info -2 server 2.8.13 loading stale @slow @connection ~nondeterministic_output_order
command|list -2 server 7.0.0 loading stale @slow @connection ~nondeterministic_output_order
config -2 server 2.0.0 @slow
config|get -3 server 2.0.0 admin noscript loading stale @admin @slow @dangerous
config|help 2 server 5.0.0 loading stale @slow
config|resetstat 2 server 2.0.0 admin noscript loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
config|rewrite 2 server 2.8.0 admin noscript loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
config|set -4 server 2.0.0 admin noscript loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
copy -3 generic 6.2.0 write denyoom @keyspace @write @slow 1=RO,access 2=OW,update
dbsize 1 server 1.0.0 readonly fast @keyspace @read @fast ~request_policy:all_shards ~response_policy:agg_sum
debug -2 server 1.0.0 admin noscript loading stale @admin @slow @dangerous
decr 2 string 1.0.0 write denyoom fast @write @string @fast 1=RW,access,update
decrby 3 string 1.0.0 write denyoom fast @write @string @fast 1=RW,access,update
del -2 generic 1.0.0 write @keyspace @write @slow 1:-1=RM,delete ~request_policy:multi_shard ~response_policy:agg_sum
delex -2 string 8.4.0 write fast @write @string @fast 1=RW,delete,variable_flags
delifeq 3 string 9.0.0 write fast @write @string @fast 1=RM,delete
digest 2 string 8.4.0 readonly fast @read @string @fast 1=RO,access
discard 1 transactions 2.0.0 noscript loading stale fast allow_busy @fast @transaction
dump 2 generic 2.6.0 readonly @keyspace @read @slow 1=RO,access ~nondeterministic_output
echo 2 connection 1.0.0 loading stale fast @fast @connection
eval -3 scripting 2.6.0 noscript stale skip_monitor no_mandatory_keys movablekeys @slow @scripting 2:#=RW,access,update
eval_ro -3 scripting 7.0.0 readonly noscript stale skip_monitor no_mandatory_keys movablekeys @slow @scripting 2:#=RO,access
evalsha -3 scripting 2.6.0 noscript stale skip_monitor no_mandatory_keys movablekeys @slow @scripting 2:#=RW,access,update
evalsha_ro -3 scripting 7.0.0 readonly noscript stale skip_monitor no_mandatory_keys movablekeys @slow @scripting 2:#=RO,access
exec 1 transactions 1.2.0 noscript loading stale skip_commandlog @slow @transaction
exists -2 generic 1.0.0 readonly fast @keyspace @read @fast 1:-1=RO ~request_policy:multi_shard ~response_policy:agg_sum
expire -3 generic 1.0.0 write fast @keyspace @write @fast 1=RW,update
expireat -3 generic 1.2.0 write fast @keyspace @write @fast 1=RW,update
expiretime 2 generic 7.0.0 readonly fast @keyspace @read @fast 1=RO,access
failover -1 server 6.2.0 admin noscript stale @admin @slow @dangerous
fcall -3 scripting 7.0.0 noscript stale skip_monitor no_mandatory_keys movablekeys @slow @scripting 2:#=RW,access,update
fcall_ro -3 scripting 7.0.0 readonly noscript stale skip_monitor no_mandatory_keys movablekeys @slow @scripting 2:#=RO,access
flushall -1 server 1.0.0 write @keyspace @write @slow @dangerous ~request_policy:all_shards ~response_policy:all_succeeded
flushdb -1 server 1.0.0 write @keyspace @write @slow @dangerous ~request_policy:all_shards ~response_policy:all_succeeded
function -2 scripting 7.0.0 @slow
function|delete 3 scripting 7.0.0 write noscript @write @slow @scripting ~request_policy:all_shards ~response_policy:all_succeeded
function|dump 2 scripting 7.0.0 noscript @slow @scripting
function|flush -2 scripting 7.0.0 write noscript @write @slow @scripting ~request_policy:all_shards ~response_policy:all_succeeded
function|help 2 scripting 7.0.0 loading stale @slow @scripting
function|kill 2 scripting 7.0.0 noscript allow_busy @slow @scripting ~request_policy:all_shards ~response_policy:one_succeeded
function|list -2 scripting 7.0.0 noscript @slow @scripting ~nondeterministic_output_order
function|load -3 scripting 7.0.0 write denyoom noscript @write @slow @scripting ~request_policy:all_shards ~response_policy:all_succeeded
function|restore -3 scripting 7.0.0 write denyoom noscript @write @slow @scripting ~request_policy:all_shards ~response_policy:all_succeeded
function|stats 2 scripting 7.0.0 noscript allow_busy @slow @scripting ~nondeterministic_output ~request_policy:all_shards ~response_policy:special
geoadd -5 geo 3.2.0 write denyoom @write @geo @slow 1=RW,update
geodist -4 geo 3.2.0 readonly @read @geo @slow 1=RO,access
geohash -2 geo 3.2.0 readonly @read @geo @slow 1=RO,access
geopos -2 geo 3.2.0 readonly @read @geo @slow 1=RO,access
georadius -6 geo 3.2.0 write denyoom movablekeys @write @geo @slow 1=RO,access STORE@6=OW,update STOREDIST@6=OW,update
georadius_ro -6 geo 3.2.10 readonly @read @geo @slow 1=RO,access
georadiusbymember -5 geo 3.2.0 write denyoom movablekeys @write @geo @slow 1=RO,access STORE@5=OW,update STOREDIST@5=OW,update
georadiusbymember_ro -5 geo 3.2.10 readonly @read @geo @slow 1=RO,access
geosearch -7 geo 6.2.0 readonly @read @geo @slow 1=RO,access
geosearchstore -8 geo 6.2.0 write denyoom @write @geo @slow 1=OW,update 2=RO,access
get 2 string 1.0.0 readonly fast @read @string @fast 1=RO,access
getbit 3 bitmap 2.2.0 readonly fast @read @bitmap @fast 1=RO,access
getdel 2 string 6.2.0 write fast @write @string @fast 1=RW,access,delete
getex -2 string 6.2.0 write fast @write @string @fast 1=RW,access,update
getrange 4 string 2.4.0 readonly @read @string @slow 1=RO,access
getset 3 string 1.0.0 write denyoom fast @write @string @fast 1=RW,access,update
hdel -3 hash 2.0.0 write fast @write @hash @fast 1=RW,delete
hello -1 connection 6.0.0 noscript loading stale fast no_auth allow_busy @fast @connection
hexists 3 hash 2.0.0 readonly fast @read @hash @fast 1=RO
hexpire -6 hash 9.0.0 write fast @write @hash @fast 1=RW,update
hexpireat -6 hash 9.0.0 write fast @write @hash @fast 1=RW,update
hexpiretime -5 hash 9.0.0 readonly fast @read @hash @fast 1=RO,access
hget 3 hash 2.0.0 readonly fast @read @hash @fast 1=RO,access
hgetall 2 hash 2.0.0 readonly @read @hash @slow 1=RO,access ~nondeterministic_output_order
hgetdel -5 hash 9.1.0 write fast @write @hash @fast 1=RW,access,delete
hgetex -5 hash 9.0.0 write fast @write @hash @fast 1=RW,access
hincrby 4 hash 2.0.0 write denyoom fast @write @hash @fast 1=RW,access,update
hincrbyfloat 4 hash 2.6.0 write denyoom fast @write @hash @fast 1=RW,access,update
hkeys 2 hash 2.0.0 readonly @read @hash @slow 1=RO,access ~nondeterministic_output_order
hlen 2 hash 2.0.0 readonly fast @read @hash @fast 1=RO
hmget -3 hash 2.0.0 readonly fast @read @hash @fast 1=RO,access
hmset -4 hash 2.0.0 write denyoom fast @write @hash @fast 1=RW,update
hotkeys -2 server 8.6.0 @slow
hotkeys|get 2 server 8.6.0 admin noscript @admin @slow @dangerous ~nondeterministic_output ~request_policy:special ~response_policy:special
hotkeys|help 2 server 8.6.1 loading stale @slow
hotkeys|reset 2 server 8.6.0 admin noscript @admin @slow @dangerous ~request_policy:special
hotkeys|start -2 server 8.6.0 admin noscript @admin @slow @dangerous ~request_policy:special
hotkeys|stop 2 server 8.6.0 admin noscript @admin @slow @dangerous ~request_policy:special
hpersist -5 hash 9.0.0 write fast @write @hash @fast 1=RW,update
hpexpire -6 hash 9.0.0 write fast @write @hash @fast 1=RW,update
hpexpireat -6 hash 9.0.0 write fast @write @hash @fast 1=RW,update
hpexpiretime -5 hash 9.0.0 readonly fast @read @hash @fast 1=RO,access
hpttl -5 hash 9.0.0 readonly fast @read @hash @fast 1=RO,access
hrandfield -2 hash 6.2.0 readonly @read @hash @slow 1=RO,access ~nondeterministic_output
hscan -3 hash 2.8.0 readonly @read @hash @slow 1=RO,access ~nondeterministic_output
hset -4 hash 2.0.0 write denyoom fast @write @hash @fast 1=RW,update
hsetex -6 hash 9.0.0 write denyoom fast @write @hash @fast 1=RW,insert
hsetnx 4 hash 2.0.0 write denyoom fast @write @hash @fast 1=RW,insert
hstrlen 3 hash 3.2.0 readonly fast @read @hash @fast 1=RO
httl -5 hash 9.0.0 readonly fast @read @hash @fast 1=RO,access
hvals 2 hash 2.0.0 readonly @read @hash @slow 1=RO,access ~nondeterministic_output_order
incr 2 string 1.0.0 write denyoom fast @write @string @fast 1=RW,access,update
incrby 3 string 1.0.0 write denyoom fast @write @string @fast 1=RW,access,update
incrbyfloat 3 string 2.6.0 write denyoom fast @write @string @fast 1=RW,access,update
increx -2 string 8.8.0 write denyoom fast @write @string @fast 1=RW,access,update
info -1 server 1.0.0 loading stale @slow @dangerous ~nondeterministic_output ~request_policy:all_shards ~response_policy:special
keys 2 generic 1.0.0 readonly @keyspace @read @slow @dangerous ~request_policy:all_shards ~nondeterministic_output_order
lastsave 1 server 1.0.0 loading stale fast @admin @fast @dangerous ~nondeterministic_output
latency -2 server 2.8.13 @slow
latency|doctor 2 server 2.8.13 admin noscript loading stale @admin @slow @dangerous ~nondeterministic_output ~request_policy:all_nodes ~response_policy:special
latency|graph 3 server 2.8.13 admin noscript loading stale @admin @slow @dangerous ~nondeterministic_output ~request_policy:all_nodes ~response_policy:special
latency|help 2 server 2.8.13 loading stale @slow
latency|histogram -2 server 7.0.0 admin noscript loading stale @admin @slow @dangerous ~nondeterministic_output ~request_policy:all_nodes ~response_policy:special
latency|history 3 server 2.8.13 admin noscript loading stale @admin @slow @dangerous ~nondeterministic_output ~request_policy:all_nodes ~response_policy:special
latency|latest 2 server 2.8.13 admin noscript loading stale @admin @slow @dangerous ~nondeterministic_output ~request_policy:all_nodes ~response_policy:special
latency|reset -2 server 2.8.13 admin noscript loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:agg_sum
lcs -3 string 7.0.0 readonly @read @string @slow 1:1=RO,access
lindex 3 list 1.0.0 readonly @read @list @slow 1=RO,access
linsert 5 list 2.2.0 write denyoom @write @list @slow 1=RW,insert
llen 2 list 1.0.0 readonly fast @read @list @fast 1=RO
lmove 5 list 6.2.0 write denyoom @write @list @slow 1=RW,access,delete 2=RW,insert
lmpop -4 list 7.0.0 write movablekeys @write @list @slow 1:#=RW,access,delete
lolwut -1 server 5.0.0 readonly fast @read @fast
lpop -2 list 1.0.0 write fast @write @list @fast 1=RW,access,delete
lpos -3 list 6.0.6 readonly @read @list @slow 1=RO,access
lpush -3 list 1.0.0 write denyoom fast @write @list @fast 1=RW,insert
lpushx -3 list 2.2.0 write denyoom fast @write @list @fast 1=RW,insert
lrange 4 list 1.0.0 readonly @read @list @slow 1=RO,access
lrem 4 list 1.0.0 write @write @list @slow 1=RW,delete
lset 4 list 1.0.0 write denyoom @write @list @slow 1=RW,update
ltrim 4 list 1.0.0 write @write @list @slow 1=RW,delete
memory -2 server 4.0.0 @slow
memory|doctor 2 server 4.0.0 @slow ~nondeterministic_output ~request_policy:all_shards ~response_policy:special
memory|help 2 server 4.0.0 loading stale @slow
memory|malloc-stats 2 server 4.0.0 loading @slow ~nondeterministic_output ~request_policy:all_shards ~response_policy:special
memory|purge 2 server 4.0.0 loading @slow ~request_policy:all_shards ~response_policy:all_succeeded
memory|stats 2 server 4.0.0 @slow ~nondeterministic_output ~request_policy:all_shards ~response_policy:special
memory|usage -3 server 4.0.0 readonly @read @slow 2=RO
mget -2 string 1.0.0 readonly fast @read @string @fast 1:-1=RO,access ~request_policy:multi_shard
migrate -6 generic 2.6.0 write movablekeys @keyspace @write @slow @dangerous 3=RW,access,delete KEYS@-2:-1=RW,access,delete,incomplete ~nondeterministic_output
module -2 server 4.0.0 @slow
module|help 2 server 5.0.0 loading stale @slow
module|list 2 server 4.0.0 admin noscript @admin @slow @dangerous ~nondeterministic_output_order
module|load -3 server 4.0.0 admin noscript no_async_loading @admin @slow @dangerous
module|loadex -3 server 7.0.0 admin noscript no_async_loading @admin @slow @dangerous
module|unload 3 server 4.0.0 admin noscript no_async_loading @admin @slow @dangerous
monitor 1 server 1.0.0 admin noscript loading stale @admin @slow @dangerous
move 3 generic 1.0.0 write fast @keyspace @write @fast 1=RW,access,update
mset -3 string 1.0.1 write denyoom @write @string @slow 1:-1:2=OW,update ~request_policy:multi_shard ~response_policy:all_succeeded
msetex -4 string 9.1.0 write denyoom movablekeys @write @string @slow 1:#:2=OW,update ~request_policy:multi_shard ~response_policy:all_succeeded
msetnx -3 string 1.0.1 write denyoom @write @string @slow 1:-1:2=OW,insert
multi 1 transactions 1.2.0 noscript loading stale fast no_multi allow_busy @fast @transaction
object -2 generic 2.2.3 @slow
object|encoding 3 generic 2.2.3 readonly @keyspace @read @slow 2=RO ~nondeterministic_output
object|freq 3 generic 4.0.0 readonly @keyspace @read @slow 2=RO ~nondeterministic_output
object|help 2 generic 6.2.0 loading stale @keyspace @slow
object|idletime 3 generic 2.2.3 readonly @keyspace @read @slow 2=RO ~nondeterministic_output
object|refcount 3 generic 2.2.3 readonly @keyspace @read @slow 2=RO ~nondeterministic_output
persist 2 generic 2.2.0 write fast @keyspace @write @fast 1=RW,update
pexpire -3 generic 2.6.0 write fast @keyspace @write @fast 1=RW,update
pexpireat -3 generic 2.6.0 write fast @keyspace @write @fast 1=RW,update
pexpiretime 2 generic 7.0.0 readonly fast @keyspace @read @fast 1=RO,access
pfadd -2 hyperloglog 2.8.9 write denyoom fast @write @hyperloglog @fast 1=RW,insert
pfcount -2 hyperloglog 2.8.9 readonly @read @hyperloglog @slow 1:-1=RW,access
pfdebug 3 hyperloglog 2.8.9 write denyoom admin @write @hyperloglog @admin @slow @dangerous 2=RW,access
pfmerge -2 hyperloglog 2.8.9 write denyoom @write @hyperloglog @slow 1=RW,access,insert 2:-1=RO,access
pfselftest 1 hyperloglog 2.8.9 admin @hyperloglog @admin @slow @dangerous
ping -1 connection 1.0.0 fast @fast @connection ~request_policy:all_shards ~response_policy:all_succeeded
psetex 4 string 2.6.0 write denyoom @write @string @slow 1=OW,update
psubscribe -2 pubsub 2.0.0 pubsub noscript loading stale @pubsub @slow
psync -3 server 2.8.0 admin noscript no_async_loading no_multi @admin @slow @dangerous
pttl 2 generic 2.6.0 readonly fast @keyspace @read @fast 1=RO,access ~nondeterministic_output
publish 3 pubsub 2.0.0 pubsub loading stale fast @pubsub @fast
pubsub -2 pubsub 2.8.0 @slow
pubsub|channels -2 pubsub 2.8.0 pubsub loading stale @pubsub @slow
pubsub|help 2 pubsub 6.2.0 loading stale @slow
pubsub|numpat 2 pubsub 2.8.0 pubsub loading stale @pubsub @slow
pubsub|numsub -2 pubsub 2.8.0 pubsub loading stale @pubsub @slow
pubsub|shardchannels -2 pubsub 7.0.0 pubsub loading stale @pubsub @slow
pubsub|shardnumsub -2 pubsub 7.0.0 pubsub loading stale @pubsub @slow
punsubscribe -1 pubsub 2.0.0 pubsub noscript loading stale @pubsub @slow
quit -1 connection 1.0.0 noscript loading stale fast no_auth allow_busy @fast @connection
randomkey 1 generic 1.0.0 readonly @keyspace @read @slow ~request_policy:all_shards ~response_policy:special ~nondeterministic_output
readonly 1 cluster 3.0.0 loading stale fast @fast @connection
readwrite 1 cluster 3.0.0 loading stale fast @fast @connection
rename 3 generic 1.0.0 write @keyspace @write @slow 1=RW,access,delete 2=OW,update
renamenx 3 generic 1.0.0 write fast @keyspace @write @fast 1=RW,access,delete 2=OW,insert
replconf -1 server 3.0.0 admin noscript loading stale allow_busy @admin @slow @dangerous
replicaof 3 server 5.0.0 admin noscript stale no_async_loading @admin @slow @dangerous
reset 1 connection 6.2.0 noscript loading stale fast no_auth allow_busy @fast @connection
restore -4 generic 2.6.0 write denyoom @keyspace @write @slow @dangerous 1=OW,update
restore-asking -4 server 3.0.0 write denyoom asking @keyspace @write @slow @dangerous 1=OW,update
role 1 server 2.8.12 noscript loading stale fast @admin @fast @dangerous
rpop -2 list 1.0.0 write fast @write @list @fast 1=RW,access,delete
rpoplpush 3 list 1.2.0 write denyoom @write @list @slow 1=RW,access,delete 2=RW,insert
rpush -3 list 1.0.0 write denyoom fast @write @list @fast 1=RW,insert
rpushx -3 list 2.2.0 write denyoom fast @write @list @fast 1=RW,insert
sadd -3 set 1.0.0 write denyoom fast @write @set @fast 1=RW,insert
save 1 server 1.0.0 admin noscript no_async_loading no_multi @admin @slow @dangerous
scan -2 generic 2.8.0 readonly @keyspace @read @slow ~nondeterministic_output ~request_policy:special ~response_policy:special
scard 2 set 1.0.0 readonly fast @read @set @fast 1=RO
script -2 scripting 2.6.0 @slow
script|debug -3 scripting 3.2.0 noscript @slow @scripting
script|exists -3 scripting 2.6.0 noscript stale @slow @scripting ~request_policy:all_shards ~response_policy:agg_logical_and
script|flush -2 scripting 2.6.0 noscript stale @slow @scripting ~request_policy:all_nodes ~response_policy:all_succeeded
script|help 2 scripting 5.0.0 loading stale @slow @scripting
script|kill 2 scripting 2.6.0 noscript allow_busy @slow @scripting ~request_policy:all_shards ~response_policy:one_succeeded
script|load 3 scripting 2.6.0 noscript stale @slow @scripting ~request_policy:all_nodes ~response_policy:all_succeeded
script|show 3 scripting 8.0.0 noscript stale @slow @scripting
sdiff -2 set 1.0.0 readonly @read @set @slow 1:-1=RO,access ~nondeterministic_output_order
sdiffstore -3 set 1.0.0 write denyoom @write @set @slow 1=OW,update 2:-1=RO,access
select 2 connection 1.0.0 loading stale fast allow_busy @fast @connection
set -3 string 1.0.0 write denyoom @write @string @slow 1=RW,access,update,variable_flags
setbit 4 bitmap 2.2.0 write denyoom @write @bitmap @slow 1=RW,access,update
setex 4 string 2.0.0 write denyoom @write @string @slow 1=OW,update
setnx 3 string 1.0.0 write denyoom fast @write @string @fast 1=OW,insert
setrange 4 string 2.2.0 write denyoom @write @string @slow 1=RW,update
shutdown -1 server 1.0.0 admin noscript loading stale no_multi allow_busy @admin @slow @dangerous
sinter -2 set 1.0.0 readonly @read @set @slow 1:-1=RO,access ~nondeterministic_output_order
sintercard -3 set 7.0.0 readonly movablekeys @read @set @slow 1:#=RO,access
sinterstore -3 set 1.0.0 write denyoom @write @set @slow 1=OW,update 2:-1=RO,access
sismember 3 set 1.0.0 readonly fast @read @set @fast 1=RO
slaveof 3 server 1.0.0 admin noscript stale no_async_loading @admin @slow @dangerous
slowlog -2 server 2.2.12 @slow
slowlog|get -2 server 2.2.12 admin loading stale @admin @slow @dangerous ~request_policy:all_nodes ~nondeterministic_output
slowlog|help 2 server 6.2.0 loading stale @slow
slowlog|len 2 server 2.2.12 admin loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:agg_sum ~nondeterministic_output
slowlog|reset 2 server 2.2.12 admin loading stale @admin @slow @dangerous ~request_policy:all_nodes ~response_policy:all_succeeded
smembers 2 set 1.0.0 readonly @read @set @slow 1=RO,access ~nondeterministic_output_order
smismember -3 set 6.2.0 readonly fast @read @set @fast 1=RO,access
smove 4 set 1.0.0 write fast @write @set @fast 1=RW,access,delete 2=RW,insert
sort -2 generic 1.0.0 write denyoom movablekeys @write @set @sortedset @list @slow @dangerous 1=RO,access 0=RO,access 0=OW,update
sort_ro -2 generic 7.0.0 readonly movablekeys @read @set @sortedset @list @slow @dangerous 1=RO,access 0=RO,access
spop -2 set 1.0.0 write fast @write @set @fast 1=RW,access,delete ~nondeterministic_output
spublish 3 pubsub 7.0.0 pubsub loading stale fast @pubsub @fast 1=not_key
srandmember -2 set 1.0.0 readonly @read @set @slow 1=RO,access ~nondeterministic_output
srem -3 set 1.0.0 write fast @write @set @fast 1=RW,delete
sscan -3 set 2.8.0 readonly @read @set @slow 1=RO,access ~nondeterministic_output
ssubscribe -2 pubsub 7.0.0 pubsub noscript loading stale @pubsub @slow 1:-1=not_key
strlen 2 string 2.2.0 readonly fast @read @string @fast 1=RO
subscribe -2 pubsub 2.0.0 pubsub noscript loading stale @pubsub @slow
substr 4 string 1.0.0 readonly @read @string @slow 1=RO,access
sunion -2 set 1.0.0 readonly @read @set @slow 1:-1=RO,access ~nondeterministic_output_order
sunionstore -3 set 1.0.0 write denyoom @write @set @slow 1=OW,update 2:-1=RO,access
sunsubscribe -1 pubsub 7.0.0 pubsub noscript loading stale @pubsub @slow 1:-1=not_key
swapdb 3 server 4.0.0 write fast @keyspace @write @fast @dangerous
sync 1 server 1.0.0 admin noscript no_async_loading no_multi @admin @slow @dangerous
time 1 server 2.6.0 loading stale fast @fast ~nondeterministic_output
touch -2 generic 3.2.1 readonly fast @keyspace @read @fast 1:-1=RO ~request_policy:multi_shard ~response_policy:agg_sum
ttl 2 generic 1.0.0 readonly fast @keyspace @read @fast 1=RO,access ~nondeterministic_output
type 2 generic 1.0.0 readonly fast @keyspace @read @fast 1=RO
unlink -2 generic 4.0.0 write fast @keyspace @write @fast 1:-1=RM,delete ~request_policy:multi_shard ~response_policy:agg_sum
unsubscribe -1 pubsub 2.0.0 pubsub noscript loading stale @pubsub @slow
unwatch 1 transactions 2.2.0 noscript loading stale fast allow_busy @fast @transaction
wait 3 generic 3.0.0 blocking @slow @blocking @connection ~request_policy:all_shards ~response_policy:agg_min
waitaof 4 generic 7.2.0 blocking @slow @blocking @connection ~request_policy:all_shards ~response_policy:agg_min
watch -2 transactions 2.2.0 noscript loading stale fast no_multi allow_busy @fast @transaction 1:-1=RO
xack -4 stream 5.0.0 write fast @write @stream @fast 1=RW,update
xackdel -6 stream 8.2.0 write fast @write @stream @fast 1=RW,update,delete
xadd -5 stream 5.0.0 write denyoom fast @write @stream @fast 1=RW,update ~nondeterministic_output
xautoclaim -6 stream 6.2.0 write fast @write @stream @fast 1=RW,delete ~nondeterministic_output
xcfgset -2 stream 8.6.0 write fast @write @stream @fast 1=RW,update
xclaim -6 stream 5.0.0 write fast @write @stream @fast 1=RW,update ~nondeterministic_output
xdel -3 stream 5.0.0 write fast @write @stream @fast 1=RW,delete
xdelex -5 stream 8.2.0 write fast @write @stream @fast 1=RW,delete
xgroup -2 stream 5.0.0 @slow
xgroup|create -5 stream 5.0.0 write denyoom @write @stream @slow 2=RW,insert
xgroup|createconsumer 5 stream 6.2.0 write denyoom @write @stream @slow 2=RW,insert
xgroup|delconsumer 5 stream 5.0.0 write @write @stream @slow 2=RW,delete
xgroup|destroy 4 stream 5.0.0 write @write @stream @slow 2=RW,delete
xgroup|help 2 stream 5.0.0 loading stale @stream @slow
xgroup|setid -5 stream 5.0.0 write @write @stream @slow 2=RW,update
xidmprecord 5 stream 8.6.2 write denyoom fast @write @stream @fast 1=RW,update
xinfo -2 stream 5.0.0 @slow
xinfo|consumers 4 stream 5.0.0 readonly @read @stream @slow 2=RO,access ~nondeterministic_output
xinfo|groups 3 stream 5.0.0 readonly @read @stream @slow 2=RO,access
xinfo|help 2 stream 5.0.0 loading stale @stream @slow
xinfo|stream -3 stream 5.0.0 readonly @read @stream @slow 2=RO,access
xlen 2 stream 5.0.0 readonly fast @read @stream @fast 1=RO
xnack -7 stream 8.8.0 write fast @write @stream @fast 1=RW,update
xpending -3 stream 5.0.0 readonly @read @stream @slow 1=RO,access ~nondeterministic_output
xrange -4 stream 5.0.0 readonly @read @stream @slow 1=RO,access
xread -4 stream 5.0.0 readonly blocking movablekeys @read @stream @slow @blocking STREAMS@1:-1:1:2=RO,access
xreadgroup -7 stream 5.0.0 write blocking movablekeys @write @stream @slow @blocking STREAMS@4:-1:1:2=RO,access
xrevrange -4 stream 5.0.0 readonly @read @stream @slow 1=RO,access
xsetid -3 stream 5.0.0 write denyoom fast @write @stream @fast 1=RW,update
xtrim -4 stream 5.0.0 write @write @stream @slow 1=RW,delete ~nondeterministic_output
zadd -4 sorted-set 1.2.0 write denyoom fast @write @sortedset @fast 1=RW,update
zcard 2 sorted-set 1.2.0 readonly fast @read @sortedset @fast 1=RO
zcount 4 sorted-set 2.0.0 readonly fast @read @sortedset @fast 1=RO,access
zdiff -3 sorted-set 6.2.0 readonly movablekeys @read @sortedset @slow 1:#=RO,access
zdiffstore -4 sorted-set 6.2.0 write denyoom movablekeys @write @sortedset @slow 1=OW,update 2:#=RO,access
zincrby 4 sorted-set 1.2.0 write denyoom fast @write @sortedset @fast 1=RW,access,update
zinter -3 sorted-set 6.2.0 readonly movablekeys @read @sortedset @slow 1:#=RO,access
zintercard -3 sorted-set 7.0.0 readonly movablekeys @read @sortedset @slow 1:#=RO,access
zinterstore -4 sorted-set 2.0.0 write denyoom movablekeys @write @sortedset @slow 1=OW,update 2:#=RO,access
zlexcount 4 sorted-set 2.8.9 readonly fast @read @sortedset @fast 1=RO,access
zmpop -4 sorted-set 7.0.0 write movablekeys @write @sortedset @slow 1:#=RW,access,delete
zmscore -3 sorted-set 6.2.0 readonly fast @read @sortedset @fast 1=RO,access
zpopmax -2 sorted-set 5.0.0 write fast @write @sortedset @fast 1=RW,access,delete
zpopmin -2 sorted-set 5.0.0 write fast @write @sortedset @fast 1=RW,access,delete
zrandmember -2 sorted-set 6.2.0 readonly @read @sortedset @slow 1=RO,access ~nondeterministic_output
zrange -4 sorted-set 1.2.0 readonly @read @sortedset @slow 1=RO,access
zrangebylex -4 sorted-set 2.8.9 readonly @read @sortedset @slow 1=RO,access
zrangebyscore -4 sorted-set 1.0.5 readonly @read @sortedset @slow 1=RO,access
zrangestore -5 sorted-set 6.2.0 write denyoom @write @sortedset @slow 1=OW,update 2=RO,access
zrank -3 sorted-set 2.0.0 readonly fast @read @sortedset @fast 1=RO,access
zrem -3 sorted-set 1.2.0 write fast @write @sortedset @fast 1=RW,delete
zremrangebylex 4 sorted-set 2.8.9 write @write @sortedset @slow 1=RW,delete
zremrangebyrank 4 sorted-set 2.0.0 write @write @sortedset @slow 1=RW,delete
zremrangebyscore 4 sorted-set 1.2.0 write @write @sortedset @slow 1=RW,delete
zrevrange -4 sorted-set 1.2.0 readonly @read @sortedset @slow 1=RO,access
zrevrangebylex -4 sorted-set 2.8.9 readonly @read @sortedset @slow 1=RO,access
zrevrangebyscore -4 sorted-set 2.2.0 readonly @read @sortedset @slow 1=RO,access
zrevrank -3 sorted-set 2.0.0 readonly fast @read @sortedset @fast 1=RO,access
zscan -3 sorted-set 2.8.0 readonly @read @sortedset @slow 1=RO,access ~nondeterministic_output
zscore 3 sorted-set 1.2.0 readonly fast @read @sortedset @fast 1=RO,access
zunion -3 sorted-set 6.2.0 readonly movablekeys @read @sortedset @slow 1:#=RO,access
zunionstore -4 sorted-set 2.0.0 write denyoom movablekeys @write @sortedset @slow 1=OW,update 2:#=RO,access
`;
