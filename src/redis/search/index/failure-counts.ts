/** The indexing failures of one index, by partition, since a slave of a ring reports only those that it is asked for. */
import type { Key, Partition } from '../../../common/ids.ts';
import type { IndexingFailure } from '../fields/indexed-values.ts';
import type { Failures, IndexStats } from '../schema/info.ts';

export type FailureStats = Pick<IndexStats, 'failures' | 'fieldFailures'>;

const added = (before: Failures | undefined, more: Failures): Failures => ({
  ...more,
  count: (before?.count ?? 0) + more.count,
});

export function sumOfFailures(parts: Iterable<FailureStats>): FailureStats {
  let failures: Failures | undefined;
  const fieldFailures = new Map<number, Failures>();
  for (const part of parts) {
    if (part.failures !== undefined) failures = added(failures, part.failures);
    for (const [place, more] of part.fieldFailures)
      fieldFailures.set(place, added(fieldFailures.get(place), more));
  }
  return { failures, fieldFailures };
}

export class FailureCounts {
  /** The partition with the latest failure comes last. */
  readonly #byPartition = new Map<number, FailureStats>();

  note(partition: number, lastKey: Key, { field, message: lastMessage }: IndexingFailure): void {
    const failures = { count: 1, lastMessage, lastKey };
    const one = { failures, fieldFailures: new Map(field && [[field.place, failures]]) };
    const before = this.#byPartition.get(partition);
    this.#byPartition.delete(partition);
    this.#byPartition.set(partition, before === undefined ? one : sumOfFailures([before, one]));
  }

  /** The failures in these partitions, or in all. */
  in(partitions?: readonly Partition[]): FailureStats {
    const parts = partitions?.flatMap((partition) => this.#byPartition.get(partition) ?? []);
    return sumOfFailures(parts ?? this.#byPartition.values());
  }

  forget(partition: Partition): void {
    this.#byPartition.delete(partition);
  }

  clear(): void {
    this.#byPartition.clear();
  }
}
