/**
 * The table of Redis settings that CONFIG GET and SET know, with their values in Piazza.
 *
 * `all-settings.ts` joins them with those in `tuning.ts`. A server may pass more to `settings.ts`.
 */
import { INT_MAX, integer, oneOf, type Reader, savePoints, size, yesOrNo } from './setting-values.ts';
import { CLIENTS_MAX, STRING_BYTES_MAX } from '../../common/limits.ts';
import { FIXED_SEARCH_OPTIONS } from '../search/options.ts';
import { POLICIES } from '../../common/maxmemory.ts';
import { REDIS_VERSION_OPTION, REDIS_VERSION_PRESET } from '../../common/redis-version.ts';
import { fixedOfRedis8, idleOfRedis8 } from './redis-8-settings.ts';

/** A setting that accepts any valid value. `preset` is the default of Redis 7.0, or the value that describes Piazza. */
type Idle = readonly [name: string, preset: string, read: Reader];

/**
 * A setting with a fixed value. `less` lists other accepted values, which ask for a weaker guarantee than Piazza gives
 * anyway.
 */
type Fixed = readonly [
  name: string,
  value: string,
  read: Reader,
  refusal: string,
  ...less: readonly string[],
];

const int = integer(0, INT_MAX);
const duration = integer(1, INT_MAX);

/** The name that Valkey has for `--zone`. */
export const ZONE = 'availability-zone';

/** Settings without effect here. Every value that Redis accepts is accepted and shown. */
export const idle: readonly Idle[] = [
  // Redis encodings that Piazza does not have.
  ['list-compress-depth', '0', int],

  // Redis' persistence. Here a write is on disk before it is acknowledged, whatever these say.
  ['stop-writes-on-bgsave-error', 'yes', yesOrNo],
  ['rdbcompression', 'yes', yesOrNo],
  ['rdb-save-incremental-fsync', 'yes', yesOrNo],
  ['sanitize-dump-payload', 'no', oneOf('no', 'yes', 'clients')],
  ['no-appendfsync-on-rewrite', 'no', yesOrNo],
  ['aof-load-truncated', 'yes', yesOrNo],
  ['aof-rewrite-incremental-fsync', 'yes', yesOrNo],
  ['aof-timestamp-enabled', 'no', yesOrNo],
  ['aof-use-rdb-preamble', 'yes', yesOrNo],
  ['auto-aof-rewrite-min-size', '67108864', size()],
  ['auto-aof-rewrite-percentage', '100', int],

  // How Redis evicts, expires and frees keys.
  ['maxmemory-eviction-tenacity', '10', integer(0, 100)],
  ['maxmemory-samples', '5', duration],
  ['active-expire-effort', '1', integer(1, 10)],
  ['activerehashing', 'yes', yesOrNo],
  ['activedefrag', 'no', yesOrNo],
  ['active-defrag-cycle-max', '25', integer(1, 99)],
  ['active-defrag-cycle-min', '1', integer(1, 99)],
  ['active-defrag-ignore-bytes', '104857600', size(1)],
  ['active-defrag-max-scan-fields', '1000', integer(1)],
  ['active-defrag-threshold-lower', '10', integer(0, 1_000)],
  ['active-defrag-threshold-upper', '100', integer(0, 1_000)],
  ['jemalloc-bg-thread', 'yes', yesOrNo],
  ['lazyfree-lazy-eviction', 'no', yesOrNo],
  ['lazyfree-lazy-expire', 'no', yesOrNo],
  ['lazyfree-lazy-server-del', 'no', yesOrNo],
  ['lazyfree-lazy-user-del', 'no', yesOrNo],
  ['lazyfree-lazy-user-flush', 'no', yesOrNo],

  // How Redis replicates.
  ['repl-backlog-size', '1048576', size(1)],
  ['repl-backlog-ttl', '3600', integer()],
  ['repl-diskless-sync', 'yes', yesOrNo],
  ['repl-diskless-sync-delay', '5', int],
  ['repl-diskless-sync-max-replicas', '0', int],
  ['repl-diskless-load', 'disabled', oneOf('disabled', 'on-empty-db', 'swapdb', 'flush-before-load')],
  ['repl-ping-replica-period', '10', duration],
  ['repl-timeout', '60', duration],
  ['repl-disable-tcp-nodelay', 'no', yesOrNo],
  ['min-replicas-max-lag', '10', int],
  ['rdb-del-sync-files', 'no', yesOrNo],
  ['propagation-error-behavior', 'ignore', oneOf('ignore', 'panic', 'panic-on-replicas')],
  ['replica-announce-port', '0', integer(0, 65_535)],
  ['replica-announced', 'yes', yesOrNo],
  ['replica-ignore-disk-write-errors', 'no', yesOrNo],
  ['replica-ignore-maxmemory', 'yes', yesOrNo],
  ['replica-lazy-flush', 'no', yesOrNo],
  ['replica-priority', '100', int],
  ['replica-read-only', 'yes', yesOrNo],
  ['replica-serve-stale-data', 'yes', yesOrNo],
  ['cluster-node-timeout', '15000', integer()],

  // Redis' timers, threads and crash reports.
  ['dynamic-hz', 'yes', yesOrNo],
  ['hz', '10', integer(1, 500)],
  ['shutdown-timeout', '10', int],
  ['crash-log-enabled', 'yes', yesOrNo],
  ['crash-memcheck-enabled', 'yes', yesOrNo],
  ['oom-score-adj', 'no', oneOf('no', 'yes', 'relative', 'absolute')],
  ['io-threads', '1', integer(1, 256)],
  ['hide-user-data-from-log', 'yes', yesOrNo],
  ['key-load-delay', '0', integer(-INT_MAX - 1, INT_MAX)],
  ['min-string-size-avoid-copy-reply', '16384', int],
  ['max-new-connections-per-cycle', '10', duration],
  ['max-new-tls-connections-per-cycle', '1', duration],
  ['prefetch-batch-max-size', '16', integer(0, 128)],
  ['search-workers', '0', int],
  ...idleOfRedis8,
];

const UINT_MAX = 2 ** 32 - 1;

/** Settings that take effect in the logger (`loglevel.ts`) or the client sockets. All valid values are accepted. */
export const followed: readonly Idle[] = [
  ['loglevel', 'notice', oneOf('debug', 'verbose', 'notice', 'warning', 'nothing')],
  ['tcp-keepalive', '300', int],
  ['timeout', '0', int],
  ['maxclients', `${CLIENTS_MAX}`, integer(1, UINT_MAX)],
  ['proto-max-bulk-len', `${STRING_BYTES_MAX}`, size(1 << 20)],
];

const SYNCS = oneOf('everysec', 'always', 'no');

const FOR_ALL = 'it changes the whole cluster, so send it outside a transaction';

/**
 * Settings with a fixed value, unless the cluster changes them (`frontend/config/maxmemory-change.ts`). Other values
 * are refused, and the reason says what to use instead.
 */
export const fixed: readonly Fixed[] = [
  [
    'save',
    '',
    savePoints,
    'only piazza-server writes dumps on a schedule: send BGSAVE to a gateway, or run piazza-client backup',
  ],
  ['appendonly', 'yes', yesOrNo, 'start the slaves with --storage lmdb instead', 'no'],
  [
    'appendfsync',
    'everysec',
    SYNCS,
    'slaves fsync every write unless they run with --durability os',
    'everysec',
    'no',
  ],
  ['maxmemory', '0', size(0, 2n ** 64n - 1n), FOR_ALL],
  ['maxmemory-policy', 'noeviction', oneOf(...POLICIES), FOR_ALL],
  [
    'min-replicas-to-write',
    '0',
    int,
    'start all coordination servers with --min-replicas instead, and give it one more, since it counts the owner',
  ],
  ['cluster-require-full-coverage', 'no', yesOrNo, 'keys are served whenever their own partition can be'],
  ...FIXED_SEARCH_OPTIONS.map(([, name, value]): Fixed => [
    name,
    value,
    value === 'fail' ? oneOf('fail', 'return') : int,
    `Piazza supports only ${value}`,
  ]),
  ...fixedOfRedis8,
];

/** Settings that are fixed at startup, as in Redis. Only Valkey lets the zone change at run time. */
export const immutable: readonly (readonly [name: string, value: string])[] = [
  ['databases', '16'],
  [REDIS_VERSION_OPTION, REDIS_VERSION_PRESET],
  [ZONE, ''],
  ['daemonize', 'no'],
  ['replicaof', ''],
  ['replica-announce-ip', ''],
  ['masteruser', ''],
  ['always-show-logo', 'no'],
  ['bind-source-addr', ''],
  ['disable-thp', 'no'],
  ['enable-debug-command', 'no'],
  ['enable-module-command', 'no'],
  ['enable-protected-configs', 'no'],
  ['io-threads-do-reads', 'no'],
  ['rdbchecksum', 'yes'],
  ['set-proc-title', 'no'],
  ['shutdown-on-sigint', 'default'],
  ['shutdown-on-sigterm', 'default'],
  ['syslog-enabled', 'no'],
  ['tcp-backlog', '511'],
];

/**
 * Settings for which Valkey refuses even the current value. Other unchangeable settings may be set to their current
 * value.
 */
export const atStartOnly: readonly string[] = `
  aclfile always-show-logo appenddirname appendfilename cluster-config-file cluster-enabled daemonize databases disable-thp
  enable-debug-command enable-module-command enable-protected-configs logfile pidfile rdbchecksum replicaof set-proc-title
  supervised syslog-enabled tcp-backlog unixsocket unixsocketgroup unixsocketperm
`
  .trim()
  .split(/\s+/);

/** Settings that CONFIG GET shows only by exact name, as in Valkey. */
export const hidden: readonly string[] = ['key-load-delay', 'min-string-size-avoid-copy-reply'];

/**
 * Settings that `Settings` refuses, with what to use instead. A gateway treats `requirepass` as a change of the
 * users (`frontend/config/config-command.ts`).
 */
export const elsewhere: ReadonlyMap<string, string> = new Map([
  ['requirepass', 'send this to a gateway instead'],
  ['masterauth', 'start all servers with --secret-file instead'],
]);

const ADVERTISE = 'start the server with --advertise instead';
const ANNOUNCE = 'start the server with --cluster-announce-port instead';

/** What to do instead of changing a setting that Redis lets clients change, and that is fixed here. */
export const insteadOfChange: ReadonlyMap<string, string> = new Map([
  ['cluster-announce-ip', ADVERTISE],
  ['cluster-announce-hostname', ADVERTISE],
  ['cluster-announce-port', ANNOUNCE],
  ['cluster-announce-tls-port', ANNOUNCE],
]);

/** The aliases of settings, as in Redis. */
export const otherNames: ReadonlyMap<string, string> = new Map([
  ['hash-max-ziplist-entries', 'hash-max-listpack-entries'],
  ['hash-max-ziplist-value', 'hash-max-listpack-value'],
  ['list-max-ziplist-size', 'list-max-listpack-size'],
  ['zset-max-ziplist-entries', 'zset-max-listpack-entries'],
  ['zset-max-ziplist-value', 'zset-max-listpack-value'],
  ['commandlog-execution-slower-than', 'slowlog-log-slower-than'],
  ['commandlog-slow-execution-max-len', 'slowlog-max-len'],
  ['lua-time-limit', 'busy-reply-threshold'],
  ['min-slaves-to-write', 'min-replicas-to-write'],
  ['bind', 'host'],
  ['slaveof', 'replicaof'],
  ['min-slaves-max-lag', 'min-replicas-max-lag'],
  ['slave-announce-ip', 'replica-announce-ip'],
  ['slave-announce-port', 'replica-announce-port'],
  ['slave-ignore-maxmemory', 'replica-ignore-maxmemory'],
  ['slave-lazy-flush', 'replica-lazy-flush'],
  ['slave-priority', 'replica-priority'],
  ['slave-read-only', 'replica-read-only'],
  ['slave-serve-stale-data', 'replica-serve-stale-data'],
  ['repl-ping-slave-period', 'repl-ping-replica-period'],
]);
