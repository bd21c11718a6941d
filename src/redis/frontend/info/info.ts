/**
 * INFO: sections of fields, as text.
 *
 * This file has what is common to all processes of Piazza. So clients, exporters and dashboards find the fields that
 * they need (`redis_version`, `cluster_enabled`, `used_memory`, `used_cpu_sys`) at the gateway and at slaves. Each
 * program adds what only it knows: fields of a section named here, or its own sections.
 */

import type { Keyspace } from '../../../common/database-counts.ts';
import { fullVersionOf, type RedisVersion } from '../../../common/redis-version.ts';
import type { Maxmemory } from '../../../common/maxmemory.ts';
import type { ExpiringKeys } from '../../../common/message/usage.ts';
import type { Dismissals } from '../../resp/client-limits.ts';
import { type MemoryFacts, memoryFields, withHuman, withShares } from './memory-fields.ts';

/** The name of a section as it is printed (`Server`), and its fields in order. */
export type InfoSection = readonly [name: string, fields: readonly InfoField[]];
export type InfoField = readonly [name: string, value: string | number];

export interface Traffic {
  readonly read: number;
  readonly written: number;
}

/** In seconds. */
export interface ProcessorTimes {
  readonly user: number;
  readonly system: number;
}

export interface ProcessFacts {
  readonly version: string;
  /** The operating system's name, release and architecture. */
  readonly system: string;
  /** 40 random hex digits, new at each start. */
  readonly runId: string;
  /** Milliseconds since 1970. */
  readonly wallMs: number;
  /** Which program this is. */
  readonly role: 'slave' | 'gateway' | 'sentinel';
  readonly pid: number;
  readonly executable: string;
  readonly port: number;
  readonly uptimeMs: number;
  readonly clientsMax: number;
  /** The connections accepted and rejected since the start. Connections are rejected when there are too many. */
  readonly connectionsReceived: number;
  readonly connectionsRejected: number;
  readonly dismissals: Readonly<Dismissals>;
  readonly commandsProcessed: number;
  readonly commandsPerSecond: number;
  /** Bytes read from and written to clients: the totals since startup, and the current rates. */
  readonly traffic: Traffic;
  readonly trafficPerSecond: Traffic;
  /** How often bytes have arrived from clients. */
  readonly reads: number;
  /** The socket implementation for clients: `epoll`, or `net` for Node's own. */
  readonly sockets: string;
  readonly memory: MemoryFacts;
  /** The processor times since the start. Only Linux reports those of the main thread and of ended children. */
  readonly processor: ProcessorTimes;
  readonly mainThread?: ProcessorTimes | undefined;
  readonly children?: ProcessorTimes | undefined;
  /** How long the main thread has been busy, rather than waiting for events. */
  readonly activeMs: number;
}

const DAY_SECONDS = 86_400;

const zeros = (names: string): readonly InfoField[] => names.split(' ').map((name) => [name, 0]);

/** Constant backlog fields. Piazza replicates through its WAL, and has no Redis replication backlog. */
export const NO_BACKLOG: readonly InfoField[] = [
  ['second_repl_offset', -1],
  ...zeros('repl_backlog_active repl_backlog_first_byte_offset repl_backlog_histlen'),
];

/** Fields that are always 0, because dumps are written without a fork and loaded before any client is served. */
const NO_FORKS = zeros(
  'async_loading current_cow_peak current_cow_size current_cow_size_age rdb_last_cow_size aof_last_cow_size module_fork_in_progress',
);

/** Kinds of memory use that Redis has and Piazza does not. */
const NO_MEMORY = zeros(
  'active_defrag_running lazyfree_pending_objects mem_not_counted_for_evict mem_replication_backlog mem_total_replication_buffers mem_clients_slaves mem_aof_buffer',
);

export const versionSection = (version: RedisVersion): InfoSection => [
  'Server',
  [['redis_version', fullVersionOf(version)]],
];

/** `db0:…`, in the format that programs expect, for each database with keys. */
export const keyspaceSection = (keyspace: Keyspace): InfoSection => [
  'Keyspace',
  keyspace.map(([database, { keys, expiring, meanTtlMs = 0, withFieldTimes }]) => [
    `db${database}`,
    `keys=${keys},expires=${Math.max(0, Math.min(keys, expiring))},avg_ttl=${meanTtlMs}` +
      (withFieldTimes === undefined ? '' : `,keys_with_volatile_items=${withFieldTimes}`),
  ]),
];

/** Adds each database's count of expiring keys and their mean TTL, combined from the slaves' reports. */
export function withExpiring(keyspace: Keyspace, reported: readonly ExpiringKeys[]): Keyspace {
  const sums = new Map<number, { readonly expiring: number; readonly ttlMs: number }>();
  for (const { database, keys, meanTtlMs } of reported) {
    const { expiring = 0, ttlMs = 0 } = sums.get(database) ?? {};
    sums.set(database, { expiring: expiring + keys, ttlMs: ttlMs + keys * meanTtlMs });
  }
  return keyspace.map(([database, count]) => {
    const { expiring = 0, ttlMs = 0 } = sums.get(database) ?? {};
    return [database, { ...count, expiring, meanTtlMs: Math.round(ttlMs / Math.max(1, expiring)) }];
  });
}

/** The key counters that slaves keep, each with its INFO field name. */
const KEY_COUNTS = [
  ['expiredKeys', 'expired_keys'],
  ['expiredFields', 'expired_fields'],
  ['evictedKeys', 'evicted_keys'],
  ['hits', 'keyspace_hits'],
  ['misses', 'keyspace_misses'],
] as const;

export type KeyCount = (typeof KEY_COUNTS)[number][0];

/** With `maxmemory` set, `used_memory` is the data that counts against it, rather than the memory of the process. */
export const evictionSections = (
  { bytes, policy }: Maxmemory,
  usedBytes: number | undefined,
  countOf: (count: KeyCount | 'leftoverRecords') => number,
): readonly InfoSection[] => [
  [
    'Memory',
    [
      ...(usedBytes === undefined
        ? []
        : [...withHuman('used_memory', usedBytes), ['used_memory_dataset', usedBytes] as const]),
      ...withHuman('maxmemory', bytes),
      ['maxmemory_policy', policy],
      ['lazyfree_pending_objects', countOf('leftoverRecords')],
    ],
  ],
  ['Stats', KEY_COUNTS.map(([count, field]) => [field, countOf(count)])],
];

/** Merges the common sections with a program's `extra` sections. If a field occurs twice, the later value wins. */
export function infoSections(facts: ProcessFacts, extra: readonly InfoSection[]): readonly InfoSection[] {
  const found = new Map<string, InfoField[]>();
  for (const [name, fields] of [...commonSections(facts), ...extra]) {
    // Do not deduplicate `Modules`: all its fields are named `module`.
    found.set(name, name === 'Modules' ? [...fields] : [...new Map([...(found.get(name) ?? []), ...fields])]);
  }
  return Array.from(found, ([name, fields]) => [name, name === 'Memory' ? withShares(fields) : fields]);
}

function commonSections(facts: ProcessFacts): readonly InfoSection[] {
  const uptimeSeconds = Math.floor(facts.uptimeMs / 1000);
  const server: readonly InfoField[] = [
    ['redis_version', fullVersionOf()],
    // Placeholder values, as in Redis' own release builds.
    ['redis_git_sha1', '00000000'],
    ['redis_git_dirty', 0],
    ['redis_build_id', facts.version],
    ['redis_mode', 'cluster'],
    ['server_mode', 'cluster'],
    ['os', facts.system],
    ['arch_bits', 64],
    ['monotonic_clock', 'POSIX clock_gettime'],
    ['multiplexing_api', facts.sockets],
    ['piazza_version', facts.version],
    ['piazza_role', facts.role],
    ['process_id', facts.pid],
    ['executable', facts.executable],
    ['io_threads_active', 0],
    ['run_id', facts.runId],
    ['tcp_port', facts.port],
    ['server_time_usec', facts.wallMs * 1_000],
    ['uptime_in_seconds', uptimeSeconds],
    ['uptime_in_days', Math.floor(uptimeSeconds / DAY_SECONDS)],
    ['lru_clock', Math.floor(facts.wallMs / 1_000) % 2 ** 24],
  ];
  return [
    ['Server', server],
    ['Clients', [['maxclients', facts.clientsMax]]],
    ['Memory', [...memoryFields(facts.memory), ...NO_MEMORY]],
    // Writes are on disk before they are acknowledged, so nothing is ever waiting to be saved.
    [
      'Persistence',
      [
        ['rdb_changes_since_last_save', 0],
        ['rdb_bgsave_in_progress', 0],
        ['rdb_last_bgsave_status', 'ok'],
        ['aof_last_write_status', 'ok'],
        ...NO_FORKS,
      ],
    ],
    ['Stats', statsFields(facts)],
    // To Redis clients every node is a master, because a slave has replicas of different partitions from different
    // owners.
    ['Replication', [['role', 'master'], ['connected_slaves', 0], ['master_repl_offset', 0], ...NO_BACKLOG]],
    ['CPU', processorFields(facts)],
    // Empty placeholders, so that sections filled elsewhere appear in the order of Redis.
    ['Modules', []],
    ['Commandstats', []],
    ['Errorstats', []],
    ['Latencystats', []],
    ['Cluster', [['cluster_enabled', 1]]],
  ];
}

const timeFields = (suffix: string, times: ProcessorTimes | undefined): readonly InfoField[] =>
  times === undefined
    ? []
    : [
        [`used_cpu_sys${suffix}`, times.system.toFixed(6)],
        [`used_cpu_user${suffix}`, times.user.toFixed(6)],
      ];

const processorFields = ({
  processor,
  children,
  mainThread,
  activeMs,
}: ProcessFacts): readonly InfoField[] => [
  ...timeFields('', processor),
  ...timeFields('_children', children),
  ...timeFields('_main_thread', mainThread),
  ['used_active_time_main_thread', (activeMs / 1_000).toFixed(6)],
];

const statsFields = (facts: ProcessFacts): readonly InfoField[] => [
  ['total_connections_received', facts.connectionsReceived],
  ['total_commands_processed', facts.commandsProcessed],
  ['instantaneous_ops_per_sec', facts.commandsPerSecond],
  ['total_net_input_bytes', facts.traffic.read],
  ['total_net_output_bytes', facts.traffic.written],
  ['total_reads_processed', facts.reads],
  ['instantaneous_input_kbps', kibibytes(facts.trafficPerSecond.read)],
  ['instantaneous_output_kbps', kibibytes(facts.trafficPerSecond.written)],
  ['rejected_connections', facts.connectionsRejected],
  ['evicted_keys', 0],
  ['evicted_clients', facts.dismissals.evicted],
  ['client_query_buffer_limit_disconnections', facts.dismissals.overInputLimit],
  ['client_output_buffer_limit_disconnections', facts.dismissals.overLimit],
  ['eventloop_duration_sum', Math.round(facts.activeMs * 1_000)],
  // Always 0: there are no Redis replicas, forks, I/O threads, cached MIGRATE sockets or defragmentation.
  ...zeros(
    'slave_expires_tracked_keys unexpected_error_replies io_threaded_reads_processed io_threaded_writes_processed',
  ),
  ...zeros('sync_full sync_partial_ok sync_partial_err total_forks latest_fork_usec migrate_cached_sockets'),
  ...zeros('active_defrag_hits active_defrag_misses active_defrag_key_hits active_defrag_key_misses'),
  ...zeros('total_active_defrag_time current_active_defrag_time acl_access_denied_tls_cert'),
];

/** Formats KiB as Redis does for the fields that it calls `kbps`. */
const kibibytes = (bytes: number): string => (bytes / 1024).toFixed(2);

const ALL_ARGS = new Set(['all', 'everything']);

/** Whether a section is one of `search-sections.ts`. */
export const isOfSearch = (title: string): boolean => title.startsWith('search_');

const SEARCH_ARGS = ['search', 'modules', 'everything'];

/** Sections that are printed only if requested by name, or with `all` or `everything`. */
const SPECIAL = new Set(['commandstats', 'latencystats']);

/**
 * Whether INFO prints a section. `wanted` are the names of the sections that the client asked for, in upper or lower
 * case. Without any it is `default`.
 */
export function sectionFilterOf(wanted: readonly string[]): (title: string) => boolean {
  const args = new Set(wanted.map((arg) => arg.toLowerCase()));
  const isAll = [...args].some((arg) => ALL_ARGS.has(arg));
  const isDefault = args.size === 0 || args.has('default');
  const isImplied = (name: string): boolean =>
    isOfSearch(name) ? SEARCH_ARGS.some((arg) => args.has(arg)) : isAll || (isDefault && !SPECIAL.has(name));
  return (title) => args.has(title.toLowerCase()) || isImplied(title.toLowerCase());
}

/** The text of INFO, with the sections that `sectionFilterOf` chooses. */
export function renderInfo(sections: readonly InfoSection[], wanted: readonly string[]): string {
  const isWanted = sectionFilterOf(wanted);
  return sections
    .filter(([title]) => isWanted(title))
    .map(
      ([name, fields]) => `# ${name}\r\n${fields.map(([field, value]) => `${field}:${value}\r\n`).join('')}`,
    )
    .join('\r\n');
}
