/**
 * Dispatches each FT.* command (listed in `../rows.ts`) to its handler. A long query runs as a job that pauses between
 * time slices; if the command has such a paused job, the job is resumed instead.
 */
import { invariant } from '../../../common/invariant.ts';
import type { Reply } from '../../../common/reply.ts';
import { argument } from '../../keyspace/data.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { NEEDS_GATEWAY } from '../errors.ts';
import {
  isStepped,
  needsDocuments,
  stepIn,
  IS_BUILDING,
  interimReply,
  notingWait,
  QUEUED,
  type Step,
} from '../steps.ts';
import { type SearchCommand, type SearchHost, type Call, argAt } from './call.ts';
import { ftConfig } from './config.ts';
import * as schemas from './schemas.ts';
import { ftDictadd, ftDictdel, ftDictdump, ftSpellcheck } from './spelling.ts';
import { ftSyndump, ftSynupdate } from './synonyms.ts';
import { ftDrop } from './dropping.ts';
import { ftAggregate, ftCursor, ftHybrid, ftSearch, ftTagvals } from './queries.ts';
import { runJob } from './running.ts';
import { keptArgs } from '../../resp/kept-args.ts';
import { ftAdd, ftAddFields, ftAddHash } from './adding.ts';
import { ftExplain, ftExplainCli } from './explaining.ts';
import { ftDel, ftGet } from './legacy.ts';
import { isBuilding, awaitsScan } from './querying.ts';
import { ftInfo } from './info.ts';

const COMMANDS = new Map<string, SearchCommand>([
  ['ft.create', schemas.ftCreate],
  ['ft._createifnx', schemas.ftCreateIfMissing],
  ['ft.alter', schemas.ftAlter],
  ['ft._alterifnx', schemas.ftAlterIfMissing],
  ['ft.aliasadd', schemas.ftAliasAdd],
  ['ft._aliasaddifnx', schemas.ftAliasAddIfMissing],
  ['ft.aliasupdate', schemas.ftAliasUpdate],
  ['ft.aliasdel', schemas.ftAliasDel],
  ['ft._aliasdelifx', schemas.ftAliasDelIfPresent],
  ['ft._list', schemas.ftList],
  ['ft._catalog', schemas.ftCatalog],
  ['ft.dropindex', ftDrop],
  ['ft._dropindexifx', ftDrop],
  ['ft.drop', ftDrop],
  ['ft._dropifx', ftDrop],
  ['ft.config', ftConfig],
  ['ft.synupdate', ftSynupdate],
  ['ft.syndump', ftSyndump],
  ['ft.dictadd', ftDictadd],
  ['ft.dictdel', ftDictdel],
  ['ft.dictdump', ftDictdump],
  ['ft.spellcheck', ftSpellcheck],
  ['ft.info', ftInfo],
  ['ft.tagvals', ftTagvals],
  ['ft.search', ftSearch],
  ['ft.aggregate', ftAggregate],
  ['ft.hybrid', ftHybrid],
  ['ft.cursor', ftCursor],
  ['ft.add', ftAdd],
  ['ft._addfields', ftAddFields],
  ['ft._addhash', ftAddHash],
  ['ft.explain', ftExplain],
  ['ft.explaincli', ftExplainCli],
  ['ft.del', ftDel],
  ['ft.get', ftGet],
  ['ft.mget', ftGet],
  [IS_BUILDING, (call) => Number(isBuilding(call))],
]);

/** All other commands read keys that their arguments do not name (protocol, L8). A cursor's rows are in memory. */
const NOT_STRAYING: ReadonlySet<SearchCommand> = new Set([ftCursor, ftAddHash]);

export const runSearchCommand = (args: readonly Buffer[], writeSet: WriteSet, host: SearchHost): Reply =>
  notingWait(writeSet, replyTo(args, writeSet, host));

function replyTo(args: readonly Buffer[], writeSet: WriteSet, host: SearchHost): Reply {
  const name = argument(args, 0).toString('latin1').toLowerCase();
  const command = COMMANDS.get(name);
  invariant(command !== undefined, 'each row of search has a function');
  if (writeSet.holdsAll !== true) checkInRing(name);
  const step = writeSet.isPart || !isStepped({ name, group: 'search' }) ? undefined : stepIn(args[1]);
  const call = { name, args, writeSet, host, step };
  if (step !== undefined && keepsWaiting(call, step)) return interimReply('wait', step.progress);
  const job = step && host.state.jobs.take(step.progress, writeSet.user?.name);
  if (job !== undefined) return runJob(call, job, step?.progress);
  if (!NOT_STRAYING.has(command)) writeSet.stray();
  // Copy the arguments, because a job outlives the request's buffer.
  if (step !== undefined) call.args = keptArgs(args.toSpliced(1, 1));
  return command(call);
}

/** In a ring, a slave runs only the commands on the catalog, which is in partition 0 (protocol, Q21). */
function checkInRing(name: string): void {
  if (needsDocuments(name)) throw NEEDS_GATEWAY;
}

/** `call.args` still has the step marker before the name of the index. */
const keepsWaiting = (call: Call, { progress }: Step): boolean =>
  progress === QUEUED ? call.host.state.jobs.isFull : awaitsScan(call, argAt(call, 2), progress);
