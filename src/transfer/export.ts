/**
 * Writes every library of functions, every search index and every key as NDJSON.
 *
 * The file appears under its name when it is complete. While a partition is lost, an export fails. An export is of one
 * instant, like a backup. If it loses a snapshot, it starts over.
 */
import { randomBytes } from 'node:crypto';

import { RefusedError } from '../client/errors.ts';
import { recordOfFound } from '../client/scan-page.ts';
import { databasesWithKeys, isDisabled, totalOf } from './cluster/databases.ts';
import { librariesFor, NO_LIBRARIES } from './cluster/dumped-libraries.ts';
import { redisVersionOf } from './cluster/redis-version.ts';
import type { Context } from './context.ts';
import { ExportOutput } from './files/export-output.ts';
import { leftOut, type Omission, unverified, type WithOmissions } from './omission.ts';
import { type RecordBatch, pour } from './pipeline.ts';
import { ProgressBar } from './progress.ts';
import { LostPartitions } from './snapshot/lost-partitions.ts';
import { SnapshotCommands } from './snapshot/snapshot-commands.ts';
import { ClusterSnapshots } from './snapshot/snapshots.ts';
import { catalogOf } from './indexes/loading.ts';
import { JointSnapshots } from './snapshot/joint-snapshots.ts';
import { checkRestart, TornSnapshot } from './snapshot/snapshot-pages.ts';

/** Keys per request. The server returns fewer if the values are large. */
const PAGE_KEYS = 512;

const FIRST = '0';

const WITHOUT_INDEXES =
  'the export is without search indexes: this user may not see them; --without-indexes accepts that';

export interface ExportOptions {
  readonly hasFunctions: boolean;
  readonly hasIndexes: boolean;
  /** Whether it is no omission if snapshots are refused, and the keys are scanned instead. */
  readonly mayScan: boolean;
}

export interface Export extends WithOmissions {
  readonly keys: number;
}

/** One try of an export. Its readers add to `omissions`. */
interface Reading extends ExportOptions {
  readonly commands: SnapshotCommands;
  readonly omissions: Omission[];
}

export async function exportKeys(context: Context, path: string, options: ExportOptions): Promise<Export> {
  // Query the cluster before opening the file, so that a refusal leaves no file behind.
  const total = await totalOf(context);
  const libraries = options.hasFunctions ? await librariesFor('export', context) : NO_LIBRARIES;
  const version = await redisVersionOf(context);
  for (let tries = 1; ; tries += 1) {
    const commands = new SnapshotCommands(context, 0);
    const sink = await context.world.openSink(path, true);
    try {
      const output = new ExportOutput(sink, () => commands.renew());
      const omissions = [...libraries.omissions];
      await output.begin(libraries.texts, version);
      await pour(recordsOf(context, { ...options, commands, omissions }), output, {
        progress: new ProgressBar('export', context.world),
        total,
      });
      await output.end();
      await sink.finish();
      return { keys: output.keys, omissions };
    } catch (error) {
      await sink.abandon();
      if (!(error instanceof TornSnapshot)) throw error;
      checkRestart(sink, tries);
    }
  }
}

/**
 * Prefers snapshots, since only they return large values in parts. Falls back to a scan if they are refused, as on a
 * full disk.
 */
async function* recordsOf(context: Context, reading: Reading): AsyncGenerator<RecordBatch> {
  const { commands, hasIndexes } = reading;
  let hasBegun = false;
  let isJoint = false;
  try {
    const { partitions } = await context.cluster.ring(context.call);
    const lost = new LostPartitions(context);
    const plan = { backup: randomBytes(8).toString('hex'), partitions, lost, commands };
    isJoint = partitions > 1;
    const snapshots = isJoint ? new JointSnapshots(context, plan) : new ClusterSnapshots(context, plan);
    for await (const found of snapshots.records()) {
      // The lines of a torn partition are already written, so the whole file must be begun again.
      if (found === 'torn') throw new TornSnapshot();
      hasBegun = true;
      if (hasIndexes || !isCatalog(found)) yield found;
    }
  } catch (error) {
    if (!allowsScan(error, isJoint)) throw error;
    // A command needed to read one of the databases is disabled (`rename-command`), so do not fall back to a scan.
    if (hasBegun && isDisabled(error.message)) throw error;
    if (hasBegun) context.world.complain(`${error.message}; the export goes on by scan, and repeats keys`);
    yield* insteadOfSnapshots(context, reading, error);
  }
}

const isCatalog = (found: RecordBatch): boolean => typeof found === 'object' && 'catalog' in found;

/** A scan can tear a transaction, so it does not replace joint snapshots that may succeed later. */
const allowsScan = (error: unknown, isJoint: boolean): error is RefusedError =>
  error instanceof RefusedError && error.code !== 'CLUSTERDOWN' && !(isJoint && error.code === 'TRYAGAIN');

async function* insteadOfSnapshots(
  context: Context,
  { hasIndexes, mayScan, omissions }: Reading,
  { message }: RefusedError,
): AsyncGenerator<RecordBatch> {
  const torn = `the export got no snapshots, so it may have only a part of a transaction: ${message}`;
  if (!mayScan) omissions.push(unverified(`${torn}; --without-snapshots accepts that`));
  yield 'torn';
  const catalog = hasIndexes ? await catalogOf(context) : [];
  if (catalog === undefined) omissions.push(leftOut(WITHOUT_INDEXES));
  else yield { catalog };
  yield* scanned(context);
}

async function* scanned(context: Context): AsyncGenerator<RecordBatch> {
  const { cluster, call } = context;
  for (const database of await databasesWithKeys(context)) {
    let cursor = FIRST;
    do {
      const page = await cluster.scan(cursor, PAGE_KEYS, { ...call, database });
      yield page.records.map(({ key, expiresAtMs, value, collection }) =>
        collection === undefined
          ? { key, expiresAtMs, database, value }
          : { key, expiresAtMs, database, value: recordOfFound(collection), isCollection: true },
      );
      ({ cursor } = page);
    } while (cursor !== FIRST);
  }
}
