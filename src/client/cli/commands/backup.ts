/**
 * backup FILE: writes all keys as a Redis dump, while clients write, and with them the functions and the users.
 *
 * Each partition is as it was at one instant during the command, with everything that was acknowledged before it began
 * (docs/guarantees.md). With --exact, all partitions are as they were at the same instant. The file appears under its name when it is
 * complete. While a partition is lost, a backup fails, unless it is made --without-lost. Damaged data makes it fail, too,
 * unless it is made with --salvage.
 */
import { randomBytes } from 'node:crypto';

import { counted } from '../../../common/text/amounts.ts';
import { isKnown } from '../../../redis/types/collection.ts';
import type { Family } from '../../../redis/rdb/opening.ts';
import { RefusedError, UsageError } from '../../errors.ts';
import type { KeyRecord } from '../../../common/key-record.ts';
import { BackupOutput, type Made } from '../backup/backup-output.ts';
import { librariesFor } from '../backup/dumped-libraries.ts';
import { usersField } from '../backup/dumped-users.ts';
import { ExactSnapshots } from '../backup/exact-snapshots.ts';
import { LostPartitions } from '../backup/lost-partitions.ts';
import { Progress } from '../format/progress.ts';
import { plainWord } from '../shield.ts';
import { TornSnapshot } from '../backup/snapshot-pages.ts';
import { reportDone, SnapshotWords } from '../backup/snapshot-words.ts';
import { type Finding, Snapshots } from '../backup/snapshots.ts';
import { exit } from '../world.ts';
import { type Command, type Context, ofAllDatabases, printJson } from './command.ts';
import { totalOf } from './export.ts';

/** The version of Redis whose commands Piazza has. */
const REDIS_VERSION = '7.0.0';

/** How often it begins anew if something changes hands that must be of one instant. */
const TRIES = 3;

const STDOUT = '-';

interface Wish {
  readonly isExact: boolean;
  readonly hasUsers: boolean;
  readonly family: Family | undefined;
  /** In bytes per second; 0: as fast as it goes. */
  readonly rate: number;
  /** With --salvage: the partitions that may lack keys. */
  readonly salvaged: Set<number> | undefined;
}

/** A snapshot that nobody reads for a minute ends. So not even the largest value may take as long. */
const RATE_MIN = 1 << 20;

export const backup: Command = (parser, run) =>
  parser.command(
    'backup <file>',
    'Write every key to a Redis dump, each partition as of one instant; - writes to standard output',
    (args) =>
      args
        .positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' })
        .option('exact', {
          type: 'boolean',
          describe: 'everything as of one instant; writes wait for it, 200 ms at most',
        })
        .option('without-lost', {
          type: 'boolean',
          describe: 'write the rest if partitions are lost, and end with status 1',
        })
        .option('salvage', {
          type: 'boolean',
          describe: 'write what is intact if the last replica is damaged, and end with status 1',
        })
        .option('without-users', { type: 'boolean', describe: 'leave out the users and their passwords' })
        .option('for', {
          type: 'string',
          requiresArg: true,
          describe: 'redis or valkey: who is to load it, if hash fields expire; Piazza loads both',
        })
        .option('rate', {
          type: 'string',
          requiresArg: true,
          describe: 'read at most so many bytes per second',
        }),
    ({
      file,
      exact: isExact = false,
      'without-lost': mayMiss = false,
      salvage = false,
      'without-users': noUsers,
      for: family,
      rate,
      ...global
    }) =>
      run(ofAllDatabases(global), (context) => {
        if (salvage && isExact) throw new UsageError('--salvage cannot be combined with --exact');
        return backUp(context, plainWord(file), new LostPartitions(context, mayMiss), {
          isExact,
          hasUsers: noUsers !== true,
          family: familyOf(family),
          rate: rateOf(rate),
          salvaged: salvage ? new Set() : undefined,
        });
      }),
  );

async function backUp(
  context: Context,
  path: string,
  lost: LostPartitions,
  wish: Wish,
): Promise<(typeof exit)['done' | 'refused']> {
  const { world, json } = context;
  const begunMs = world.monotonicMs();
  const made = await make(context, path, lost, wish);
  const tookMs = Math.round(world.monotonicMs() - begunMs);
  const damaged = wish.salvaged?.size ?? 0;
  const isComplete = lost.count === 0 && damaged === 0;
  if (isComplete) await reportDone(context);
  const lacks = {
    ...(lost.count > 0 && { missing: { partitions: lost.count, slaves: lost.slaves } }),
    ...(damaged > 0 && { salvaged: { partitions: damaged } }),
  };
  // With `-`, standard output carries only the data.
  if (json && path !== STDOUT) await printJson(context, { ...made, tookMs, ...lacks });
  else world.complain(`${made.keys} keys in ${made.bytes} bytes`);
  if (lost.count > 0) world.complain(lost.text);
  if (damaged > 0) world.complain(salvagedText(damaged));
  return isComplete ? exit.done : exit.refused;
}

/** A dump as a server saves it for itself. It has no users, and does not count as a backup: it lies beside the data. */
export function saveDump(context: Context, path: string, family: Family | undefined): Promise<Made> {
  const wish = { isExact: false, hasUsers: false, family, rate: 0, salvaged: undefined };
  return make(context, path, new LostPartitions(context, false), wish);
}

const salvagedText = (partitions: number): string =>
  `the backup may lack keys: it has only what is intact of ${counted(partitions, 'partition', 'partitions')} on a damaged disk`;

function familyOf(word: string | readonly string[] | undefined): Family | undefined {
  const text = word === undefined ? undefined : plainWord(String(word));
  if (text === undefined || text === 'redis' || text === 'valkey') return text;
  throw new UsageError('--for must be redis or valkey');
}

function rateOf(word: string | readonly string[] | undefined): number {
  if (word === undefined) return 0;
  const text = plainWord(String(word));
  const rate = /^\d{1,12}$/.test(text) ? Number(text) : 0;
  if (rate < RATE_MIN)
    throw new UsageError(`--rate must be a whole number from ${RATE_MIN} (bytes per second)`);
  return rate;
}

async function make(context: Context, path: string, lost: LostPartitions, wish: Wish): Promise<Made> {
  // Before the file is touched, so that a refusal leaves no file behind.
  const total = await totalOf(context);
  const { partitions } = await context.cluster.ring(context.call);
  const users = wish.hasUsers ? await usersField(context) : {};
  const libraries = await librariesFor('backup', context);
  for (let tries = 1; ; tries += 1) {
    lost.forget();
    wish.salvaged?.clear();
    const words = new SnapshotWords(context, wish.rate);
    const plan = { backup: randomBytes(8).toString('hex'), partitions, lost, words, salvaged: wish.salvaged };
    const snapshots = wish.isExact ? new ExactSnapshots(context, plan) : new Snapshots(context, plan);
    const about = { ...aboutOf(context.world.wallMs(), partitions), ...users };
    const sink = await context.world.openSink(path, true);
    try {
      const output = new BackupOutput(
        sink,
        (writer) => writer.begin(about, libraries),
        () => words.renew(),
        wish.family,
      );
      const made = await pour(context, output, snapshots.records(), total);
      await sink.finish();
      return made;
    } catch (error) {
      await sink.abandon();
      const mayBeginAnew = error instanceof TornSnapshot || (await lost.isBehind(error, partitions));
      if (!mayBeginAnew) throw error;
      // In a pipe, a second dump would follow a part of the first.
      if (sink.truncate === undefined || tries === TRIES)
        throw new RefusedError('TRYAGAIN', 'a partition changed its owner while it was read: begin again');
    }
  }
}

async function pour(
  { world }: Context,
  output: BackupOutput,
  findings: AsyncIterable<Finding>,
  total: number | undefined,
): Promise<Made> {
  const progress = new Progress('backup', world);
  try {
    for await (const found of findings) {
      if (found === 'whole') await output.keep();
      else if (found === 'torn') await output.takeBack();
      else if (found.some(isOfLater))
        throw new RefusedError('ERR', 'the cluster has values of a later version: use its piazza-client');
      else await output.add(found);
      const { keys } = output;
      progress.show({ keys, share: total === undefined || total === 0 ? undefined : keys / total });
    }
    return await output.end();
  } finally {
    progress.end();
  }
}

const isOfLater = ({ value, isCollection }: KeyRecord): boolean => isCollection === true && !isKnown(value);

/** What the dump says about itself. Redis skips the fields of Piazza. */
const aboutOf = (nowMs: number, partitions: number): Readonly<Record<string, string>> => ({
  'redis-ver': REDIS_VERSION,
  ctime: `${Math.floor(nowMs / 1_000)}`,
  'piazza-format': '1',
  'piazza-partitions': `${partitions}`,
  'piazza-time': `${nowMs}`,
});
