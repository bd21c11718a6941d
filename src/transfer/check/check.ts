/**
 * Checks a live migration from Redis (a "move") before it begins, without writing to either side.
 *
 * Hosted services forbid some commands. Whatever could not be checked is reported, but does not block the move.
 */
import { isUnderWay } from '../../common/move.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { TYPE_MODULES } from '../../redis/datatypes/table.ts';
import { UnsupportedData } from '../unsupported-data.ts';
import type { Context } from '../context.ts';
import { RefusedError } from '../../client/errors.ts';
import { numberSetting, textSetting } from '../cluster/number-setting.ts';
import { NOT_EMPTY, MoveApi } from '../cluster/move-api.ts';
import { hiddenFunctionsText, skipping, skipsPart } from '../skipped-keys.ts';
import type { RemoteServer } from '../remote/server.ts';
import { librariesAt } from '../remote/libraries.ts';
import { keyspaceOf } from '../remote/keyspace.ts';
import { MODULE_DEFAULTS, plainSetting } from '../../redis/datatypes/module-defaults.ts';
import { capacityFindings } from './capacity.ts';
import { type CheckFinding, type ClusterFacts, notChecked, type SourceFacts } from './finding.ts';
import { sourceFindings, versionFindings } from './source-findings.ts';
import { type Side, uncopiedFindings } from './uncopied.ts';
import { commandFindings } from './used-commands.ts';
import { sampleKeys, type Sampling } from './key-sample.ts';
import { isIndex } from '../indexes/differences.ts';
import { listIn } from '../indexes/info-reader.ts';
import { catalogOf } from '../indexes/loading.ts';
import { type IndexCheck, indexFindings } from './index-findings.ts';
import { addAll } from '../../common/util/add-to.ts';
import { REDIS_VERSION_OPTION } from '../../common/redis-version.ts';

export type { CheckFinding };

/** One server, or one master of a Redis Cluster. */
export type CheckedSource = Pick<RemoteServer, 'name' | 'endpoint' | 'ask' | 'demand' | 'info'>;

export interface CheckOptions {
  readonly sources: readonly CheckedSource[];
  readonly skip: readonly string[];
  readonly isByScan: boolean;
  /**
   * Free disk space for the spool, the directory that buffers the source's dump and replication stream. Undefined if
   * there is no spool, or the space is unknown.
   */
  readonly spoolFreeBytes: number | undefined;
}

/** Modules whose work Piazza does itself: Valkey's scripts, and the search and the types of Redis and of Valkey. */
const BUILT_IN: ReadonlySet<string> = new Set([
  'lua',
  'search',
  ...TYPE_MODULES.flatMap(({ name, group }) => [name, group]),
]);

const SEVERITIES: readonly CheckFinding['severity'][] = ['obstacle', 'warning', 'note'];

/** Returns the findings, the most severe first. */
export async function checkMove(context: Context, options: CheckOptions): Promise<readonly CheckFinding[]> {
  const api = await MoveApi.open(context);
  const isNew = !isUnderWay(await api.state());
  const isInUse = isNew && (await api.hasKeys());
  const hasIndexes = isNew && (await catalogOf(context))?.some(isIndex) === true;
  const cluster = await clusterFacts(context);
  const sampling = {
    databases: cluster.databases,
    isSkipped: skipping(options.skip),
    unsupported: new UnsupportedData(),
    partitions: api.partitions,
    skip: options.skip,
    isByScan: options.isByScan,
  };
  const checked = await Promise.all(options.sources.map((server) => checkSource(server, sampling)));
  const sources = checked.flatMap(({ facts }) => facts ?? []);
  const { unsupported } = sampling;
  const obstacles = [
    ...(isInUse ? [NOT_EMPTY] : []),
    ...(hasIndexes ? ['a move needs an empty cluster, and this one has search indexes'] : []),
    ...(unsupported.count > 0 ? [`Piazza cannot hold ${unsupported.text}; --skip leaves keys out`] : []),
  ];
  const [first] = options.sources;
  const findings = [
    ...obstacles.map((text) => ({ severity: 'obstacle', text }) as const),
    ...(sources.length > 0 ? capacityFindings(sources, cluster, options.spoolFreeBytes) : []),
    ...commandFindings(sources, cluster.status),
    ...versionFindings(sources, cluster),
    ...checked.flatMap((one) => one.findings),
    ...(first === undefined ? [] : await uncopiedFindings(first, sideOf(context))),
  ];
  return SEVERITIES.flatMap((severity) => findings.filter((one) => one.severity === severity));
}

const clusterFacts = async (context: Context): Promise<ClusterFacts> => ({
  status: await context.cluster.status(context.call),
  databases: await numberSetting(context, 'databases'),
  maxmemory: await numberSetting(context, 'maxmemory'),
  redisVersion: await textSetting(context, REDIS_VERSION_OPTION),
});

const sideOf = ({ cluster, call }: Context): Side => ({
  ask: (args) =>
    cluster.command(args, { ...call, purpose: 'read' }).catch((error: unknown) => {
      if (!(error instanceof RefusedError)) throw error;
      return new Failure(`${error.code} ${error.message}`);
    }),
});

interface Checked {
  readonly facts: SourceFacts | undefined;
  readonly findings: readonly CheckFinding[];
}

async function checkSource(
  server: CheckedSource,
  sampling: Omit<Sampling, 'used'> & IndexCheck,
): Promise<Checked> {
  let findings: CheckFinding[] = [];
  let facts: SourceFacts | undefined;
  try {
    facts = await sourceFacts(server);
    findings = sourceFindings(facts, sampling.databases);
    addAll(findings, await indexFindings(server, sampling));
    if (
      sampling.isByScan &&
      !skipsPart(sampling.skip, 'functions') &&
      (await librariesAt(server)) === undefined
    )
      findings.push({ severity: 'obstacle', text: hiddenFunctionsText(server.name) });
    if (!(await sampleKeys(server, { ...sampling, used: [...facts.keyCounts.keys()] })))
      findings.push({
        severity: 'note',
        text: `only some keys of ${server.name} were looked at: the move itself checks all`,
      });
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    findings.push(notChecked(`the check is not complete: ${error.message}`));
  }
  return { facts, findings };
}

async function sourceFacts(server: CheckedSource): Promise<SourceFacts> {
  const info = await server.info('all');
  const modules = listIn(await server.ask(['MODULE', 'LIST'])).map((module) => textOf(listIn(module)[1]));
  const [, effects] = listIn(await server.ask(['CONFIG', 'GET', 'lua-replicate-commands']));
  const [, deepPaths] = listIn(await server.ask(['CONFIG', 'GET', 'json-auto-create-deep-paths']));
  const major = Number.parseInt(info.get('redis_version') ?? '', 10);
  const sendsScripts = major < 5 || (major < 7 && textOf(effects) === 'no');
  const keyCounts = new Map(Array.from(await keyspaceOf(server), ([number, { keys }]) => [number, keys]));
  const others = modules.filter((name) => !BUILT_IN.has(name));
  return {
    name: server.name,
    info,
    keyCounts,
    modules: others,
    sendsScripts,
    createsJsonPaths: textOf(deepPaths) === 'yes',
    otherDefaults: await otherDefaultsAt(server),
  };
}

async function otherDefaultsAt(server: CheckedSource): Promise<readonly string[]> {
  const others: string[] = [];
  for (const [name, { value }] of MODULE_DEFAULTS) {
    const [, found] = listIn(await server.ask(['CONFIG', 'GET', name]));
    if (found !== undefined && plainSetting(textOf(found)) !== value) others.push(name);
  }
  return others;
}

const textOf = (reply: Reply): string => (Buffer.isBuffer(reply) ? reply.toString() : '');
