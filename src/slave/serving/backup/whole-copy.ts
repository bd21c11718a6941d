/** Judges whether a slave's store can stand for the whole cluster in a dump. */
import { traits } from '../../../common/replication.ts';
import { hasMember } from '../../../common/view.ts';
import type { State } from '../../state.ts';

/** What a dump of a slave's store needs to know beside that store. */
export interface WholeCopy {
  readonly partitions: number;
  /** The texts of the function libraries. */
  readonly libraries: readonly string[];
}

/** Undefined unless the slave is, as far as it knows, among those that acknowledge each write of every partition. */
export function wholeCopyOf({ view, config }: Pick<State, 'view' | 'config'>): WholeCopy | undefined {
  if (view === undefined) return undefined;
  // Where a majority is enough, any follower may be behind.
  const sure = traits[view.settings.replication].isMajorityEnough ? 1 : Infinity;
  const isWhole = view.configurations.every((one) =>
    hasMember({ ...one, members: one.members.slice(0, sure) }, config.self),
  );
  return isWhole
    ? { partitions: view.configurations.length, libraries: config.scripts.libraries.texts }
    : undefined;
}
