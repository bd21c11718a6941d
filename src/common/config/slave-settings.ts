/** The settings of `slave-server`. */
import { memorySettings } from './memory-settings.ts';
import { PORT_MAX } from '../address.ts';
import { logSettings } from './log-settings.ts';
import { secretSettings } from './secret-settings.ts';
import { sentinelSettings } from './sentinel-settings.ts';
import { pipelineSettings } from './pipeline-settings.ts';
import { translationSettings } from './translation-settings.ts';
import { socketsSettings } from './sockets-settings.ts';
import type { Settings } from './setting.ts';
import { tlsSettings } from './tls-settings.ts';
import { flushSetting } from './flush-setting.ts';
import { hostSetting } from './host-setting.ts';
import { zoneSetting } from './zone-setting.ts';

/** How long a stopping slave may take to transfer ownership, unless `--drain-timeout` is given. */
const STEP_DOWN_MS = 5_000;

/** No multiple of 1000, so that the node port is not the peer port of a server whose ports are 1000 higher. */
export const NODE_PORT_DISTANCE = 10_500;

export const stopMsOf = ({
  drainTimeoutMs = STEP_DOWN_MS,
}: {
  readonly drainTimeoutMs: number | undefined;
}): number => drainTimeoutMs;

export const slaveSettings = {
  id: {
    kind: 'text',
    form: 'name',
    option: 'id',
    group: 'Network',
    what: 'name of this slave, unique in its cluster',
    why: 'A slave that is started again with the same name and directory takes its old place.',
  },
  zone: zoneSetting,
  coordination: {
    kind: 'addresses',
    option: 'coordination',
    group: 'Network',
    preset: ['127.0.0.1:17000'],
    max: 16,
    what: 'HOST:PEER_PORT of the coordination server; if there are several, of all, in the same order everywhere',
    why: 'They are tried in order until one answers.',
  },
  host: hostSetting,
  advertise: {
    kind: 'text',
    form: 'host',
    option: 'advertise',
    group: 'Network',
    preset: { derive: 'same', of: 'host' },
    what: 'host name or address at which clients and other slaves reach this slave',
    why: 'For containers and NAT.',
  },
  port: {
    kind: 'integer',
    option: 'port',
    group: 'Network',
    preset: 0,
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for clients; 0: chosen by the system',
    why: 'Default: Clients learn it from the cluster, so it need not be known in advance.',
  },
  peerPort: {
    kind: 'integer',
    option: 'peer-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 10_000 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for other slaves',
    why: "Default: The offset of Redis' cluster bus.",
  },
  readPort: {
    kind: 'integer',
    option: 'read-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 1000 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for clients that read from replicas',
    why: 'Client libraries treat each address as either a master or a replica, so this port is listed as the replica.',
  },
  nodePort: {
    kind: 'integer',
    option: 'node-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: NODE_PORT_DISTANCE },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for cluster clients in a ring with two-phase or raft',
    why: 'There `--port` is a gateway, and cluster clients need an address that answers for this slave alone.',
  },
  sentinelName: sentinelSettings.sentinelName,
  ...secretSettings,
  ...tlsSettings,
  dir: {
    kind: 'text',
    form: 'path',
    option: 'dir',
    group: 'Storage',
    preset: { derive: 'below', of: 'id', folder: './piazza-data' },
    what: 'directory for the data of this slave',
    why: 'Never restore an old version of it: the cluster would take it for current.',
  },
  allowFlush: flushSetting,
  copyRate: {
    kind: 'integer',
    option: 'sync-rate',
    alias: 'copy-rate',
    group: 'Replication',
    preset: 0,
    min: 0,
    max: 1_000_000_000_000,
    what: 'most bytes per second that this slave sends to new or returning replicas; 0: no limit',
    why: 'Rebalancing already yields to clients. A throttle protects a shared network, but slows down recovery.',
  },
  drainTimeoutMs: {
    kind: 'integer',
    option: 'drain-timeout',
    group: 'Liveness',
    isOptional: true,
    min: 0,
    max: 86_400_000,
    unit: 'ms',
    what: 'ms that a stopping slave may take to move its data to others; 0: it stops at once, and the cluster fails over',
    why: 'Without it, a stopping slave keeps its data, and transfers ownership within 5 s; with `--storage memory` it drains for that long. `piazza-server` always keeps its data, and takes this as the limit for the transfer.',
  },
  durability: {
    kind: 'choice',
    option: 'durability',
    group: 'Storage',
    choices: ['fsync', 'os'],
    preset: 'fsync',
    what: 'whether every replica fsyncs its write-ahead log before a write is acknowledged, or only passes it to the operating system',
    why: 'With fsync, writes survive a power failure of all machines. os is faster, and survives only a process crash.',
  },
  storage: {
    kind: 'choice',
    option: 'storage',
    group: 'Storage',
    choices: ['lmdb', 'memory'],
    preset: 'lmdb',
    what: 'storage engine; memory loses everything when the process ends',
    why: 'memory is for tests and caches.',
  },
  scrubIntervalMs: {
    kind: 'integer',
    option: 'scrub-interval',
    group: 'Advanced',
    preset: 30_000,
    min: 100,
    // Two weeks. Node's timers are limited to about 24 days.
    max: 1_209_600_000,
    unit: 'ms',
    what: 'ms after which a slave checks all its data again; with much data, one slow pass follows the other',
    why: 'Damage must be found while other replicas are sound. The scrub takes about 2 % of one processor at most.',
  },
  salvage: {
    kind: 'choice',
    option: 'salvage',
    group: 'Advanced',
    choices: ['no', 'yes'],
    preset: 'no',
    what: 'whether to open what can be read of a damaged directory, and never to set it aside',
    why: 'Only for saving the data when no other replica is left. Acknowledged writes may be missing.',
  },
  compact: {
    kind: 'choice',
    option: 'compact',
    group: 'Advanced',
    choices: ['no', 'small', 'yes'],
    preset: 'small',
    what: 'whether to compact the store at startup if half of it is unused; small: only up to 256 MiB of data',
    why: 'Default: Rewriting a large file would delay the start by minutes, and its unused space is reused anyway.',
  },
  logKeepBytes: {
    kind: 'integer',
    option: 'log-keep',
    group: 'Advanced',
    preset: 0,
    min: 0,
    max: 1_099_511_627_776,
    unit: 'bytes',
    what: 'bytes of write-ahead log to retain, also in memory; 0: 64 MiB, or less with under 2 GiB of memory or disk',
    why: 'A replica that has missed no more than this catches up without a full sync. Less is kept as the disk fills up.',
  },
  indexMemoryBytes: {
    kind: 'integer',
    option: 'index-memory',
    group: 'Advanced',
    preset: 0,
    min: 0,
    max: 1_099_511_627_776,
    unit: 'bytes',
    isMemoryValue: true,
    what: 'memory for all indexes of search and of vector sets, such as 500mb or 2gb; 0: a quarter of the memory',
    why: 'An index that outgrows it answers `LIMIT`, and writes go on.',
  },
  vectorGraphs: {
    kind: 'choice',
    option: 'vector-graphs',
    group: 'Advanced',
    choices: ['no', 'yes'],
    preset: 'yes',
    what: 'whether large `HNSW` fields and vector sets get graphs',
    why: 'Without them, vector queries are exact and slower.',
  },
  backlogSizeBytes: {
    kind: 'integer',
    option: 'backlog-size',
    group: 'Advanced',
    preset: 0,
    min: 0,
    max: 1_099_511_627_776,
    unit: 'bytes',
    what: 'bytes of older log to keep on disk while a slave is away; 0: a quarter of the data, at least 1 GiB',
    why: 'The backlog is trimmed when disk space is low.',
  },
  ...pipelineSettings,
  ...translationSettings,
  ...socketsSettings,
  ...memorySettings,
  ...logSettings,
} as const satisfies Settings;
