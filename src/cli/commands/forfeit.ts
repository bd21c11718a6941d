/** forfeit PARTITION… --yes-lose-data: gives up lost partitions and all data in them. */
import { partition, SLOTS } from '../../common/ids.ts';
import type { Status } from '../../common/message/admin.ts';
import { REPLICATIONS, traits } from '../../common/replication.ts';
import { slotsOf } from '../../common/slot.ts';
import { PiazzaError, UsageError } from '../../client/errors.ts';
import { tornLines } from '../../status/text/rounds-text.ts';
import { plainArg } from '../value-escaping.ts';
import { exit } from '../world.ts';
import { type Command, type Context, printJson } from './command.ts';

/** The maximum number of partitions described in the request for confirmation. */
const DESCRIBED_MAX = 16;

export const forfeit: Command = (parser, run) =>
  parser.command(
    'forfeit <partition..>',
    'Give up the data of lost partitions: they start again, empty',
    (args) =>
      args
        .positional('partition', {
          type: 'string',
          array: true,
          demandOption: true,
          describe: 'the numbers of lost partitions, as status shows them',
        })
        .option('yes-lose-data', {
          type: 'boolean',
          describe: 'confirm that their data may be lost for good',
        }),
    ({ partition: args, 'yes-lose-data': mayLose, ...global }) =>
      run(global, async (context) => {
        const partitions = partitionsOf(args.map(plainArg));
        if (mayLose !== true) {
          await explain(context, partitions);
          return exit.usage;
        }
        await context.cluster.forfeit(partitions, { ...context.call, loseData: true });
        if (context.json) await printJson(context, { partitions, forfeited: true });
        else await context.world.out('forfeited\n');
        return exit.done;
      }),
  );

function partitionsOf(args: readonly string[]): readonly number[] {
  const numbers = args.map((arg) => {
    const number = /^\d{1,5}$/.test(arg) ? Number(arg) : SLOTS;
    if (number >= SLOTS) throw new UsageError(`a partition is a number from 0 to ${SLOTS - 1}, not "${arg}"`);
    return number;
  });
  return [...new Set(numbers)];
}

/** Says what would be lost, as far as the cluster knows, and which command to run. */
async function explain({ cluster, call, world }: Context, partitions: readonly number[]): Promise<void> {
  world.complain(
    'piazza-client: nothing was done yet: forfeit gives up all data of these partitions for good',
  );
  try {
    const status = await cluster.status(call);
    for (const number of partitions.slice(0, DESCRIBED_MAX)) world.complain(`  ${describe(status, number)}`);
    if (isKept(status)) world.complain('  what live slaves hold of them is kept');
    if (partitions.length > DESCRIBED_MAX) world.complain(`  and ${partitions.length - DESCRIBED_MAX} more`);
    for (const line of tornLines(status, partitions)) world.complain(`  ${line}`);
  } catch (error) {
    if (!(error instanceof PiazzaError)) throw error;
    world.complain(`  the cluster cannot say what they hold: ${error.code} ${error.message}`);
  }
  world.complain(`to do it, run: piazza-client forfeit ${partitions.join(' ')} --yes-lose-data`);
}

/**
 * Whether the cluster's replication protocol keeps the data that live slaves still hold. False for a protocol that this
 * version does not know.
 */
const isKept = ({ replication }: Status): boolean =>
  REPLICATIONS.some((name) => name === replication && traits[name].isKeptWhenForfeited);

function describe({ partitions, lost = [] }: Status, number: number): string {
  if (number >= partitions) return `partition ${number}: does not exist; the last one is ${partitions - 1}`;
  const found = lost.find((one) => one.partition === number);
  if (found === undefined) return `partition ${number}: not lost, so it cannot be forfeited`;
  const { first, last } = slotsOf(partition(number), partitions);
  const slaves = found.slaves.join(', ') || 'no known slave';
  return `partition ${number}: every key in slots ${first} to ${last}; ${slaves} could bring it back`;
}
