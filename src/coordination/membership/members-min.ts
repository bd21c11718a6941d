/**
 * The fewest members with which a partition goes on: two, in a `piazza-server` of three machines or more (protocol F9).
 *
 *     in force ── force-quorum ──► due ── every partition has enough live members ──► in force
 *
 * The minimum is also only due, not in force, when a cluster grows from one machine or is upgraded. Writes then go on
 * as before.
 */
import type { ClusterSettings, Member } from '../../common/view.ts';
import { headChangeOf } from '../reconfiguration/results.ts';
import { settingsOf, type State } from '../state.ts';

interface Start {
  /** The minimum that this server's options ask for. */
  readonly wanted: number | undefined;
  /** Whether the cluster is new, or had that minimum in force, and no operator has forced its quorum now. */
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
  // A new leader takes every slave for alive at first, also those that are gone for good.
  const isHere = ({ slave, store }: Member): boolean => state.sessions.get(slave)?.store === store;
  if (wanted === undefined || isAnyShort(state, wanted, isHere)) return;
  state.view = { ...state.view, settings: withMembersMin(settingsOf(state), { wanted, isMet: true }) };
  state.changes.push(headChangeOf(state));
}

/** Whether any partition has fewer than `membersMin` members for which `counts` is true. */
export const isAnyShort = (
  { view }: State,
  membersMin: number,
  counts: (member: Member) => boolean,
): boolean => view.configurations.some(({ members }) => members.filter(counts).length < membersMin);
