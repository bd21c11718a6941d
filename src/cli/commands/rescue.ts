/** force-quorum --yes-the-others-are-gone: forms a new metadata quorum without the voters that are gone for good. */
import { listed } from '../../status/diagnosis/finding.ts';
import type { Status } from '../../common/message/admin.ts';
import { processReportsOf, replicasAt } from '../../common/message/process-reports.ts';
import { PiazzaError } from '../../client/errors.ts';
import { localTime } from '../format/event-text.ts';
import { exit, type ExitStatus } from '../world.ts';
import { type Command, type Context, printJson, unconfirmed } from './command.ts';

export const rescue: Command = (parser, run) =>
  parser.command(
    'force-quorum',
    'Force a new metadata quorum after the majority is lost (unsafe)',
    (args) =>
      args.option('yes-the-others-are-gone', {
        type: 'boolean',
        describe: 'confirm that none of the missing voters will ever come back with its directory',
      }),
    ({ 'yes-the-others-are-gone': areGone, ...global }) => run(global, areGone === true ? force : explain),
  );

const SPLIT_BRAIN = 'if one of the missing voters comes back, there are two clusters (split brain)';

/** A warning that is always shown, since without a quorum it is unknown which replicas are complete. */
const LAST_REPLICA =
  "keep the missing machines' disks: if no survivor has a complete replica, they have the only one, and status names them afterwards";

async function explain(context: Context): Promise<ExitStatus> {
  const { text } = await lossOf(context);
  return unconfirmed(context, SPLIT_BRAIN, 'force-quorum --yes-the-others-are-gone', [text, LAST_REPLICA]);
}

async function force(context: Context): Promise<ExitStatus> {
  // Read the status first: once the server is the leader, it no longer reports when it lost contact with the old
  // leader.
  const { text, since, missing } = await lossOf(context);
  await context.cluster.rescue({ ...context.call, othersAreGone: true });
  context.world.complain(
    `piazza-client: ${text}. Before a missing voter starts again, move its directory aside, unless status names it for a lost partition`,
  );
  context.world.complain(`piazza-client: ${LAST_REPLICA}`);
  if (context.json)
    await printJson(context, { rescued: true, writesMayBeMissingSince: since ?? 'unknown', missing });
  else await context.world.out('rescued\n');
  return exit.done;
}

/** What may be missing after a forced quorum. */
interface Loss {
  readonly text: string;
  /** The time after which writes may be missing, in milliseconds since 1970. Absent if unknown. */
  readonly since?: number;
  /** A description of the data that has no replica on the surviving machines, if any. */
  readonly missing?: string;
}

const unknownLoss = (why: string): Loss => ({
  text: `acknowledged writes may be missing, and it is unknown since when: ${why}`,
});

function recentLossOf({ journal }: Status): Loss {
  const since = journal.lastContactAt;
  if (since === undefined) return unknownLoss('this server names no last contact with a leader');
  const text = `writes acknowledged after ${localTime(since)} may be missing: that is this server's last known contact with a leader`;
  return { text, since };
}

/**
 * Describes the loss if, by this server's metadata log, the live machines have too few replicas to cover all
 * partitions.
 */
function missingDataOf(status: Status): string | undefined {
  const holders = processReportsOf(status).flatMap(({ machine, isAlive, slave }) =>
    slave === undefined || replicasAt(slave) === 0 ? [] : { machine, isAlive, replicas: replicasAt(slave) },
  );
  const missing = new Set(holders.flatMap(({ machine, isAlive }) => (isAlive ? [] : machine)));
  const left = holders.reduce((sum, { isAlive, replicas }) => sum + (isAlive ? replicas : 0), 0);
  const { partitions } = status;
  if (missing.size === 0 || left >= partitions) return undefined;
  const what =
    left === 0 ? 'all data' : `the data of at least ${partitions - left} of ${partitions} partitions`;
  return `${what} is missing here: by this server's metadata log, complete replicas are only on ${listed([...missing])}. A forced quorum does not bring it back`;
}

/** Tolerates a failure to get the status, which must not block forcing the quorum. */
async function lossOf({ cluster, call }: Context): Promise<Loss> {
  try {
    const status = await cluster.status(call);
    const recent = recentLossOf(status);
    const missing = missingDataOf(status);
    return missing === undefined
      ? recent
      : { ...recent, missing, text: `${missing}. Besides, ${recent.text}` };
  } catch (error) {
    if (!(error instanceof PiazzaError)) throw error;
    return unknownLoss(`${error.code} ${error.message}`);
  }
}
