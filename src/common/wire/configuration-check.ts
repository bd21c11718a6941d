/**
 * Validates a partition's configuration (its epoch and replicas) as a whole, after each field has been validated.
 *
 * The codecs call this, so that the invariants of `view.ts` hold for every configuration that was received.
 */

/** The largest number of slaves for which the messages are designed. */
export const MEMBERS_MAX = 1_000;

interface Checked {
  readonly epoch: number;
  readonly members: readonly { readonly slave: string }[];
}

/** Whether the members are distinct slaves, and epoch 0 has none. */
export function isSound({ epoch, members }: Checked): boolean {
  if (epoch === 0) return members.length === 0;
  return new Set(members.map(({ slave }) => slave)).size === members.length;
}
