/**
 * Which directories are the voters (seats) of the metadata log: at most five, on different machines and in different zones
 * if possible, and those of coordination servers before those of slaves.
 *
 *     one machine      a, b and c are all directories that there are, beside that of the coordination server, P
 *     three and more   each machine has one of them
 *
 * If P is the only server, it has so many votes that it is a majority with any one of the others, and that all others are one
 * without it:
 *
 *     P P a     P a b     P P a b c     P P P a b c d
 *
 * So the cluster goes on as long as P and one other are there, and P can be lost while all others are. With several servers
 * each has one vote, so that any minority may be lost, and keeps it while it is away (J15). One keeper at a time comes or goes (J6).
 */
import type { StoreId } from '../../common/ids.ts';
import type { List } from '../../common/journal/votes.ts';

/** A directory that can keep the journal. */
export interface Seat {
  readonly keeper: StoreId;
  readonly machine: string;
  readonly zone: string | undefined;
  /** Of a coordination server. */
  readonly isServer: boolean;
  /** It is to have no vote: its slave is leaving the cluster, or lives and dies with a coordination server. */
  readonly isLeaving: boolean;
  /** Of a coordination server that is not there. It yields only to one that is. */
  readonly isAway?: boolean;
}

/** With so many machines, no two keepers share one. */
const MACHINES_MIN = 3;

interface Wish {
  readonly own: StoreId;
  /** Who could keep it, ourselves among them. */
  readonly seats: readonly Seat[];
  /** Who keeps it now, and stays if it may. */
  readonly now: ReadonlySet<StoreId>;
  readonly most: number;
}

export function wantedKeepers({ own, seats: all, now, most }: Wish): readonly StoreId[] {
  const seats = all.filter(({ isLeaving }) => !isLeaving);
  const here = seats.filter(({ isAway }) => isAway !== true);
  // Where an absent server runs may be a guess. That must cost no server its vote.
  const [areSlavesApart, areServersApart] = [isSpread(seats), isSpread(here)];
  const needsMachine = ({ isServer, isAway }: Seat): boolean =>
    isServer ? areServersApart && isAway !== true : areSlavesApart;
  const chosen: Seat[] = seats.filter(({ keeper }) => keeper === own);
  const left = new Set(seats.filter(({ keeper }) => keeper !== own));
  while (chosen.length < most) {
    const machines = new Set(chosen.map(({ machine }) => machine));
    const zones = new Set(chosen.map(({ zone }) => zone));
    const worth = (seat: Seat): number =>
      rankOf(seat) +
      (seat.zone === undefined || !zones.has(seat.zone) ? 2 : 0) +
      (now.has(seat.keeper) ? 1 : 0);
    const able = [...left].filter((seat) => !needsMachine(seat) || !machines.has(seat.machine));
    const [best] = able.sort((a, b) => worth(b) - worth(a) || (a.keeper < b.keeper ? -1 : 1));
    if (best === undefined) break;
    chosen.push(best);
    left.delete(best);
  }
  return chosen.map(({ keeper }) => keeper);
}

const isSpread = (seats: readonly Seat[]): boolean =>
  new Set(seats.map(({ machine }) => machine)).size >= MACHINES_MIN;

/** Counts for more than a zone, and than having a vote already. */
const rankOf = ({ isServer, isAway }: Seat): number => (isServer ? (isAway === true ? 4 : 8) : 0);

interface Servers {
  /** The only coordination server, if there is one. */
  readonly only: StoreId | undefined;
  /** Those that keep their vote while they are away. */
  readonly away: readonly StoreId[];
}

/** The next list on the way to the wanted keepers; undefined: they are there. */
export function nextList(list: List, wanted: readonly StoreId[], { only, away }: Servers): List | undefined {
  const now = [...new Set(list)];
  const comes = wanted.find((keeper) => !now.includes(keeper));
  const goes = now.find((keeper) => !wanted.includes(keeper));
  const stay = now.filter((keeper) => keeper !== goes);
  const keepers = comes === undefined ? stay : [...stay, comes];
  // Never more votes for the newcomer: until it has the journal, they would be missing.
  const next =
    only !== undefined && stay.includes(only) ? withVotes(keepers, only) : withOddVotes(keepers, list, away);
  return haveSameVotes(list, next) ? undefined : next;
}

const votesOf = (list: List, keeper: StoreId): number => list.filter((one) => one === keeper).length;

const haveSameVotes = (a: List, b: List): boolean =>
  a.length === b.length && a.every((keeper) => votesOf(a, keeper) === votesOf(b, keeper));

function withVotes(keepers: readonly StoreId[], own: StoreId): List {
  const others = keepers.filter((keeper) => keeper !== own);
  const votes = others.length === 1 ? 2 : Math.max(1, others.length - 1);
  return [...Array.from({ length: votes }, () => own), ...others];
}

/** An even number of votes has no more use than one less, so one keeper has two: the one that had them, unless it is away. */
function withOddVotes(keepers: readonly StoreId[], before: List, away: readonly StoreId[]): List {
  if (keepers.length % 2 === 1) return keepers;
  const here = keepers.filter((keeper) => !away.includes(keeper));
  const second = here.find((keeper) => votesOf(before, keeper) > 1) ?? here[0];
  return second === undefined ? keepers : [second, ...keepers];
}
