/**
 * Copies a stream of records (keys with their values) from a source into a sink, as for a backup. A large value is
 * split into several records; all but the last have the flag `goesOn`.
 */
import { RefusedError } from '../client/errors.ts';
import type { KeyRecord } from '../common/key-record.ts';
import { isKnown } from '../redis/datatypes/collection.ts';
import type { ProgressBar } from './progress.ts';
import type { CatalogItem } from '../redis/dumps/indexes/catalog-item.ts';

/** Keys, or the search indexes that come before them. */
export type PipelineChunk = readonly KeyRecord[] | { readonly catalog: readonly CatalogItem[] };

/**
 * Records, or a marker about the records since the previous marker. `whole`: they complete a partition. `torn`: their
 * snapshot was interrupted.
 */
export type RecordBatch = PipelineChunk | 'whole' | 'torn';

export interface RecordSink {
  readonly keys: number;
  /** All records of a call are in one database. The parts of a value are consecutive, even across calls. */
  add(records: readonly KeyRecord[]): Promise<void>;
  addCatalog(items: readonly CatalogItem[]): Promise<void>;
  /** Commits the records added so far. */
  keep(): Promise<void>;
  /** Discards the records that the source will send again after a torn snapshot. */
  takeBack(): Promise<void>;
}

/** Copies all records from the source to the sink. `total` is the estimated number of keys. */
export async function pour(
  source: AsyncIterable<RecordBatch>,
  sink: RecordSink,
  { progress, total }: { readonly progress: ProgressBar; readonly total: number | undefined },
): Promise<void> {
  try {
    for await (const found of source) {
      if (found === 'whole') await sink.keep();
      else if (found === 'torn') await sink.takeBack();
      else if ('catalog' in found) await sink.addCatalog(found.catalog);
      else if (found.some(isOfLater))
        throw new RefusedError('ERR', 'the cluster has values of a later version: use its piazza-client');
      else await sink.add(found);
      const { keys } = sink;
      progress.show({ keys, share: total === undefined || total === 0 ? undefined : keys / total });
    }
  } finally {
    progress.end();
  }
}

const isOfLater = ({ value, isCollection }: KeyRecord): boolean => isCollection === true && !isKnown(value);
