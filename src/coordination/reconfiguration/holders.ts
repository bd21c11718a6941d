/**
 * The slaves that may hold data: the members of any partition, and slaves that a pending membership change (an
 * intention) may already have made members.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { Configuration, Member } from '../../common/view.ts';
import type { Intention } from './situation.ts';

/** The slaves that may be members while this change is pending. */
export const namedIn = (intention: Intention): readonly Member[] =>
  intention.kind === 'grow' ? intention.members : intention.ask;

export function holdersOf(
  configurations: readonly Configuration[],
  intentions: ReadonlyMap<Partition, Intention>,
): ReadonlySet<SlaveId> {
  const holders = new Set<SlaveId>();
  for (const { members } of configurations) for (const { slave } of members) holders.add(slave);
  for (const intention of intentions.values()) for (const { slave } of namedIn(intention)) holders.add(slave);
  return holders;
}
