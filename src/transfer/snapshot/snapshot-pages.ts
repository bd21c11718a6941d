/**
 * Reads a partition from one snapshot, in all databases.
 *
 *     database 0, page by page ─► its last page names the others ─► each of them, page by page
 *
 * All databases must be read from the same snapshot. Otherwise a key that is moved between two of them could be missed.
 */
import type { Args } from '../../client/args.ts';
import { partition } from '../../common/ids.ts';
import { slotsOf } from '../../common/slot.ts';
import type { SnapshotCommands } from './snapshot-commands.ts';
import type { PipelineChunk } from '../pipeline.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Sink } from '../context.ts';

/** Thrown when a snapshot is lost before it has been read completely. */
export class TornSnapshot extends Error {
  override readonly name = 'TornSnapshot';
}

/** The maximum number of attempts of a backup or export that must start over whenever it loses a snapshot. */
const TRIES = 3;

/** @throws RefusedError unless the file may be begun again. */
export function checkRestart(sink: Sink, tries: number): void {
  // A pipe cannot be truncated, so a retry would append a second dump to the partial first one.
  if (sink.truncate !== undefined && tries < TRIES) return;
  throw changedOwner();
}

export const changedOwner = (): RefusedError =>
  new RefusedError('TRYAGAIN', 'a partition changed its owner while it was read: try again');

interface Source {
  readonly commands: Pick<SnapshotCommands, 'read'>;
  /** The partition's index, and the number of partitions. */
  readonly index: number;
  readonly partitions: number;
  /** The snapshot's name. */
  readonly name: Buffer;
}

export async function* pagesOf(
  source: Source,
  databases: readonly number[] = [0],
): AsyncGenerator<PipelineChunk, void> {
  const { commands, index, partitions, name } = source;
  const { first } = slotsOf(partition(index), partitions);
  for (const database of databases) {
    for (let from: Args | undefined = [`${first}`]; from !== undefined;) {
      const page = await commands.read(index, name, from, database);
      if (page === undefined) throw new TornSnapshot();
      if (page.catalog.length > 0) yield { catalog: page.catalog };
      yield database === 0 ? page.records : page.records.map((record) => ({ database, ...record }));
      from = page.rest;
      if (page.others.length > 0) yield* pagesOf(source, page.others);
    }
  }
}
