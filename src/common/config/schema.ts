/**
 * All settings of all programs: their defaults, units, limits, and the reasons for them.
 *
 * `--help` and docs/settings.md are generated from these tables, and no default is repeated anywhere else. `relations.ts`
 * checks settings against each other, and `resolve.ts` finds their values.
 */
import { SCRIPT_TIME_LIMIT_MS } from '../busy.ts';
import { PORT_MAX } from '../address.ts';
import { REPLICATIONS } from '../replication.ts';
import { childrenSettings } from './children-settings.ts';
import { journalSettings } from './journal-settings.ts';
import { clientSettings } from './client-settings.ts';
import { dashboardSettings } from './dashboard-settings.ts';
import { divisionSettings } from './division-settings.ts';
import { logSettings } from './log-settings.ts';
import { secretSettings } from './secret-settings.ts';
import { usersSettings } from './users-settings.ts';
import { socketsSettings } from './sockets-settings.ts';
import type { ConfigOf, Setting, Settings } from './setting.ts';
import { tlsSettings } from './tls-settings.ts';

const hostSetting = {
  kind: 'text',
  form: 'host',
  option: 'host',
  group: 'Network',
  preset: '127.0.0.1',
  what: 'address to listen on',
  why: 'Only this machine can connect by default. With another address the server needs a --secret-file, and clients of other machines a password: see --protected-mode.',
} as const;

export const coordinationSettings = {
  host: hostSetting,
  port: {
    kind: 'integer',
    option: 'port',
    group: 'Network',
    preset: 7000,
    min: 0,
    max: PORT_MAX,
    what: 'TCP port of the gateway, for any Redis client; 0: chosen by the system',
    why: 'The first port in the tutorials of Redis Cluster.',
  },
  peerPort: {
    kind: 'integer',
    option: 'peer-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 10_000 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for slaves, and the UDP port of the same number for their heartbeats',
    why: 'The same distance as the cluster bus port in Redis, so that firewall rules for Redis fit.',
  },
  httpPort: {
    kind: 'integer',
    option: 'http-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 80 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port of the dashboard and of /status, /metrics, /healthz and /readyz',
    why: 'Above the ports of the slaves that --with-slaves can start.',
  },
  ...secretSettings,
  ...usersSettings,
  ...tlsSettings,
  ...dashboardSettings,
  replication: {
    kind: 'choice',
    option: 'replication',
    group: 'Copies',
    choices: REPLICATIONS,
    preset: 'successor',
    what: 'how writes reach the copies (fixed when the cluster is created)',
    why: 'successor: the owner sends each write to all copies at once, and it alone answers linearizable reads. chain: each copy passes the write on to the next, and every copy answers linearizable reads. two-phase: all copies must agree to a write first, every copy answers linearizable reads, and clients can send any command to any slave. raft: a majority of the copies is enough for a write, and the copies replace a dead owner without the coordination server; clients can send any command to any slave, too. docs/replication.md compares them.',
  },
  replicas: {
    kind: 'integer-or-all',
    option: 'replicas',
    group: 'Copies',
    preset: { derive: 'by', of: 'replication', values: { 'two-phase': 'all', raft: 3 }, otherwise: 2 },
    min: 1,
    max: 16,
    what: 'how many slaves hold each key, including its owner; or all',
    why: 'With 2, no data is lost when any one slave dies. With two-phase, every slave can answer reads of the keys that it holds, so all of them hold all keys. raft needs three copies to go on when one of them dies. A write waits for the slowest copy, so more copies cost time; beyond 16 the owner would do little else but send.',
  },
  minCopies: {
    kind: 'integer',
    option: 'min-copies',
    group: 'Copies',
    preset: 1,
    min: 1,
    max: 16,
    what: 'how many slaves must hold a partition for it to take writes; with fewer, writes get NOREPLICAS',
    why: 'With 1, the last slave that holds a partition keeps taking writes while new copies are made. Set it to 2 to refuse writes that only one slave would hold.',
  },
  readFrom: {
    kind: 'choice',
    option: 'read-from',
    group: 'Copies',
    choices: ['owner', 'any'],
    preset: 'owner',
    what: 'which slave answers reads through the gateway, the owner of the key or any that holds it',
    why: 'owner: every read is up to date. any: more slaves share the reads, but a read may miss recent writes of other clients. A connection always sees its own writes and never goes back in time.',
  },
  allowFlush: {
    kind: 'choice',
    option: 'allow-flush',
    group: 'Advanced',
    choices: ['no', 'yes'],
    preset: 'no',
    what: 'whether FLUSHALL and FLUSHDB delete every key or are refused',
    why: 'One word at the wrong prompt would empty the whole cluster, copies included.',
  },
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
    why: 'Short enough to notice a death while clients are still waiting, long enough not to load the network.',
  },
  windowMs: {
    kind: 'integer',
    option: 'window',
    group: 'Liveness',
    preset: 600,
    min: 30,
    max: 600_000,
    unit: 'ms',
    what: 'ms of a heartbeat window; a slave that sends no heartbeat for a whole window is declared dead',
    why: 'Three heartbeats, so that losing two datagrams does no harm.',
  },
  promiseMs: {
    kind: 'integer',
    option: 'promise',
    group: 'Liveness',
    preset: 500,
    min: 30,
    max: 60_000,
    unit: 'ms',
    what: 'ms that a lease from one slave to another lasts',
    why: 'A failover may have to wait this long for a slave that cannot be reached. A slave that pauses for longer must ask the others before it answers again. Leases are renewed every third of this time.',
  },
  rejoinGraceMs: {
    kind: 'integer',
    option: 'rejoin-grace',
    group: 'Copies',
    preset: 0,
    min: 0,
    max: 3_600_000,
    unit: 'ms',
    what: 'ms to wait for a dead slave to return before its copies are made elsewhere',
    why: 'With 0, missing copies are made at once. Where slaves restart often and hold much data, set it to the time of a restart: that avoids copying everything twice, but there is one copy less meanwhile.',
  },
  handBackGraceMs: {
    kind: 'integer',
    option: 'hand-back-grace',
    group: 'Copies',
    preset: 10_000,
    min: 0,
    max: 3_600_000,
    unit: 'ms',
    what: 'ms that a slave must be back before it becomes the owner of its partitions again',
    why: 'It is given its copies at once. It becomes their owner when it has shown that it stays; a slave that dies again and again waits twice as long each time.',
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
    why: 'Longer than a failover takes (--window plus --promise), and shorter than most clients wait. Slaves are told when they register.',
  },
  scriptTimeLimitMs: {
    kind: 'integer',
    option: 'script-time-limit',
    group: 'Liveness',
    preset: SCRIPT_TIME_LIMIT_MS,
    min: 1,
    max: 60_000,
    unit: 'ms',
    what: 'ms of processor time that a script or a transaction may use before it is undone',
    why: 'Other clients of its slave wait meanwhile, as in Redis. Time that is spent waiting for a processor does not count.',
  },
  ...journalSettings,
  ...childrenSettings,
  ...socketsSettings,
  ...logSettings,
} as const satisfies Settings;

export const slaveSettings = {
  id: {
    kind: 'text',
    form: 'name',
    option: 'id',
    group: 'Network',
    what: 'name of this slave, unique in its cluster',
    why: 'A slave that is started again with the same name and directory takes its old place.',
  },
  zone: {
    kind: 'text',
    form: 'name',
    isOptional: true,
    option: 'zone',
    group: 'Network',
    what: 'failure zone of this slave: the rack, room or data centre that it shares with others',
    why: 'The copies of a key go to different zones where there are several. A slave without a zone counts as one of its own, so nothing changes until slaves share one.',
  },
  coordination: {
    kind: 'addresses',
    option: 'coordination',
    group: 'Network',
    preset: ['127.0.0.1:17000'],
    max: 16,
    what: 'HOST:PEER_PORT of the coordination server; if there are several, of all, in the same order everywhere',
    why: 'They are tried in turn, without end: a slave that reaches none logs it once and keeps trying.',
  },
  host: hostSetting,
  advertise: {
    kind: 'text',
    form: 'host',
    option: 'advertise',
    group: 'Network',
    preset: { derive: 'same', of: 'host' },
    what: 'host name or address at which clients and other slaves reach this slave',
    why: 'For containers and NAT, where others cannot use the address that this slave listens on.',
  },
  port: {
    kind: 'integer',
    option: 'port',
    group: 'Network',
    preset: 0,
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for clients; 0: chosen by the system',
    why: 'Clients learn it from the cluster, so it need not be known in advance.',
  },
  peerPort: {
    kind: 'integer',
    option: 'peer-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 10_000 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for other slaves',
    why: 'The same distance as the cluster bus port in Redis.',
  },
  readPort: {
    kind: 'integer',
    option: 'read-port',
    group: 'Network',
    preset: { derive: 'sum', of: 'port', plus: 1000 },
    min: 0,
    max: PORT_MAX,
    what: 'TCP port for clients that read from copies',
    why: 'To a client library an address is either a master or a replica, never both. The cluster lists this port as the replica.',
  },
  ...secretSettings,
  ...tlsSettings,
  dir: {
    kind: 'text',
    form: 'path',
    option: 'dir',
    group: 'Storage',
    preset: { derive: 'below', of: 'id', folder: './piazza-data' },
    what: 'directory for the data of this slave',
    why: 'Never restore an old copy of it: the cluster would take it for the data that this slave had when it was last seen.',
  },
  allowFlush: {
    kind: 'choice',
    option: 'allow-flush',
    group: 'Advanced',
    choices: ['no', 'yes'],
    preset: 'no',
    what: 'whether FLUSHALL and FLUSHDB delete every key that this slave owns or are refused',
    why: 'One word at the wrong prompt would delete them, copies included. Slaves started by the coordination server use its setting.',
  },
  copyRate: {
    kind: 'integer',
    option: 'copy-rate',
    group: 'Copies',
    preset: 0,
    min: 0,
    max: 1_000_000_000_000,
    what: 'most bytes per second that this slave copies to slaves that join or return; 0: no limit',
    why: 'Copying already gives way to clients. A limit protects a network that others use too, but missing copies then take longer to make.',
  },
  drainTimeoutMs: {
    kind: 'integer',
    option: 'drain-timeout',
    group: 'Liveness',
    preset: 5_000,
    min: 0,
    max: 86_400_000,
    unit: 'ms',
    what: 'ms that a stopping slave may take to hand over its data; 0: it stops at once, and the cluster recovers as from a crash',
    why: 'Together with the rest of a shutdown it fits into the 10 s after which containers are killed. Allow more time for slaves that hold more than a few hundred megabytes.',
  },
  durability: {
    kind: 'choice',
    option: 'durability',
    group: 'Storage',
    choices: ['fsync', 'os'],
    preset: 'fsync',
    what: 'where every copy must have a write before it is acknowledged, on disk or only in the operating system',
    why: 'With fsync, writes survive a power failure of all machines at once. os is faster, and writes survive only a crash of the process.',
  },
  storage: {
    kind: 'choice',
    option: 'storage',
    group: 'Storage',
    choices: ['lmdb', 'memory'],
    preset: 'lmdb',
    what: 'where the data is kept; memory loses everything when the process ends',
    why: 'memory is for tests and caches: a slave that restarts with it comes back empty.',
  },
  downgrade: {
    kind: 'choice',
    option: 'downgrade',
    group: 'Advanced',
    choices: ['no', 'yes'],
    preset: 'no',
    what: 'whether to rewrite the directory so that earlier versions can open it, and then end at once',
    why: 'For going back after an upgrade. Stop the slave first.',
  },
  logKeepBytes: {
    kind: 'integer',
    option: 'log-keep',
    group: 'Advanced',
    preset: 67_108_864,
    min: 65_536,
    max: 1_099_511_627_776,
    unit: 'bytes',
    what: 'bytes of replication log to keep for slaves that return',
    why: 'A slave that missed no more than this is sent only what it missed, not everything again. It takes as much disk space.',
  },
  ...socketsSettings,
  ...logSettings,
} as const satisfies Settings;

export type CoordinationConfig = ConfigOf<typeof coordinationSettings>;
export type SlaveConfig = ConfigOf<typeof slaveSettings>;

export interface Configs {
  readonly 'coordination-server': CoordinationConfig;
  readonly 'slave-server': SlaveConfig;
  readonly 'piazza-client': ConfigOf<typeof clientSettings>;
}

export type ProgramName = keyof Configs;

export interface Program {
  readonly name: ProgramName;
  readonly summary: string;
  readonly settings: Settings;
  /** A command line, and what it does. */
  readonly examples: readonly (readonly [string, string])[];
}

export const programs: { readonly [Name in ProgramName]: Program & { readonly name: Name } } = {
  'coordination-server': {
    name: 'coordination-server',
    summary: 'Runs a cluster of slaves, repairs it, and serves any Redis client.',
    settings: coordinationSettings,
    examples: [
      ['coordination-server --with-slaves 3', 'a whole cluster on this machine'],
      ['coordination-server --port 7000 --replicas 3', 'three slaves hold each key'],
      ['coordination-server --config piazza.json', 'settings from a file'],
    ],
  },
  'slave-server': {
    name: 'slave-server',
    summary: 'Stores keys: those that it owns, and copies of those of other slaves.',
    settings: slaveSettings,
    examples: [
      ['slave-server --id s1', 'joins the cluster on this machine'],
      ['slave-server --id s2 --coordination db1:17000', 'joins the cluster of the server db1'],
    ],
  },
  'piazza-client': {
    name: 'piazza-client',
    summary: 'Talks to a cluster: one command, or a prompt.',
    settings: clientSettings,
    examples: [],
  },
};

/** The settings file is an option, but not a setting of any program, because the file cannot name itself. */
export const CONFIG_OPTION = 'config';

export const configFile: Setting = {
  kind: 'text',
  form: 'path',
  isOptional: true,
  option: CONFIG_OPTION,
  group: 'Advanced',
  what: 'a JSON file of settings',
  why: 'One place for all of them.',
};

/** Variables that our own processes pass to each other. They must not be reported as typing errors. */
export const otherVariables: readonly string[] = ['PIAZZA_PARENT_FD'];
