/**
 * How a gateway checks that reads of several partitions are in order (protocol, Y9).
 *
 *     PIAZZA WRITTEN positions     ─►     an encoded `WRITTEN`, with an item for each partition that the slave owns
 */
import type { Key, Partition } from '../../common/ids.ts';
import { f64, listOf, maybe, partitionIndex, qualifiedKey, struct } from '../../common/wire/layout.ts';

export interface LogPlace {
  readonly partition: Partition;
  /** The last committed entry. */
  readonly seq: number;
}

export interface Written extends LogPlace {
  /** The keys that were written behind the asked position, or are sealed. Undefined if it may be any key. */
  readonly keys: readonly Key[] | undefined;
}

export const LOG_PLACES = listOf(struct<LogPlace>({ partition: partitionIndex, seq: f64 }));

export const WRITTEN = listOf(
  struct<Written>({ partition: partitionIndex, seq: f64, keys: maybe(listOf(qualifiedKey)) }),
);
