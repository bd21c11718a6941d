/** How many partitions a ring should have. The number is fixed when the ring is created. */

/**
 * The partitions of a new ring. Each partition has a log of its own, so with few of them more writes share an entry.
 * Sixteen load up to eleven slaves evenly enough.
 */
export const PARTITIONS_PRESET = 16;

/** The partitions to advise for each slave. With four or more, no slave owns over 1.25 times the mean. */
export const PARTITIONS_PER_SLAVE = 4;

/** How many times the mean a slave may own before the operator is told. */
const UNEVENNESS_MAX = 1.4;

/** What the fullest slave owns under the most even placement, as a multiple of the mean. */
export const unevennessOf = (partitions: number, slaves: number): number =>
  (Math.ceil(partitions / slaves) * slaves) / partitions;

/** A single partition is never too few: it deliberately keeps all keys at one slave. */
export const hasTooFewPartitions = (partitions: number, slaves: number): boolean =>
  partitions > 1 && (slaves > partitions || unevennessOf(partitions, slaves) > UNEVENNESS_MAX);
