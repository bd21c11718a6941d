/**
 * The commands of Redis and Valkey that Piazza does not have, each with what to do instead.
 *
 * To clients they look like unknown commands. COMMAND does not list them, and the error starts with Redis' wording,
 * which client libraries match to fall back to older commands.
 */
import { commandMetadata } from './command-metadata.ts';

/** A slave's own port refuses what concerns all partitions. */
const AT_GATEWAY = 'instead, at a gateway or at piazza-server';

/** The names, with `|` before a subcommand, and the advice for them. */
const GROUPS: readonly (readonly [names: string, advice: string])[] = [
  [
    'psync client|import-source',
    'Piazza does not replicate with Redis: copy data with piazza-client backup and restore, or move-in and move-out',
  ],
  [
    'failover cluster|failover',
    'failover is automatic: to move the master of a piazza-server with replicas, send SENTINEL FAILOVER to its --sentinel-port. In a ring, stop a slave with SIGTERM, and it hands over its slots',
  ],
  [
    `trimslots cluster|cancelslotmigrations cluster|delslots cluster|delslotsrange cluster|flushslots cluster|migrateslots
     cluster|migration cluster|replicate cluster|setslot cluster|syncslots`,
    'the cluster assigns slots and replicas by itself, whenever a server joins or leaves: leave this step out',
  ],
  [
    'cluster|forget',
    'remove a server with piazza-client drain, or a dead one with forget, and take it out of any --servers',
  ],
  [
    'cluster|reset',
    'a cluster keeps its servers and slots: empty it with FLUSHALL, or start all servers with empty directories',
  ],
  ['cluster|flushslot', "delete the keys that CLUSTER GETKEYSINSLOT lists at the slot's owner"],
  [
    'cluster|count-failure-reports cluster|getslotmigrations cluster|links cluster|slot-stats',
    `use piazza-client status ${AT_GATEWAY}`,
  ],
  ['clusterscan', 'use SCAN, which covers all keys at the gateway and at piazza-server'],
  [
    'module|load module|loadex module|unload',
    'JSON, search, time series, Bloom filters and vector sets are built in, and no other module can be loaded: use scripts or functions instead',
  ],
  ['debug pfdebug pfselftest memory|malloc-stats', 'it is about the internals of Redis: use INFO instead'],
  [
    `arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan
     arseek arset`,
    'arrays are not supported: use a list or a hash instead',
  ],
  ['ts.nrange ts.nrevrange ts.read', `use TS.RANGE, TS.REVRANGE or TS.MRANGE ${AT_GATEWAY}`],
  ['ts.querylabels', `use TS.MGET with WITHLABELS ${AT_GATEWAY}`],
];

const advices: ReadonlyMap<string, string> = new Map(
  GROUPS.flatMap(([names, advice]) => names.split(/\s+/).map((name) => [name, advice] as const)),
);

/** The command prefixes of the modules that come with Redis 8, except JSON. ACL rules may name any such command. */
const OF_MODULE = /^(?:bf|cf|cms|topk|tdigest|ts|ft)\./;
export const isOfModule = (name: string): boolean => OF_MODULE.test(name);

const OF_MISSING_TYPE = /^(?:cf|cms|topk|tdigest)\./;

const NO_TYPE = 'cuckoo filters, count-min sketches, top-k and t-digests are not supported';

const NO_SEARCH = 'this search command is not supported';

/**
 * What to use instead of a command such as `psync` or `cluster|reset`, ignoring case. Undefined if Redis has no such
 * command either.
 */
export function adviceFor(name: string): string | undefined {
  const lower = name.toLowerCase();
  if (lower.startsWith('ft.')) return commandMetadata.has(lower) ? undefined : NO_SEARCH;
  return advices.get(lower) ?? (OF_MISSING_TYPE.test(lower) ? NO_TYPE : undefined);
}
