/** The settings of `coordination-server`. */
import { memorySettings } from './memory-settings.ts';
import { SCRIPT_TIME_LIMIT_MS_MAX } from '../busy.ts';
import { SCRIPT_ERRORS, SCRIPT_ERRORS_PRESET } from '../script-errors.ts';
import { PORT_MAX } from '../address.ts';
import { REPLICATIONS } from '../replication.ts';
import { childrenSettings } from './children-settings.ts';
import { voterSettings } from './voter-settings.ts';
import { dashboardSettings } from './dashboard-settings.ts';
import { divisionSettings } from './division-settings.ts';
import { logSettings } from './log-settings.ts';
import { maxmemorySettings } from './maxmemory-settings.ts';
import { secretSettings } from './secret-settings.ts';
import { sentinelSettings } from './sentinel-settings.ts';
import { usersSettings } from './users-settings.ts';
import { pipelineSettings } from './pipeline-settings.ts';
import { translationSettings } from './translation-settings.ts';
import { socketsSettings } from './sockets-settings.ts';
import type { Settings } from './setting.ts';
import { tlsSettings } from './tls-settings.ts';
import { flushSetting } from './flush-setting.ts';
import { redundancySettings } from './redundancy-settings.ts';
import { hostSetting } from './host-setting.ts';
import { zoneSetting } from './zone-setting.ts';

export const coordinationSettings = {
  host: hostSetting,
  advertise: {
    kind: 'text',
    form: 'host',
    isOptional: true,
    option: 'advertise',
    group: 'Network',
    what: 'host name or address that Sentinels announce for this server',
    why: 'For containers and NAT.',
  },
  port: {
    kind: 'integer',
    option: 'port',
    group: 'Network',
    preset: 7000,
    min: 0,
    max: PORT_MAX,
    what: 'TCP port of the gateway, for any Redis client; 0: chosen by the system',
    why: 'Default: The first port in the tutorials of Redis Cluster.',
  },
  peerPort: {
    kind: 'integer',
    option: 'peer-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 10_000 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for other servers, and UDP port for heartbeats',
    why: "Default: The offset of Redis' cluster bus.",
  },
  httpPort: {
    kind: 'integer',
    option: 'http-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 80 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port of the dashboard and of /status, /metrics, /healthz, /readyz and /safez',
    why: 'Default: Above the ports of the slaves that --with-slaves can start.',
  },
  zone: zoneSetting,
  ...sentinelSettings,
  ...secretSettings,
  ...usersSettings,
  ...tlsSettings,
  ...dashboardSettings,
  replication: {
    kind: 'choice',
    option: 'replication',
    group: 'Replication',
    choices: REPLICATIONS,
    preset: 'successor',
    what: 'replication protocol (fixed when the cluster is created)',
    why: 'docs/replication.md compares them.',
  },
  ...redundancySettings,
  readFrom: {
    kind: 'choice',
    option: 'read-from',
    group: 'Replication',
    choices: ['owner', 'any'],
    preset: 'owner',
    what: 'which replica serves reads through the gateway',
    why: 'owner: reads are linearizable. any: reads are spread, but may be stale; a connection still reads its own writes, and its reads are monotonic.',
  },
  gatewayMode: {
    kind: 'choice',
    option: 'gateway-mode',
    group: 'Network',
    choices: ['cluster', 'standalone'],
    preset: { derive: 'by', of: 'partitions', values: { 1: 'standalone' }, otherwise: 'cluster' },
    what: 'whether the gateway presents itself as a Redis Cluster node or as one Redis',
    why: 'Some libraries refuse several keys in a command when they see a cluster. Cluster clients cannot connect to a standalone gateway.',
  },
  allowFlush: flushSetting,
  ...divisionSettings,
  heartbeatMs: {
    kind: 'integer',
    option: 'heartbeat',
    group: 'Liveness',
    preset: 200,
    min: 10,
    max: 60_000,
    unit: 'ms',
    what: "ms between a slave's heartbeats",
    why: 'Default: Short enough to detect a failure while clients still wait.',
  },
  failureTimeoutMs: {
    kind: 'integer',
    option: 'failure-timeout',
    alias: 'window',
    group: 'Liveness',
    preset: 600,
    min: 30,
    max: 600_000,
    unit: 'ms',
    what: 'ms without a heartbeat after which a slave is declared dead and failover begins',
    why: 'Default: Three heartbeats, so two may be lost.',
  },
  leaseMs: {
    kind: 'integer',
    option: 'lease',
    alias: 'promise',
    group: 'Liveness',
    preset: 500,
    min: 30,
    max: 60_000,
    unit: 'ms',
    what: 'ms that a lease between replicas lasts',
    why: 'A failover may wait this long for an unreachable owner. Leases are renewed every third of this time; a slave whose lease has expired serves nothing until it is renewed.',
  },
  handBackGraceMs: {
    kind: 'integer',
    option: 'failback-delay',
    alias: 'hand-back-grace',
    group: 'Replication',
    preset: 10_000,
    min: 0,
    max: 3_600_000,
    unit: 'ms',
    what: 'ms that a returned slave must stay up before leadership of its partitions is transferred back',
    why: 'It becomes a replica at once. The delay doubles each time a slave flaps.',
  },
  requestTimeoutMs: {
    kind: 'integer',
    option: 'request-timeout',
    group: 'Liveness',
    preset: 3000,
    min: 1,
    max: 600_000,
    unit: 'ms',
    what: 'ms that the gateway or a slave waits for a failover before it answers with an error',
    why: 'Default: Longer than a failover (--failure-timeout plus --lease), and shorter than most client timeouts.',
  },
  scriptTimeLimitMs: {
    kind: 'integer',
    option: 'script-time-limit',
    group: 'Liveness',
    isOptional: true,
    min: 1,
    max: SCRIPT_TIME_LIMIT_MS_MAX,
    unit: 'ms',
    what: 'ms of CPU time that a script or a transaction may use before it is rolled back',
    why: 'Without it, eight times busy-reply-threshold: 40 to 60 s. Its slave does nothing else meanwhile, so writes that it replicates wait, too.',
  },
  scriptErrors: {
    kind: 'choice',
    option: 'script-errors',
    group: 'Storage',
    choices: SCRIPT_ERRORS,
    isOptional: true,
    shownPreset: SCRIPT_ERRORS_PRESET,
    what: 'whether a script that fails keeps its writes and messages as in Redis, or is rolled back',
    why: 'A script that is killed, or meets a limit, is always rolled back.',
  },
  redisVersion: {
    kind: 'text',
    form: 'redis-version',
    isOptional: true,
    option: 'redis-version',
    group: 'Network',
    what: 'version of Redis that the cluster presents to clients: 7.4 or 8.4',
    why: 'Without it, a cluster keeps [its version](configuration.md#the-version-of-redis). A new one takes 7.4, or 8.4 from the files of a Redis 8.',
  },
  ...maxmemorySettings,
  ...voterSettings,
  ...childrenSettings,
  ...pipelineSettings,
  ...translationSettings,
  ...socketsSettings,
  ...memorySettings,
  ...logSettings,
} as const satisfies Settings;
