/**
 * Writes an online backup as a Redis dump: all keys, search indexes, functions and users.
 *
 * A backup is of one instant, and includes every write acknowledged before it began (docs/guarantees.md). Only with
 * lost or damaged partitions is each of the others of its own instant. The file gets its final name only when it is
 * complete. A backup fails on a lost partition unless --without-lost is given, and on damaged data unless --salvage is
 * given.
 */
import { randomBytes } from 'node:crypto';

import { counted } from '../common/text/amounts.ts';
import type { RedisVersion } from '../common/redis-version.ts';
import { VERSION_FIELD } from '../redis/dumps/version-field.ts';
import type { Family } from '../redis/rdb/header.ts';
import { totalOf } from './cluster/databases.ts';
import { librariesFor, NO_LIBRARIES } from './cluster/dumped-libraries.ts';
import { usersField } from './cluster/dumped-users.ts';
import { redisVersionOf } from './cluster/redis-version.ts';
import type { Context } from './context.ts';
import { BackupOutput, type Made } from './files/backup-output.ts';
import { leftOut, type WithOmissions } from './omission.ts';
import { pour, type RecordBatch } from './pipeline.ts';
import { ProgressBar } from './progress.ts';
import { JointSnapshots } from './snapshot/joint-snapshots.ts';
import { LostPartitions } from './snapshot/lost-partitions.ts';
import { changedOwner, checkRestart, TornSnapshot } from './snapshot/snapshot-pages.ts';
import { reportDone, SnapshotCommands } from './snapshot/snapshot-commands.ts';
import { type SnapshotPlan, ClusterSnapshots, TRIES } from './snapshot/snapshots.ts';
import { NOT_ONE_INSTANT } from './snapshot/cut.ts';

/** The version of Redis whose commands Piazza has. */
const REDIS_VERSION = '7.0.0';

export interface BackupOptions {
  /**
   * `mayMiss` allows skipping lost partitions. `maySalvage` allows saving only the intact keys of damaged partitions.
   */
  readonly mayMiss: boolean;
  readonly maySalvage: boolean;
  readonly hasUsers: boolean;
  readonly hasFunctions: boolean;
  readonly family: Family | undefined;
  /** The rate limit in bytes per second, or 0 for none. */
  readonly rate: number;
}

export const WITHOUT_USERS: BackupOptions = {
  mayMiss: false,
  maySalvage: false,
  hasUsers: false,
  hasFunctions: true,
  family: undefined,
  rate: 0,
};

export interface Backup extends Made, WithOmissions {
  readonly lost: LostPartitions;
  /** How many partitions may lack keys. */
  readonly salvaged: number;
}

/** Writes a backup. If it is complete, the cluster records its time. */
export async function backUp(context: Context, path: string, options: BackupOptions): Promise<Backup> {
  const backup = await saveDump(context, path, options);
  if (backup.omissions.length === 0) await reportDone(context);
  return backup;
}

/** Like `backUp`, but the cluster does not record a backup. A server saves such a dump beside its data. */
export async function saveDump(context: Context, path: string, options: BackupOptions): Promise<Backup> {
  const lost = new LostPartitions(context, options.mayMiss);
  const damaged = options.maySalvage ? new Set<number>() : undefined;
  const made = await make(context, path, lost, { ...options, salvaged: damaged });
  const salvaged = damaged?.size ?? 0;
  const lacks = [...(lost.count > 0 ? [lost.text] : []), ...(salvaged > 0 ? [salvagedText(salvaged)] : [])];
  return { ...made, lost, salvaged, omissions: [...lacks.map(leftOut), ...made.omissions] };
}

const salvagedText = (partitions: number): string =>
  `the backup may lack keys: it has only what is intact of ${counted(partitions, 'partition', 'partitions')} on a damaged disk`;

async function make(
  context: Context,
  path: string,
  lost: LostPartitions,
  options: BackupOptions & Pick<SnapshotPlan, 'salvaged'>,
): Promise<Made & WithOmissions> {
  // Query the cluster before opening the file, so that a refusal leaves no file behind.
  const total = await totalOf(context);
  const { partitions } = await context.cluster.ring(context.call);
  const { fields, libraries, omissions } = await settingsOf(context, options);
  const version = await redisVersionOf(context);
  for (let tries = 1; ; tries += 1) {
    lost.forget();
    options.salvaged?.clear();
    const commands = new SnapshotCommands(context, options.rate);
    const plan = {
      backup: randomBytes(8).toString('hex'),
      partitions,
      lost,
      commands,
      salvaged: options.salvaged,
    };
    const about = { ...aboutOf(context.world.wallMs(), partitions, version), ...fields };
    const sink = await context.world.openSink(path, true);
    try {
      const output = new BackupOutput(
        sink,
        (writer) => writer.begin(about, libraries),
        { onWritten: () => commands.renew(), complain: (line) => context.world.complain(line) },
        options.family,
      );
      const progress = new ProgressBar('backup', context.world);
      await pour(recordsOf(context, plan), output, { progress, total }).finally(() => output.close());
      const made = await output.end();
      await sink.finish();
      const isCut = partitions === 1 || (lost.count === 0 && !options.maySalvage);
      return {
        ...made,
        omissions: isCut ? omissions : [leftOut(`the backup ${NOT_ONE_INSTANT}`), ...omissions],
      };
    } catch (error) {
      await sink.abandon();
      if (!(await lost.isBehind(error, partitions))) throw error;
      checkRestart(sink, tries);
    }
  }
}

/** If a snapshot of a cut is lost, all records are taken back, which even a pipe allows while they are held. */
async function* recordsOf(context: Context, plan: SnapshotPlan): AsyncGenerator<RecordBatch, void> {
  if (plan.partitions === 1 || plan.salvaged !== undefined)
    return yield* new ClusterSnapshots(context, plan).records();
  for (let tries = 1; tries <= TRIES; tries += 1)
    try {
      return yield* new JointSnapshots(context, plan).records();
    } catch (error) {
      if (!(error instanceof TornSnapshot)) throw error;
      yield 'torn';
    }
  throw changedOwner();
}

/** The users and the functions, as far as they are wanted and may be read. */
async function settingsOf(context: Context, { hasUsers, hasFunctions }: BackupOptions) {
  const users = hasUsers ? await usersField(context) : { fields: {}, omissions: [] };
  const { texts, omissions } = hasFunctions ? await librariesFor('backup', context) : NO_LIBRARIES;
  return { fields: users.fields, libraries: texts, omissions: [...users.omissions, ...omissions] };
}

/** The dump's auxiliary fields. Redis ignores the `piazza-` fields. */
export const aboutOf = (
  nowMs: number,
  partitions: number,
  version: RedisVersion | undefined,
): Readonly<Record<string, string>> => ({
  'redis-ver': REDIS_VERSION,
  ctime: `${Math.floor(nowMs / 1_000)}`,
  'piazza-format': '1',
  'piazza-partitions': `${partitions}`,
  'piazza-time': `${nowMs}`,
  ...(version !== undefined && { [VERSION_FIELD]: version }),
});
