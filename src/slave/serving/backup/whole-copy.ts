/** Judges whether a slave's store can stand for the whole cluster in a dump, and how much a dump would save. */
import { traits } from '../../../common/replication.ts';
import type { Instant } from '../../../common/time.ts';
import { hasMember } from '../../../common/view.ts';
import type { KnownData } from '../../../redis/frontend/saving/change-count.ts';
import { isConfirmed, isMember, isOpen } from '../../replication/replica.ts';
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

/**
 * Whether no partition had gone on without the slave by `at`. The view cannot tell, since a slave that is cut off keeps
 * an old one. The proof is that of a read (P4): leases that lasted until then, or answers to later questions.
 */
export function wasCurrent({ view, replicas }: Pick<State, 'view' | 'replicas'>, at: Instant): boolean {
  if (view === undefined) return false;
  const hasAllWrites = traits[view.settings.replication].isMajorityEnough ? isOpen : isMember;
  return Array.from(view.configurations.keys(), (index) => replicas[index]).every(
    (one) => one !== undefined && hasAllWrites(one) && (at < one.authorityUntil || isConfirmed(one, at)),
  );
}

/** What a slave knows of the cluster's changes, for the `save` rules of its server. */
export const knownDataOf = ({ host, view, config }: State): KnownData => ({
  view,
  libraries: config.scripts.libraries,
  applied: host.appliedRecords + host.mergedWrites,
  hasAll: view?.configurations.every((one) => hasMember(one, config.self)) !== false,
});
