/**
 * Prints docs/commands.md: the commands in the registry, how they differ from Redis, those that only Piazza has, and what it
 * does not have.
 */
import { commands, type CommandSpec } from '../../src/redis/commands/registry.ts';

const HEAD = `# Commands

Piazza has the commands of Redis 7.0 for strings, hashes, lists, sets and sorted sets, with the same answers, byte for byte: a test
sends twenty thousand random commands to both. The second table lists the differences.

- **At the gateway** you can use every key. **At a slave** you can use the keys that it owns; for others it answers
  \`MOVED\`. With \`--replication two-phase\` or \`raft\`, every slave is like the gateway.
- **Several keys** in a command or a transaction must be in one partition. Otherwise the answer is \`CROSSSLOT\`. Keys with the
  same \`{tag}\` are, as \`{cart:7}:items\` and \`{cart:7}:total\`. Commands marked *any slots* take any at the gateway, in a part for
  each slot. \`--partitions 1\` keeps all keys together, as in a single Redis: then one slave takes all writes.
`;

/** Tried with their defaults: `test/system/clients`. */
const LIBRARIES: readonly (readonly [what: string, remark: string])[] = [
  [
    '`ioredis`, `redis` (node-redis)',
    'at the gateway, by [Sentinel](clients.md#with-redis-sentinel) and as cluster clients, also with [reads from copies](clients.md#reads-from-copies)',
  ],
  [
    "Debian's `python3-redis` (with `python3-hiredis`), `ruby-redis`, `php-redis`, `libhiredis`",
    'at the gateway, the one for Python also by Sentinel; those for Python and PHP also as cluster clients, and with reads from copies. PHP sessions can have locks (`redis.session.locking_enabled`)',
  ],
  [
    '`redis-cli`, `redis-benchmark`',
    '`redis-cli` also with `-c`, `--pipe`, `--scan`, `--bigkeys`, `--latency`, `--cluster check` and `--cluster info`; `redis-benchmark` also with `--cluster`',
  ],
  [
    '`keyv` with `@keyv/redis`, `cache-manager`',
    '`setMany` and `deleteMany` need a cluster client (`new KeyvRedis({ rootNodes: [{ url }] })`): otherwise they write all keys in one transaction, and those must be in one slot',
  ],
  ["`connect-redis` with `express-session`, `unstorage`'s redis driver", 'everything'],
  ['`redlock`, `rate-limiter-flexible`, `rate-limit-redis`', 'everything'],
  ['`simple-redis-mutex`', 'with `--partitions 1`'],
  ['Sidekiq 6.4, RQ 1.11, `bull` 4', 'with `--partitions 1`, by their own tests'],
  [
    'Celery 5.2, `django-redis` 5.2, the cache, locks and queues of Laravel 8',
    'with `--partitions 1`, and a database in the URL',
  ],
  [
    'Aedes, arq, bee-queue, Bottleneck, ccache, channels_redis, django-cacheops, Docker registry, Flask-Caching, HAProxy, huey, iredis, limits, node-resque, RSMQ, rspamd, SeaweedFS, Socket.IO, Symfony, tooz, Traefik, twemproxy, Valkey GLIDE, webdis',
    'at `piazza-server`, also with three machines',
  ],
  ['`prometheus-redis-exporter`', 'at the gateway and at each slave'],
];

const ABSENT: readonly (readonly [what: string, why: string])[] = [
  [
    'streams, geo, HyperLogLog, modules, `MIGRATE`, `SWAPDB`, `BITFIELD`',
    'The answer is `ERR unknown command`',
  ],
  [
    '`SAVE`, `BGSAVE`, `REPLICAOF`, `FAILOVER`, `CLUSTER MEET` …',
    'not needed: the cluster manages its disks and copies itself',
  ],
];

const PIAZZA = `## Commands of Piazza

\`KEYRANGE\` and \`KEYRANGE_READ\` show people who owns which slots, and which slaves can be read for them. They work at every server.
Each range is \`[first slot, last slot, owner or nil, copies…]\`, with slaves as \`"HOST:PORT ID"\`. \`KEYRANGE\` has no copies.

These answer with JSON, at the gateway only:

| command | answer |
| --- | --- |
| \`PIAZZA STATUS\` | the state of the cluster and its slaves, as from [\`piazza-client status --json\`](operating.md#the-command-line) |
| \`PIAZZA EVENTS [since]\` | what happened: the events with a number above \`since\` |
| \`PIAZZA WHERE key\` | the key's slot, partition, owner and copies |
| \`PIAZZA KEYRANGE\`, \`PIAZZA KEYRANGE_READ\` | the same as without \`PIAZZA\` |
| \`PIAZZA RING\` | the tokens on the ring, and the owner of each partition |

\`PIAZZA DRAIN id\`, \`PIAZZA FORGET id\`, \`PIAZZA VETO id ON|OFF\`, \`PIAZZA UPGRADE FINISH\` and
\`PIAZZA FORFEIT partition… YES-LOSE-DATA\` are for [operators](operating.md#the-command-line). The gateway answers \`OK\` when it has
accepted the order, or \`ERR\` with the reason why nothing was done.

### Trace

\`PIAZZA TRACE command …\` does a command on keys, at any server, and answers with its reply and a string of JSON. That is an array
with a span for each server on the way, the outermost first:
\`{ "by", "partition", "epoch", "tookMs", "marks": [{ "what", "ms" }] }\`. Marks count from the beginning of their span. Neither keys
nor values are in it. An error comes without a trace.

### Write once

\`PIAZZA ONCE writer number until command …\` does a write to keys in one slot, at any server, and answers with its reply. You may
send it again, to any server, until you have an answer: it takes effect once.

- \`writer\` is an id of 16 hex digits that you choose at random. It has one write on its way at a time.
- \`number\` rises with each write of that writer, and stays the same when you send one again.
- \`until\` is in milliseconds since 1970, and at most two minutes ahead. After that time the write is not done any more.
  \`PIAZZA ONCE\` alone answers with the server's time. If a write cannot be numbered, the error is \`NOTONCE\`.

\`PIAZZA IN database command …\` does a command on keys, such as \`PIAZZA ONCE …\`, in another database than the selected one.
`;

const COLLECTIONS = `## Collections

A hash, a list, a set or a sorted set can have millions of elements, and a change costs the same however many there are. \`HGETALL\`,
\`HKEYS\`, \`HVALS\`, \`LRANGE\`, \`SMEMBERS\` and \`ZRANGE\` with its relatives answer with any number, up to 512 MiB, and serve others
meanwhile. Other commands, and all in a script or a transaction, make others wait. They gather up to 512 MiB, with 64 bytes more
for each element, and write up to 256 MiB. What exceeds this is refused with \`LIMIT\`, and nothing is done.
`;

const REDIS_TESTS = `Redis 7.0's own tests pass at \`piazza-server\`, and with \`--partitions 1 --allow-flush yes\`, except those that

| need | reason |
| --- | --- |
| what is [not available](#not-available), \`DEBUG\`, \`SYNC\`, or a refused [setting](#settings-of-redis) such as \`maxmemory\` | Piazza has its own disks and copies, and evicts nothing |
| a key of more than 64 KiB, or the error of Redis for a value that is too large | Piazza has [other limits](guarantees.md#errors) |
| \`BUSY\`, \`SCRIPT KILL\`, or a script that runs for long | a script ends by itself, before others take its slave for dead |
| coroutines or \`string.dump\` in Lua | its Lua is its own, and scripts of packages do without them |
| the commands of a script in \`MONITOR\` | they run at a slave, as parts of one write |
| a client that waits to have its element before the next command of who brought it, or from the first of several keys that are filled at once | its server asks for it a moment later, key by key |
| that no key expires during \`CLIENT PAUSE\` | it holds only clients |
| the event \`new\` | a plain \`SET\` would have to read the key first |
| a message about a changed key exactly once, behind the \`OK\`, or not at all with \`NOLOOP\` | [caches](#caches-at-clients) are told early, and rather too often |
| the insides of Redis: buffers in \`CLIENT LIST\`, \`REFCOUNT\`, \`IDLETIME\`, hidden settings, the number of scripts in \`INFO\`, the order of a large hash | Piazza is built differently |
`;

const NOTIFICATIONS = `## Keyspace notifications

\`SUBSCRIBE __keyevent@0__:expired\`, \`PSUBSCRIBE __keyspace@0__:user:*\` and the like work without any setting, with the events of
Redis, except \`new\` and \`keymiss\`. At the gateway you get those of every key, at a slave those of the keys that it owns. Every
matching pattern gets them, also \`PSUBSCRIBE *\`; \`CONFIG SET notify-keyspace-events\` gives fewer. Events are not stored: a client
that is not connected misses them, and during a failover one may be missing or come twice.

## Caches at clients

A client that uses \`CLIENT TRACKING\` is told when a key has changed, so that it can drop the key from its cache. It is told of its
own write before the \`OK\`, so the cache never shows the value from before. (Redis 7 tells it right after the \`OK\`.) With
\`REDIRECT\` the message is also sent first, but on another connection: a client sees it only when it reads that connection. When a
slave or its connection to the gateway fails, clients of the gateway are told to forget everything.

Only keys that a command names are followed. Of scripts at the gateway, only the answers of \`EVAL_RO\` and the like can be kept.

| a key is written | a client that has read the key is told |
| --- | --- |
| at the slave where the client reads | before the write is answered |
| through the gateway where the client reads | before the write is answered, and perhaps once more a moment later, which costs another read. With \`BCAST\` again when a copy has it, because others may have read the old value there |
| at a slave, while the client reads at the gateway or at a copy | when the gateway or the copy hears of it, usually some milliseconds later |
`;

const MONITORING = `## Monitoring

\`INFO\` has the sections of Redis 7.0, and one about Piazza. \`INFO all\` adds \`commandstats\`. There is no \`latencystats\`.

Each server reports what it has done itself. A command that goes through the gateway counts at the gateway, and again at the
slave that answers it. So look either at the gateway or at the sum of all slaves.

| | |
| --- | --- |
| \`keyspace_hits\`, \`keyspace_misses\` | keys that \`GET\`, \`MGET\`, \`EXISTS\`, \`GETEX\`, \`GETDEL\` and \`GETSET\` have found, or not. Those in transactions do not count |
| \`reads_as_copy\` | at slaves only: reads of keys of which the slave has a copy |
| \`expired_keys\` | at slaves only; each key counts at its owner |
| \`total_net_input_bytes\`, \`total_net_output_bytes\` | clients, and at slaves also the gateway; not what slaves send each other |
| \`cmdstat_…\` | \`usec\` is the time from the arrival of a command to its answer, so it includes waiting for disks and other servers, but not the time for which a client is blocked. \`rejected_calls\` were not run, for instance because they came to the wrong slave (\`MOVED\`). Commands of a transaction count when they are queued |
| \`errorstat_…\` | answers that are errors, by their first word |

\`CLIENT LIST\` and \`CLIENT INFO\` have all fields of Redis 7.0. Those that have no meaning here are 0, and \`fd\` is -1.
`;

const SETTINGS = `## Settings of Redis

Many applications begin with \`CONFIG SET\`. What makes no difference here is taken, if Redis 7.0 would take it, and \`CONFIG GET\`
shows it, such as limits of encodings. \`notify-keyspace-events\` chooses the events for this server's clients, and is \`AKE\` at first.
Each server keeps what it was told for all its clients until it ends, as a Redis does, and tells no other server.

Settings that would change something, such as \`maxmemory\`, take only the value that is so here. The error says what to use instead.
Only \`appendonly no\` and a weaker \`appendfsync\` are taken, too: they ask for less.
`;

const nameOf = ({ name }: CommandSpec): string => `\`${name.toUpperCase()}\``;

/** The whole page. */
export function compatibilityPage(): string {
  const sorted = [...commands].sort((one, other) => (one.name < other.name ? -1 : 1));
  const groups = [...new Set(sorted.map(({ group }) => group))].sort();
  const remarks = [...new Set(sorted.map(remarkOf))].filter((remark) => remark !== '');
  return [
    HEAD,
    '| group | commands |',
    '| --- | --- |',
    ...groups.map((group) => {
      const names = sorted.filter((spec) => spec.group === group).map(nameOf);
      return `| ${group} | ${names.join(', ')} |`;
    }),
    '',
    '| command | subcommands; what differs |',
    '| --- | --- |',
    ...remarks.map((remark) => {
      const names = sorted.filter((spec) => remarkOf(spec) === remark).map(nameOf);
      return `| ${names.join(', ')} | ${remark} |`;
    }),
    '',
    SETTINGS,
    PIAZZA,
    COLLECTIONS,
    NOTIFICATIONS,
    MONITORING,
    '## Clients and tools',
    '',
    'Tested with their default settings:',
    '',
    '| | |',
    '| --- | --- |',
    ...LIBRARIES.map(([what, remark]) => `| ${what} | ${remark} |`),
    '',
    REDIS_TESTS,
    '## Not available',
    '',
    '| | |',
    '| --- | --- |',
    ...ABSENT.map(([what, why]) => `| ${what} | ${why} |`),
    '',
  ].join('\n');
}

function remarkOf({ name, splits, remark, subcommands = [] }: CommandSpec): string {
  const words = subcommands.map((spec) => `\`${spec.name.slice(name.length + 1).toUpperCase()}\``);
  return [
    ...(words.length > 0 ? [words.join(', ')] : []),
    ...(splits ? ['*any slots*'] : []),
    ...[remark, ...subcommands.map((spec) => spec.remark)].filter((text) => text !== undefined),
  ].join('; ');
}
