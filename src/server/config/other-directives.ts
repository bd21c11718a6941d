/**
 * The directives of Redis 7.0 to 8.12, Valkey 9.1 and 9.2, and their modules that Piazza does not implement. One that only tunes
 * is ignored. One that changes results or access is refused, unless its value asks for what Piazza does.
 *
 * Invariant: no ignored directive (`passedOver`) affects who may connect, which keys and commands a client may use, or
 * what a command of Piazza does to the data. Ignored are those about Redis' memory, threads, files, logs and replication,
 * and those of commands that Piazza lacks. The `enable-*` and `sanitize-dump-payload` directives are safe to ignore,
 * because Piazza has no `DEBUG` or `MODULE LOAD`, allows no change of protected settings, and validates every payload.
 */
import { noRoles } from '../../redis/acl/rules.ts';
import { MODULE_DEFAULTS } from '../../redis/datatypes/module-defaults.ts';
import { FIXED_SEARCH_OPTIONS } from '../../redis/search/options.ts';
import { FIXED_SEARCH_SETTINGS } from '../../redis/settings/redis-8-settings.ts';

interface UnsupportedDirective {
  /** The values that ask for what Piazza does, and are therefore ignored instead of refused. */
  readonly harmless?: readonly string[];
  readonly instead: string;
}

const only = (value: string): UnsupportedDirective => ({
  harmless: [value],
  instead: `Piazza supports only ${value}`,
});

const oldLua: UnsupportedDirective = {
  harmless: ['no'],
  instead: "Piazza's Lua has no setfenv, getfenv or newproxy",
};

const replica: UnsupportedDirective = {
  harmless: ['no one'],
  instead:
    'Piazza cannot be a replica of a Redis. For replication, start all machines with the same --servers; to bring data over, use piazza-client move-in, or put a dump.rdb into dir before the first start',
};

const secondCertificate: UnsupportedDirective = {
  harmless: [''],
  instead: 'Piazza has one certificate: name it with tls-cert-file and tls-key-file',
};

const keyExchange = 'Piazza offers the groups for key exchange that Node.js offers';
const reserve = 'Piazza keeps no connections free for certain clients: raise maxclients instead';

export const refused: ReadonlyMap<string, UnsupportedDirective> = new Map<string, UnsupportedDirective>([
  ['replicaof', replica],
  ['slaveof', replica],
  ['gopher-enabled', { harmless: ['no'], instead: 'Piazza does not speak Gopher' }],
  [
    'loadmodule',
    {
      instead:
        'Piazza has only JSON, search, time series, Bloom filters and vector sets: remove the line if no client uses the commands of this one',
    },
  ],
  [
    'sentinel',
    {
      instead:
        'every piazza-server is a Sentinel already: start none for that alone, and send clients to the port + 20000, or to --sentinel-port',
    },
  ],
  ['client-default-resp', { harmless: ['2'], instead: 'let clients send HELLO 3 instead' }],
  ['import-mode', { harmless: ['no'], instead: 'bring data over with piazza-client restore instead' }],
  ['rdma-port', { harmless: ['0'], instead: 'Piazza has no RDMA: use port or unixsocket' }],
  [
    'tls-auth-clients-user',
    { harmless: ['off'], instead: 'Piazza does not log users in by certificate: give these users passwords' },
  ],
  [
    'tls-ca-cert-dir',
    { harmless: [''], instead: 'join the certificates into one file, and name it with tls-ca-cert-file' },
  ],
  ['tls-alt-cert-file', secondCertificate],
  ['tls-alt-key-file', secondCertificate],
  ['tls-alt-key-file-pass', secondCertificate],
  ['tls-groups', { harmless: [''], instead: keyExchange }],
  ['tls-groups-mode', { harmless: ['permissive'], instead: keyExchange }],
  ['maxclients-reserved', { harmless: ['0'], instead: reserve }],
  ['priority-subnets', { harmless: [''], instead: reserve }],
  ['role', { instead: noRoles.text }],
  ['bitmap-default-roaring', { harmless: ['no'], instead: 'bitmaps are strings in Piazza' }],
  [
    'locale-collate',
    {
      harmless: ['', 'c', 'posix', 'c.utf-8', 'c.utf8'],
      instead: 'SORT and scripts compare strings by their bytes',
    },
  ],
  ['lua-enable-deprecated-api', oldLua],
  ['lua-enable-insecure-api', oldLua],
  [
    'preload-file',
    {
      harmless: [''],
      instead:
        'before the first start, put a dump into dir as dbfilename, or append-only files into appenddirname with appendonly yes',
    },
  ],
  ['json-auto-create-deep-paths', { harmless: ['no'], instead: 'let clients create the parents of a path' }],
  ['json.max-document-size', only('0')],
  ['json.max-path-limit', only('128')],
  ...FIXED_SEARCH_OPTIONS.map(([, name, value]) => [name, only(value)] as const),
  ...[...FIXED_SEARCH_SETTINGS, ...MODULE_DEFAULTS].map(
    ([name, { value, instead }]) => [name, { harmless: [value], instead }] as const,
  ),
]);

export const passedOver: ReadonlySet<string> = new Set(
  `
  active-defrag-cycle-max active-defrag-cycle-min active-defrag-cycle-us active-defrag-ignore-bytes
  active-defrag-max-scan-fields active-defrag-threshold-lower active-defrag-threshold-upper active-expire-effort
  activedefrag activerehashing always-show-logo aof-disable-auto-gc aof-integrity-check aof-load-corrupt-tail-max-size
  aof-offload-write-timeout aof-replication-offset aof-rewrite-cpulist aof-rewrite-incremental-fsync
  aof-timestamp-enabled aof-use-rdb-preamble aof_rewrite_cpulist appendfsync array-slice-size array-sparse-kmax
  array-sparse-kmin auto-aof-rewrite-min-size auto-aof-rewrite-percentage backup-sealed-ttl backupdirname bgsave-cpulist
  bgsave_cpulist bind-source-addr bio-aof-offload-enabled bio-cpulist bio_cpulist cluster-allow-pubsubshard-when-down
  cluster-allow-reads-when-down cluster-allow-replica-migration cluster-announce-bus-port
  cluster-announce-human-nodename cluster-blacklist-ttl cluster-bus-port-protected-mode
  cluster-compatibility-sample-ratio cluster-config-save-behavior cluster-link-sendbuf-limit
  cluster-manual-failover-timeout cluster-message-gossip-perc cluster-migration-barrier cluster-node-timeout
  cluster-ping-interval cluster-port cluster-replica-no-failover cluster-replica-priority
  cluster-replica-validity-factor cluster-require-full-coverage cluster-slave-no-failover cluster-slave-validity-factor
  cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-log-max-len
  cluster-slot-migration-max-archived-tasks cluster-slot-migration-sync-buffer-drain-timeout
  cluster-slot-migration-write-pause-timeout cluster-slot-stats-enabled config-rewrite-source-aware crash-log-enabled
  crash-memcheck-enabled debug-context disable-thp dual-channel-replication-enabled dynamic-hz enable-debug-assert
  enable-debug-command enable-module-command enable-protected-configs enable-script-debug events-per-io-thread
  extended-redis-compatibility forkless-infrastructure-enabled forkless-policy hash-max-template-entries
  hash-min-template-entries hash-rdb-load-max-template-entries hash-rdb-load-min-template-entries
  hash-rdb-load-template-disassembly-threshold hash-seed hide-user-data-from-log hotkeys-sampling-percentage
  hotkeys-top-k hotkeys-window-seconds hz ignore-warnings io-threads io-threads-always-active io-threads-client-types
  io-threads-do-reads jemalloc-bg-thread key-load-delay key-memory-histograms lazyexpire-nested-arbitrary-keys
  lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del lazyfree-lazy-user-del lazyfree-lazy-user-flush
  list-compress-depth list-max-ziplist-entries list-max-ziplist-value loading-process-events-interval-bytes
  log-timestamp-format lookahead lua-replicate-commands masterauth masteruser max-new-connections-per-cycle
  max-new-tls-connections-per-cycle maxmemory-eval-scripts maxmemory-eviction-tenacity maxmemory-samples
  maxmemory-scripts min-io-threads-avoid-copy-reply min-replicas-max-lag min-slaves-max-lag
  min-string-size-avoid-copy-reply min-string-size-avoid-copy-reply-threaded mptcp no-appendfsync-on-rewrite
  off-cpu-tracking oom-score-adj oom-score-adj-values prefetch-batch-max-size primaryauth primaryuser
  priority-preemptive-poll-interval-us proc-title-template propagation-error-behavior rdb-del-sync-files
  rdb-key-save-delay rdb-save-incremental-fsync rdbchecksum rdbcompression rdma-bind rdma-completion-vector rdma-rx-size
  repl-backlog-size repl-backlog-ttl repl-compression repl-compression-max-latency repl-disable-tcp-nodelay
  repl-diskless-load repl-diskless-sync repl-diskless-sync-delay repl-diskless-sync-max-replicas repl-mptcp
  repl-ping-replica-period repl-ping-slave-period repl-rdb-channel repl-throttling-enabled repl-timeout
  replica-announce-ip replica-announce-port replica-announced replica-full-sync-buffer-limit
  replica-ignore-disk-write-errors replica-ignore-maxmemory replica-lazy-flush replica-priority replica-read-only
  replica-serve-stale-data req-res-logfile sanitize-dump-payload server-cpulist server_cpulist set-proc-title
  shutdown-timeout slave-announce-ip slave-announce-port slave-ignore-maxmemory slave-lazy-flush slave-priority
  slave-read-only slave-serve-stale-data slot-migration-max-failover-repl-bytes slowlog-entry-max-argc
  slowlog-entry-max-string-len socket-mark-id stop-writes-on-bgsave-error stream-stats syslog-enabled syslog-facility
  syslog-ident tcp-backlog tls-auto-reload-interval tls-client-cert-file tls-client-key-file tls-client-key-file-pass
  tls-dh-params-file tls-expected-peer-name tls-prefer-server-ciphers tls-session-cache-size tls-session-cache-timeout
  tls-session-caching use-exit-on-panic vset-force-single-threaded-execution watchdog-period

  cf-bucket-size cf-expansion-factor cf-initial-size cf-max-expansions json-legacy-rdb-depth-limit
  cf-max-iterations search-_bg-index-mem-pct-thr search-_bg-index-oom-pause-time
  search-_fallback-to-main-thread-when-block-client-unavailable search-_free-resource-on-thread
  search-_info-on-zero-indexes search-_max-foreground-timeout-limit search-_max-trim-delay-ms search-_min-trim-delay-ms
  search-_numeric-compress search-_numeric-ranges-parents search-_print-profile-clock
  search-_prioritize-intersect-union-children search-_simulate-in-flex search-_trimming-state-check-delay-ms
  search-bg-index-sleep-duration-us search-bg-index-sleep-gap search-conn-per-shard search-connect-timeout
  search-cursor-reply-threshold search-disk-buffer-percentage search-disk-drop-read-cache search-disk-max-open-files
  search-disk-use-direct-reads search-fork-gc-clean-threshold search-fork-gc-retry-interval search-fork-gc-run-interval
  search-fork-gc-sleep-before-exit search-gc-scan-size search-indexer-yield-every-ops search-io-threads
  search-max-aggregate-groups search-max-doctablesize search-min-operation-workers search-min-phonetic-term-len
  search-no-gc search-no-mem-pools search-partial-indexed-docs search-raw-docid-encoding search-threads
  search-tiered-hnsw-buffer-limit search-topology-validation-timeout search-union-iterator-heap search-vss-max-resize
  search-workers search-workers-priority-bias-threshold search.backfill-batch-size search.high-priority-weight
  search.hnsw-block-size search.log-level search.max-worker-suspension-secs search.reader-threads search.use-coordinator
  search.utility-threads search.writer-threads ts-chunk-size-bytes ts-encoding ts-num-threads
`
    .trim()
    .split(/\s+/),
);
