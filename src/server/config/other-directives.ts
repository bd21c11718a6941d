/**
 * The directives of Redis 7.0 to 8.8 and Valkey 9.1 that Piazza does not implement. Most make no difference here, and
 * are ignored. A directive is refused if ignoring it would make the server behave differently from what its file says.
 *
 * Invariant: no ignored directive (`passedOver`) affects who may connect, or which keys and commands a client may use.
 * The `enable-*` and `sanitize-dump-payload` directives are safe to ignore, because Piazza has no `DEBUG` or `MODULE
 * LOAD`, allows no change of protected settings, and validates every payload.
 */

interface Refusal {
  /** The value that leaves the feature off, and is therefore ignored instead of refused. */
  readonly harmless?: string;
  readonly instead: string;
}

/** The files of the JSON and search modules, in any folder, and with any version or platform in their names. */
const BUILT_IN_MODULE =
  /(?:^|\/)(?:lib)?(?:re|redis?[-_]?|valkey[-_]?)?(?:json|search)(?:[-.][^/]*)?\.(?:so|dylib)(?:\.\d+)*$/i;

/** Whether the directive loads a module whose commands Piazza has. */
export const loadsBuiltInModule = (name: string, [file]: readonly Buffer[]): boolean =>
  name === 'loadmodule' && BUILT_IN_MODULE.test(file?.toString() ?? '');

const replica: Refusal = {
  harmless: 'no one',
  instead:
    'Piazza cannot be a replica of a Redis. For replication, start all machines with the same --servers; to bring data over, use piazza-client move-in, or put a dump.rdb into dir before the first start',
};

export const refused: ReadonlyMap<string, Refusal> = new Map<string, Refusal>([
  ['replicaof', replica],
  ['slaveof', replica],
  ['gopher-enabled', { harmless: 'no', instead: 'Piazza does not speak Gopher' }],
  [
    'loadmodule',
    {
      instead:
        'JSON and search are the only modules that Piazza has: remove the line if no client uses the commands of this one',
    },
  ],
  ['sentinel', { instead: 'every piazza-server is a Sentinel already, at its port + 20000' }],
  ['client-default-resp', { harmless: '2', instead: 'let clients send HELLO 3 instead' }],
  ['import-mode', { harmless: 'no', instead: 'bring data over with piazza-client restore instead' }],
  ['rdma-port', { harmless: '0', instead: 'Piazza has no RDMA: use port or unixsocket' }],
  [
    'tls-auth-clients-user',
    { harmless: 'off', instead: 'Piazza does not log users in by certificate: give these users passwords' },
  ],
  [
    'tls-ca-cert-dir',
    { harmless: '', instead: 'join the certificates into one file, and name it with tls-ca-cert-file' },
  ],
]);

export const passedOver: ReadonlySet<string> = new Set(
  `
  active-defrag-cycle-max active-defrag-cycle-min active-defrag-cycle-us active-defrag-ignore-bytes
  active-defrag-max-scan-fields active-defrag-threshold-lower active-defrag-threshold-upper active-expire-effort
  activedefrag activerehashing always-show-logo aof-disable-auto-gc aof-load-corrupt-tail-max-size
  aof-rewrite-cpulist aof-rewrite-incremental-fsync aof-timestamp-enabled aof-use-rdb-preamble aof_rewrite_cpulist
  appendfsync array-slice-size array-sparse-kmax array-sparse-kmin auto-aof-rewrite-min-size
  auto-aof-rewrite-percentage bgsave-cpulist bgsave_cpulist bind-source-addr bio-cpulist bio_cpulist
  cluster-allow-pubsubshard-when-down
  cluster-allow-reads-when-down cluster-allow-replica-migration cluster-announce-bus-port cluster-announce-client-ipv4
  cluster-announce-client-ipv6 cluster-announce-client-port cluster-announce-client-tls-port cluster-announce-hostname
  cluster-announce-human-nodename cluster-announce-ip cluster-announce-port cluster-announce-tls-port
  cluster-blacklist-ttl cluster-compatibility-sample-ratio cluster-config-save-behavior
  cluster-databases cluster-link-sendbuf-limit cluster-manual-failover-timeout cluster-message-gossip-perc
  cluster-migration-barrier cluster-node-timeout cluster-ping-interval cluster-port cluster-preferred-endpoint-type
  cluster-replica-no-failover cluster-replica-validity-factor cluster-require-full-coverage cluster-slave-no-failover
  cluster-slave-validity-factor cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-log-max-len
  cluster-slot-migration-max-archived-tasks cluster-slot-migration-sync-buffer-drain-timeout
  cluster-slot-migration-write-pause-timeout cluster-slot-stats-enabled
  crash-log-enabled crash-memcheck-enabled
  debug-context disable-thp dual-channel-replication-enabled dynamic-hz enable-debug-assert enable-debug-command
  enable-module-command enable-protected-configs events-per-io-thread extended-redis-compatibility
  hash-seed hide-user-data-from-log hz ignore-warnings io-threads io-threads-always-active
  io-threads-do-reads jemalloc-bg-thread key-load-delay key-memory-histograms
  lazyexpire-nested-arbitrary-keys lazyfree-lazy-eviction
  lazyfree-lazy-expire lazyfree-lazy-server-del lazyfree-lazy-user-del lazyfree-lazy-user-flush
  list-compress-depth list-max-ziplist-entries
  list-max-ziplist-value loading-process-events-interval-bytes locale-collate log-timestamp-format lookahead
  lua-enable-deprecated-api lua-enable-insecure-api lua-replicate-commands masterauth masteruser
  max-new-connections-per-cycle max-new-tls-connections-per-cycle maxmemory-eviction-tenacity
  maxmemory-samples min-io-threads-avoid-copy-reply min-replicas-max-lag min-slaves-max-lag
  min-string-size-avoid-copy-reply min-string-size-avoid-copy-reply-threaded mptcp no-appendfsync-on-rewrite
  oom-score-adj oom-score-adj-values prefetch-batch-max-size primaryauth primaryuser proc-title-template
  propagation-error-behavior rdb-del-sync-files rdb-key-save-delay rdb-save-incremental-fsync
  rdbchecksum rdbcompression rdma-bind rdma-completion-vector rdma-rx-size repl-backlog-size
  repl-backlog-ttl repl-disable-tcp-nodelay repl-diskless-load repl-diskless-sync repl-diskless-sync-delay
  repl-diskless-sync-max-replicas repl-mptcp repl-ping-replica-period repl-ping-slave-period repl-rdb-channel
  repl-timeout replica-announce-ip replica-announce-port replica-announced replica-full-sync-buffer-limit
  replica-ignore-disk-write-errors replica-ignore-maxmemory replica-lazy-flush replica-priority replica-read-only
  replica-serve-stale-data req-res-logfile sanitize-dump-payload server-cpulist server_cpulist
  set-proc-title shutdown-on-sigint
  shutdown-on-sigterm shutdown-timeout slave-announce-ip slave-announce-port slave-ignore-maxmemory slave-lazy-flush
  slave-priority slave-read-only slave-serve-stale-data slot-migration-max-failover-repl-bytes slowlog-entry-max-argc
  slowlog-entry-max-string-len socket-mark-id stop-writes-on-bgsave-error
  stream-idmp-duration stream-idmp-maxsize syslog-enabled
  syslog-facility syslog-ident tcp-backlog tls-auto-reload-interval tls-client-cert-file
  tls-client-key-file tls-client-key-file-pass tls-dh-params-file tls-prefer-server-ciphers
  tls-session-cache-size tls-session-cache-timeout tls-session-caching
  use-exit-on-panic vset-force-single-threaded-execution watchdog-period
`
    .trim()
    .split(/\s+/),
);
