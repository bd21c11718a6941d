/** Partitions and slots, as servers name them in what they say to each other. */
import type { Partition, Slot } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { slotsOf } from '../../../common/slot.ts';
import { noView, textOf } from '../errors.ts';

const badPartition = new Failure('ERR no such partition');

const numberIn = (bytes: Buffer | undefined): number => {
  const text = textOf(bytes);
  return /^\d{1,5}$/.test(text) ? Number(text) : Infinity;
};

/** `partitions`: how many there are. Undefined: that is not known yet. */
export function partitionIn(bytes: Buffer | undefined, partitions: number | undefined): Partition | Failure {
  if (partitions === undefined) return noView;
  const index = numberIn(bytes);
  // Every number below the number of partitions is a partition.
  return index < partitions ? (index as Partition) : badPartition;
}

/** Undefined if the partition has no such slot. */
export function slotIn(bytes: Buffer | undefined, partition: Partition, partitions = 1): Slot | undefined {
  const { first, last } = slotsOf(partition, partitions);
  const slot = numberIn(bytes);
  return slot >= first && slot <= last ? (slot as Slot) : undefined; // It is between two slots.
}
