/**
 * Dispatches each FT.* command (listed in `../rows.ts`) to its handler. A long query runs as a job that pauses between
 * time slices; if the command has such a paused job, the job is resumed instead.
 */
import { invariant } from '../../../common/invariant.ts';
import type { Reply } from '../../../common/reply.ts';
import { argument } from '../../keyspace/data.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { isStepped, stepIn, IS_BUILDING, interimReply, notingWait, QUEUED, type Step } from '../steps.ts';
import { type SearchCommand, type SearchHost, type Call, wordAt } from './call.ts';
import { ftConfig } from './config.ts';
import * as definitions from './definitions.ts';
import { ftDrop } from './dropping.ts';
import { ftAggregate, ftCursor, ftSearch, ftTagvals } from './queries.ts';
import { runJob } from './running.ts';
import { keptWords } from '../../resp/kept-words.ts';
import { ftDel, ftGet } from './legacy.ts';
import { isBuilding, awaitsScan } from './querying.ts';
import { ftInfo } from './info.ts';

const COMMANDS = new Map<string, SearchCommand>([
  ['ft.create', definitions.ftCreate],
  ['ft._createifnx', definitions.ftCreateIfMissing],
  ['ft.alter', definitions.ftAlter],
  ['ft._alterifnx', definitions.ftAlterIfMissing],
  ['ft.aliasadd', definitions.ftAliasAdd],
  ['ft._aliasaddifnx', definitions.ftAliasAddIfMissing],
  ['ft.aliasupdate', definitions.ftAliasUpdate],
  ['ft.aliasdel', definitions.ftAliasDel],
  ['ft._aliasdelifx', definitions.ftAliasDelIfPresent],
  ['ft._list', definitions.ftList],
  ['ft._catalog', definitions.ftCatalog],
  ['ft.dropindex', ftDrop],
  ['ft._dropindexifx', ftDrop],
  ['ft.drop', ftDrop],
  ['ft._dropifx', ftDrop],
  ['ft.config', ftConfig],
  ['ft.info', ftInfo],
  ['ft.tagvals', ftTagvals],
  ['ft.search', ftSearch],
  ['ft.aggregate', ftAggregate],
  ['ft.cursor', ftCursor],
  ['ft.del', ftDel],
  ['ft.get', ftGet],
  ['ft.mget', ftGet],
  [IS_BUILDING, (call) => Number(isBuilding(call))],
]);

export const runSearchCommand = (words: readonly Buffer[], writeSet: WriteSet, host: SearchHost): Reply =>
  notingWait(writeSet, replyTo(words, writeSet, host));

function replyTo(words: readonly Buffer[], writeSet: WriteSet, host: SearchHost): Reply {
  const name = argument(words, 0).toString('latin1').toLowerCase();
  const command = COMMANDS.get(name);
  invariant(command !== undefined, 'each row of search has a function');
  const step = writeSet.isPart || !isStepped({ name, group: 'search' }) ? undefined : stepIn(words[1]);
  const call = { name, args: words, writeSet, host, step };
  if (step !== undefined && keepsWaiting(call, step)) return interimReply('wait', step.progress);
  const job = step && host.state.jobs.take(step.progress, writeSet.user?.name);
  if (job !== undefined) return runJob(call, job, step?.progress);
  // Every command but FT.CURSOR, whose rows are already in memory, reads keys that its arguments do not name (protocol,
  // L8).
  if (command !== ftCursor) writeSet.stray();
  // Copy the arguments, because a job outlives the request's buffer.
  if (step !== undefined) call.args = keptWords(words.toSpliced(1, 1));
  return command(call);
}

/** `call.args` still has the step marker before the name of the index. */
const keepsWaiting = (call: Call, { progress }: Step): boolean =>
  progress === QUEUED ? call.host.state.jobs.isFull : awaitsScan(call, wordAt(call, 2), progress);
