/**
 * The minimum number of members that a partition needs for writes: two, in a `piazza-server` cluster of three machines
 * or more (protocol F9).
 *
 *     in force ── force-quorum ──► due ── every partition has enough live members ──► in force
 *
 * "Due" means that the minimum is wanted but not enforced yet, so writes continue with fewer members. The minimum also
 * starts as due when a cluster grows from one machine or is upgraded.
 */
import { copyCountOf } from '../../common/failure-domains.ts';
import type { ClusterSettings, Member, View } from '../../common/view.ts';
import { headChangeOf } from '../reconfiguration/results.ts';
import { settingsOf, type State } from '../state.ts';

interface Start {
  /** The minimum that this server's options ask for. */
  readonly wanted: number | undefined;
  /**
   * Whether the minimum applies at once: the cluster is new, or already enforced it and no quorum has just been forced.
   */
  readonly isMet: boolean;
}

/** The settings with which a server begins to lead. */
export function withMembersMin(settings: ClusterSettings, { wanted, isMet }: Start): ClusterSettings {
  const { membersMin: _, membersMinDue: __, ...others } = settings;
  if (wanted === undefined) return others;
  return isMet ? { ...others, membersMin: wanted } : { ...others, membersMinDue: wanted };
}

export function enforceMembersMin(state: State): void {
  const { membersMinDue: wanted } = settingsOf(state);
  if (wanted === undefined || isAnyShort(state.view, wanted, (member) => isRegistered(state, member))) return;
  state.view = { ...state.view, settings: withMembersMin(settingsOf(state), { wanted, isMet: true }) };
  state.changes.push(headChangeOf(state));
}

/** Only registered slaves count: a new leader at first assumes that every slave is alive, even those that are gone. */
export const isRegistered = ({ sessions }: State, { slave, store }: Member): boolean =>
  sessions.get(slave)?.store === store;

/** Whether any partition has fewer than `membersMin` members for which `counts` is true. */
export const isAnyShort = (view: View, membersMin: number, counts: (member: Member) => boolean): boolean =>
  view.configurations.some(
    ({ members }) =>
      copyCountOf(
        view,
        members.filter(counts).map(({ slave }) => slave),
      ) < membersMin,
  );
