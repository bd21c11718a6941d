/**
 * The settings of `piazza-server`. Most belong to its slave or its coordination server; `server/parts.ts` distributes
 * them.
 */
import { memorySettings } from './memory-settings.ts';
import { PORT_MAX } from '../address.ts';
import { coordinationSettings } from './coordination-settings.ts';
import { dashboardSettings } from './dashboard-settings.ts';
import { divisionSettings } from './division-settings.ts';
import { logSettings } from './log-settings.ts';
import { maxmemorySettings } from './maxmemory-settings.ts';
import { redundancySettings } from './redundancy-settings.ts';
import { secretSettings } from './secret-settings.ts';
import { sentinelPortSetting, sentinelSettings } from './sentinel-settings.ts';
import type { Settings } from './setting.ts';
import { slaveSettings } from './slave-settings.ts';
import { pipelineSettings } from './pipeline-settings.ts';
import { translationSettings } from './translation-settings.ts';
import { socketsSettings } from './sockets-settings.ts';
import { tlsSettings } from './tls-settings.ts';
import { usersSettings } from './users-settings.ts';

const { httpPort, replication, allowFlush } = coordinationSettings;
const { heartbeatMs, failureTimeoutMs, leaseMs, requestTimeoutMs, scriptTimeLimitMs } = coordinationSettings;
const { scriptErrors, redisVersion } = coordinationSettings;
const { zone, copyRate, drainTimeoutMs, durability, scrubIntervalMs, salvage } = slaveSettings;
const { compact, logKeepBytes, backlogSizeBytes, indexMemoryBytes, vectorGraphs } = slaveSettings;

export const serverSettings = {
  bind: {
    kind: 'text',
    form: 'bind',
    isOptional: true,
    option: 'bind',
    group: 'Network',
    what: "addresses to listen on; by default this machine's address in --servers, or the loopback ones",
    why: 'The ports other than the client port listen only on the first address. Clients of other machines need a password: see --protected-mode.',
  },
  port: {
    kind: 'integer',
    option: 'port',
    group: 'Network',
    preset: 6379,
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for clients, from which all other ports follow',
    why: 'Default: The port of Redis.',
  },
  servers: {
    kind: 'addresses',
    isPortOptional: true,
    option: 'servers',
    group: 'Network',
    preset: [],
    max: 16,
    what: 'HOST[:PORT] of all machines, this one included, in the same order at each',
    why: 'PORT is the client port, by default the same as here. Of three machines, any one may fail.',
  },
  local: {
    kind: 'choice',
    option: 'local',
    group: 'Network',
    preset: 'no',
    choices: ['no', '3'],
    what: 'run this many machines on this computer, to try a failover',
    why: '--port and --http-port lead to the master, and the machines take the nine ports above --port. Their data and logs are in the folder local of --dir.',
  },
  advertise: {
    kind: 'text',
    form: 'host',
    isOptional: true,
    option: 'advertise',
    group: 'Network',
    what: 'host name or address at which others reach this machine; by default its name in --servers',
    why: 'For containers and NAT.',
  },
  httpPort: { ...httpPort, why: 'Several servers fit on one host if their ports are 100 apart.' },
  zone,
  ...sentinelSettings,
  sentinelPort: { ...sentinelPortSetting, preset: { derive: 'sum', of: 'port', plus: 20_000 } },
  ...secretSettings,
  ...usersSettings,
  ...tlsSettings,
  ...dashboardSettings,
  dir: {
    kind: 'text',
    form: 'path',
    option: 'dir',
    group: 'Storage',
    preset: './piazza-data',
    what: 'directory for the data, which is kept in its folder piazza-server',
    why: 'Never restore an old version of it: the cluster would take it for current.',
  },
  loadFrom: {
    kind: 'text',
    form: 'name',
    isOptional: true,
    option: 'load-from',
    group: 'Storage',
    what: 'the machine whose dump or append-only files a new cluster loads, by its name in the log',
    why: 'Needed only if nothing proves which files are the newest. A cluster that has data loads none.',
  },
  durability,
  ...maxmemorySettings,
  partitions: {
    ...divisionSettings.partitions,
    shownPreset: '1',
    why: 'With 1, the cluster is one Redis. With more it is a ring, which spreads the keys as Redis Cluster does: see [choosing partitions](deploying.md#choosing-partitions).',
  },
  gatewayMode: {
    ...coordinationSettings.gatewayMode,
    what: 'whether a ring presents itself as a Redis Cluster or as one Redis',
  },
  together: divisionSettings.together,
  togetherDatabase: divisionSettings.togetherDatabase,
  ...redundancySettings,
  replication,
  copyRate,
  heartbeatMs,
  failureTimeoutMs,
  leaseMs,
  requestTimeoutMs,
  scriptTimeLimitMs,
  scriptErrors,
  redisVersion,
  drainTimeoutMs,
  databases: divisionSettings.databases,
  allowFlush,
  scrubIntervalMs,
  salvage,
  compact,
  logKeepBytes,
  backlogSizeBytes,
  indexMemoryBytes,
  vectorGraphs,
  ...pipelineSettings,
  ...translationSettings,
  ...socketsSettings,
  ...memorySettings,
  ...logSettings,
} as const satisfies Settings;
