/**
 * The voters of the metadata log, and what a quorum of them is.
 *
 *     lists  [P P a b c]              five votes, of which P has two: any three are a majority
 *     lists  [P a d] [P a b]          while the voters change: a majority of each list is needed (J6)
 *
 * A voter is a data directory, identified by its store id. So a server that returns under the same name with an empty
 * directory is a different voter (J5).
 */
import type { StoreId } from '../ids.ts';

/** Identifies a change of the metadata log: the leader's term, and the change's number within that term. */
export interface Position {
  readonly term: number;
  readonly number: number;
}

export const BEGINNING: Position = { term: 0, number: 0 };

export const compare = (a: Position, b: Position): number => a.term - b.term || a.number - b.number;

/** The voters, with one element per vote: a voter with two votes is listed twice. */
export type List = readonly StoreId[];

/** The state that a voter reports, also called its mark. */
export interface VoterState {
  /** The voter accepts nothing from a leader with a lower term (J3). */
  readonly term: number;
  /** The position of the voter's last change. */
  readonly at: Position;
  /** The voter lists as of that change. Empty if this voter has never held the metadata log. */
  readonly lists: readonly List[];
  /** Whether the voter holds the metadata log. A voter that was removed keeps only the other fields (J7). */
  readonly isWhole: boolean;
}

export const votersOf = (lists: readonly List[]): ReadonlySet<StoreId> => new Set(lists.flat());

/** Whether the voters that satisfy `has` are a majority of each list. */
export const areMajority = (lists: readonly List[], has: (voter: StoreId) => boolean): boolean =>
  lists.length > 0 && lists.every((list) => list.filter(has).length * 2 > list.length);

/**
 * The newest of these voter states, or undefined unless the given voters are a majority of each voter list in that
 * newest state (J6). Any two majorities overlap, so at least one of these voters then has every committed change.
 */
export function newestOf(marks: ReadonlyMap<StoreId, VoterState>): VoterState | undefined {
  const newest = newestWhere(marks, ({ lists }) => lists.length > 0);
  return newest !== undefined && areMajority(newest.lists, (voter) => marks.has(voter)) ? newest : undefined;
}

export function newestWhere(
  marks: ReadonlyMap<StoreId, VoterState>,
  isMeant: (mark: VoterState) => boolean,
): VoterState | undefined {
  let newest: VoterState | undefined;
  for (const mark of marks.values())
    if (isMeant(mark) && (newest === undefined || compare(mark.at, newest.at) > 0)) newest = mark;
  return newest;
}

/**
 * Keeps only the states of known voters: those in this server's voter lists, or in the lists of other known voters. An
 * unknown voter could falsely claim a newer metadata log. A server without a metadata log has to trust all voters.
 */
export function knownOf(
  marks: ReadonlyMap<StoreId, VoterState>,
  own: VoterState,
): ReadonlyMap<StoreId, VoterState> {
  if (own.lists.length === 0) return marks;
  const known = new Set(own.lists.flat());
  // Iterating a Set also visits the elements that are added meanwhile.
  for (const voter of known) for (const other of votersOf(marks.get(voter)?.lists ?? [])) known.add(other);
  return new Map([...marks].filter(([voter, mark]) => known.has(voter) || mark === own));
}
