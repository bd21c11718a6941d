/**
 * The status for a user who is limited to some keys. It has no name that another client has chosen: of a search index,
 * of a function or script, or of an unknown command, which may be a stray password.
 */
import type { Reply } from '../reply.ts';
import type { Status } from './admin.ts';
import type { RoundTime } from './round-usage.ts';
import type { NamedCount, Usage } from './usage.ts';

/** These replace the names, so that the findings keep their cause and their counts. */
const SOME_COMMAND = 'a command';
const SOME_NAMES = '(hidden)';

export const limitedStatus = (status: Status): Status => ({
  ...status,
  slaves: status.slaves.map(({ indexes: _, ...slave }) => limitedProcess(slave)),
  machines: status.machines.map((machine) => ({ ...machine, servers: machine.servers.map(limitedProcess) })),
});

const limitedProcess = <Process extends { readonly usage?: Usage | undefined }>(one: Process): Process =>
  one.usage === undefined ? one : { ...one, usage: limitedUsage(one.usage) };

const limitedUsage = ({ rounds, unknownCommands, ...usage }: Usage): Usage => ({
  ...usage,
  unknownCommands: unknownCommands.length === 0 ? [] : [{ name: SOME_NAMES, count: sumOf(unknownCommands) }],
  rounds: rounds && { ...rounds, running: limitedTime(rounds.running), slowest: limitedTime(rounds.slowest) },
});

const sumOf = (counts: readonly NamedCount[]): number => counts.reduce((sum, { count }) => sum + count, 0);

const limitedTime = (time: RoundTime | undefined): RoundTime | undefined =>
  time?.command === undefined ? time : { ...time, command: SOME_COMMAND };

/** The same for the reply to `PIAZZA STATUS`. Fields of a later version pass unchanged. */
export function limitedStatusReply(reply: Reply): Reply {
  if (!Buffer.isBuffer(reply)) return reply;
  return Buffer.from(JSON.stringify(limitedStatus(JSON.parse(reply.toString()) as Status))); // The leader wrote it.
}

const INDEX_SERIES = /^piazza_index_.*\n/gm;

/** The label that names a slow round's command, after the text before it. The label may name slaves instead. */
const COMMAND_LABEL =
  /^(piazza_slowest_round_seconds\{(?:slave="[^"]*",)?cause=)"(?!slaves? )(?:[^"\\]|\\.)*"/gm;

/** The same for the text of `/metrics`. The totals of all indexes name none, and alerts need them, so they stay. */
export const limitedMetrics = (text: string): string =>
  text.replaceAll(INDEX_SERIES, '').replaceAll(COMMAND_LABEL, `$1"${SOME_COMMAND}"`);
