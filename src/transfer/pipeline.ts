/** One stream of records, from a source into a sink. A large value is several records, of which all but the last say that it goes on. */
import { RefusedError } from '../client/errors.ts';
import type { KeyRecord } from '../common/key-record.ts';
import { isKnown } from '../redis/types/collection.ts';
import type { Progress } from './progress.ts';
import type { CatalogItem } from '../redis/rdb/indexes/catalog-item.ts';

/** Keys, or the search indexes that come before them. */
export type Contents = readonly KeyRecord[] | { readonly catalog: readonly CatalogItem[] };

/** Records; or that those since the last such word are a `whole` partition, or that its snapshot is `torn`. */
export type RecordBatch = Contents | 'whole' | 'torn';

export interface RecordSink {
  readonly keys: number;
  /** All of them are in one database. The parts of a value follow each other, also from one call to the next. */
  add(records: readonly KeyRecord[]): Promise<void>;
  addCatalog(items: readonly CatalogItem[]): Promise<void>;
  /** What was added stays. */
  keep(): Promise<void>;
  /** Forgets what will come again. */
  takeBack(): Promise<void>;
}

/** `total`: about how many keys will come. */
export async function pour(
  source: AsyncIterable<RecordBatch>,
  sink: RecordSink,
  { progress, total }: { readonly progress: Progress; readonly total: number | undefined },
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
