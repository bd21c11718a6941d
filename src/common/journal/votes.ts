/**
 * The voters of the metadata log (journal), and what a quorum of them is.
 *
 *     lists  [P P a b c]              five votes, of which P has two: any three are a majority
 *     lists  [P a d] [P a b]          while the voters change: a majority of each list is needed (J6)
 *
 * A voter is a directory, known by the id of its store. So an empty directory under the same name is another one (J5).
 */
import type { StoreId } from '../ids.ts';

/** A change of the journal: under which leader it was made, and the how many-th of that leader's it is. */
export interface Position {
  readonly term: number;
  readonly number: number;
}

export const BEGINNING: Position = { term: 0, number: 0 };

export const compare = (a: Position, b: Position): number => a.term - b.term || a.number - b.number;

/** The voters by their votes: one that has two of them is named twice. */
export type List = readonly StoreId[];

/** What a voter says of itself. */
export interface VoterState {
  /** Nothing of a leader with a lower term is taken any more (J3). */
  readonly term: number;
  /** Its last change. */
  readonly at: Position;
  /** Who has votes, as of that change. None: it has never kept the journal. */
  readonly lists: readonly List[];
  /** Whether it has the journal. One that was released only remembers the rest (J7). */
  readonly isWhole: boolean;
}

export const votersOf = (lists: readonly List[]): ReadonlySet<StoreId> => new Set(lists.flat());

/** Whether the voters of whom this is true are a majority of each list. */
export const areMajority = (lists: readonly List[], has: (voter: StoreId) => boolean): boolean =>
  lists.length > 0 && lists.every((list) => list.filter(has).length * 2 > list.length);

/**
 * The newest of these marks, if with it a majority of all who have votes is here (J6). Then no change that was announced is
 * missing from all of them.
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
 * The marks of those whom we know: they are in our lists, or in those of others whom we know. Anybody can claim to have a
 * newer journal. Who knows no journal has to believe them all.
 */
export function knownOf(
  marks: ReadonlyMap<StoreId, VoterState>,
  own: VoterState,
): ReadonlyMap<StoreId, VoterState> {
  if (own.lists.length === 0) return marks;
  const known = new Set(own.lists.flat());
  // A set that grows is gone through to its end.
  for (const voter of known) for (const other of votersOf(marks.get(voter)?.lists ?? [])) known.add(other);
  return new Map([...marks].filter(([voter, mark]) => known.has(voter) || mark === own));
}
