/** Parses the partition and slot numbers in commands between servers. */
import type { Partition, Slot } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { slotsOf } from '../../../common/slot.ts';
import { noView, textOf } from '../errors.ts';

const badPartition = new Failure('ERR no such partition');

const numberIn = (bytes: Buffer | undefined): number => {
  const text = textOf(bytes);
  return /^\d{1,5}$/.test(text) ? Number(text) : Infinity;
};

/** `partitions` is the number of partitions, or undefined if that is not known yet. */
export function partitionIn(bytes: Buffer | undefined, partitions: number | undefined): Partition | Failure {
  if (partitions === undefined) return noView;
  const index = numberIn(bytes);
  // The cast is safe: every index below `partitions` is a partition.
  return index < partitions ? (index as Partition) : badPartition;
}

/** Undefined if the partition has no such slot. */
export function slotIn(bytes: Buffer | undefined, partition: Partition, partitions = 1): Slot | undefined {
  const { first, last } = slotsOf(partition, partitions);
  const slot = numberIn(bytes);
  return slot >= first && slot <= last ? (slot as Slot) : undefined; // The range check makes the cast safe.
}
