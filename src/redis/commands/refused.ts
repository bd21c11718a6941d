/**
 * The commands of Redis and Valkey that Piazza does not have, each with what to do instead.
 *
 * To clients they look like unknown commands. COMMAND does not list them, and the error starts with Redis' wording,
 * which client libraries match to fall back to older commands.
 */
import { commandMetadata } from './command-metadata.ts';

/** The names, with `|` before a subcommand, and the advice for them. */
const GROUPS: readonly (readonly [names: string, advice: string])[] = [
  [
    'psync client|import-source',
    'Piazza does not replicate with Redis: copy data with piazza-client backup and restore, or move-in and move-out',
  ],
  [
    `failover trimslots cluster|addslots cluster|addslotsrange cluster|bumpepoch cluster|cancelslotmigrations cluster|delslots
     cluster|delslotsrange cluster|failover cluster|flushslot cluster|flushslots cluster|forget cluster|meet cluster|migrateslots
     cluster|migration cluster|replicate cluster|reset cluster|saveconfig cluster|set-config-epoch cluster|setslot
     cluster|syncslots`,
    'the cluster assigns slots and fails over by itself: start a server to add it, and remove it with piazza-client drain',
  ],
  [
    'cluster|count-failure-reports cluster|getslotmigrations cluster|links cluster|slot-stats',
    'use piazza-client status instead',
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
  ['ts.nrange ts.nrevrange ts.read', 'use TS.RANGE, TS.REVRANGE or TS.MRANGE instead'],
  ['ts.querylabels', 'use TS.MGET with WITHLABELS instead'],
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
 * What to use instead of a command such as `psync` or `cluster|meet`, ignoring case. Undefined if Redis has no such
 * command either.
 */
export function adviceFor(name: string): string | undefined {
  const lower = name.toLowerCase();
  if (lower.startsWith('ft.')) return commandMetadata.has(lower) ? undefined : NO_SEARCH;
  return advices.get(lower) ?? (OF_MISSING_TYPE.test(lower) ? NO_TYPE : undefined);
}
