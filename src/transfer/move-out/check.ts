/** The preflight check of `move-out`: gathers facts about source and target for `findings.ts`. It writes nothing. */
import { isList } from '../../common/reply.ts';
import type { Context } from '../context.ts';
import type { CheckFinding } from '../check/finding.ts';
import { type Side, uncopiedFindings } from '../check/uncopied.ts';
import { type Calls, callsAt } from '../check/used-commands.ts';
import { nameText } from '../apply/apply-error.ts';
import { MoveApi } from '../cluster/move-api.ts';
import type { Endpoint, RemoteServer } from '../remote/server.ts';
import { inScope } from '../tasks.ts';
import { keysInAll } from '../remote/keyspace.ts';
import { ownEndpoints, RemoteStore } from '../remote/store.ts';
import { outFindings } from './findings.ts';
import { ALL_INDEXES, isDictionary } from '../../redis/dumps/indexes/catalog-item.ts';
import { withoutSkipped } from '../indexes/compatibility.ts';
import { isIndex } from '../indexes/differences.ts';
import { hiddenFunctionsText, skippingIndexes, skipsKeys, skipsPart } from '../skipped-keys.ts';

export function checkMoveOut(
  context: Context,
  to: Endpoint,
  skip: readonly string[],
): Promise<readonly CheckFinding[]> {
  return inScope(context.call.signal, async (signal) => {
    const { partitions } = await MoveApi.open(context);
    const own = await RemoteStore.open(ownEndpoints(context), signal);
    const other = await RemoteStore.open([to], signal);
    if ((await own.sharedWith(other)) !== undefined) {
      const text = `the source, ${own.name}, and the target, ${other.name}, are one cluster: name the source with --connect`;
      return [{ severity: 'obstacle', text }];
    }
    const { first, abilities } = other.main;
    const memory = await first.info('memory');
    const policy = memory.get('maxmemory_policy');
    const mayEvict = !other.isPiazza && Number(memory.get('maxmemory')) > 0 && policy !== 'noeviction';
    const keyspace = [...(await own.main.first.info('keyspace')).values()];
    const findings = outFindings({
      name: other.name,
      isPiazza: other.isPiazza,
      version: other.version,
      isReplica: (await first.info('replication')).get('role') === 'slave',
      dividesKeys: partitions === 1 && (await first.info('cluster')).get('cluster_enabled') === '1',
      keys: keysInAll(await other.counts()),
      libraries: (await other.libraries())?.length ?? 0,
      indexes: (await other.catalog()).filter((item) => item.name !== ALL_INDEXES).length,
      unfitIndexes: await unfitIndexes(own, other, skip),
      missingDatabases: await missingDatabases(own, other),
      evictsBy: mayEvict ? policy : undefined,
      countsEvictions: other.isPiazza || (await other.sumOf('stats', 'evicted_keys')) !== undefined,
      aheadMs: await aheadMsOf(own, other),
      lacking: await lackingCommands(own.main.first, first),
      lacksFieldTimes: !abilities.hasFieldTimes && keyspace.some((text) => text.includes('volatile_items')),
      skips: skipsKeys(skip),
    });
    return [
      ...(await hiddenFunctions(own, skip)),
      ...findings,
      ...(await uncopiedFindings(sourceSide(own.main.first, first), first)),
    ];
  });
}

async function hiddenFunctions(own: RemoteStore, skip: readonly string[]): Promise<readonly CheckFinding[]> {
  const isShown = skipsPart(skip, 'functions') || (await own.libraries()) !== undefined;
  return isShown ? [] : [{ severity: 'obstacle', text: hiddenFunctionsText(own.name) }];
}

async function unfitIndexes(
  own: RemoteStore,
  other: RemoteStore,
  skip: readonly string[],
): Promise<readonly string[]> {
  const items = withoutSkipped(await own.catalog(), skippingIndexes(skip));
  const names = new Set(items.filter((item) => isIndex(item) || isDictionary(item)).map(({ name }) => name));
  if (names.size === 0 || isList(await other.main.first.ask(['FT._LIST']))) return [];
  return Array.from(names, (name) => nameText(Buffer.from(name, 'latin1')));
}

async function missingDatabases(own: RemoteStore, other: RemoteStore): Promise<readonly number[]> {
  const missing: number[] = [];
  for (const number of (await own.counts()).keys())
    if ((await other.database(number)) === undefined) missing.push(number);
  return missing;
}

/**
 * How far the target's clock is ahead. The source's clock is read last, so that the delay between the requests cannot
 * inflate the result.
 */
async function aheadMsOf(own: RemoteStore, other: RemoteStore): Promise<number | undefined> {
  const theirs = await Promise.all(other.main.servers.map(wallMsAt));
  const ours = await wallMsAt(own.main.first);
  if (ours === undefined || !theirs.every((ms) => ms !== undefined)) return undefined;
  return Math.max(0, ...theirs.map((ms) => ms - ours));
}

async function wallMsAt(server: RemoteServer): Promise<number | undefined> {
  const reply = await server.ask(['TIME']);
  const [seconds, microseconds] = isList(reply) ? reply.map(Number) : [];
  return seconds === undefined ? undefined : 1_000 * seconds + (microseconds ?? 0) / 1_000;
}

/** Commands that moves send themselves, and that therefore do not count as used by applications. */
const OF_MOVES = /^(piazza|ft\._catalog|xrestore|hpexpiretime)\b/;

/**
 * The source, which is sent no command that the target lacks. Otherwise the next check would find that command in the
 * source's statistics, and take it for an application's.
 */
const sourceSide = (own: RemoteServer, other: RemoteServer): Side => ({
  async ask(args) {
    const known = await other.ask(['COMMAND', 'INFO', ...args.slice(0, 1)]);
    return isList(known) && known[0] === undefined ? undefined : own.ask(args);
  },
});

async function lackingCommands(own: RemoteServer, other: RemoteServer): Promise<Calls> {
  const used = callsAt([{ info: await own.info('commandstats') }]).filter(([name]) => !OF_MOVES.test(name));
  const known = await other.ask(['COMMAND', 'INFO', ...used.map(([name]) => name)]);
  return isList(known) ? used.filter((_, index) => known[index] === undefined) : [];
}
