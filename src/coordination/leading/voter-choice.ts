/**
 * Which directories are the voters of the metadata log: at most five, on different machines and in different zones
 * if possible, and those of coordination servers before those of slaves.
 *
 *     one machine      a, b and c are all directories that there are, beside that of the coordination server, P
 *     three and more   each machine has one of them
 *
 * If P is the only server, it has enough votes that it is a majority with any one of the others, and that all others are one
 * without it:
 *
 *     P P a     P a b     P P a b c     P P P a b c d
 *
 * So the cluster goes on as long as P and one other are there, and P can be lost while all others are. With several servers
 * each has one vote, so that any minority may be lost, and keeps it while it is away (J15). One voter at a time comes or goes (J6).
 *
 * Invariant (Z2, Z3): with several servers, and candidates in three zones or more, no zone has a majority of the wanted votes.
 */
import type { StoreId } from '../../common/ids.ts';
import type { List } from '../../common/journal/votes.ts';

/** A directory that can keep the journal. */
export interface Candidate {
  readonly voter: StoreId;
  readonly machine: string;
  readonly zone: string | undefined;
  /** Whether the directory belongs to a coordination server. */
  readonly isServer: boolean;
  /**
   * Whether the directory is to have no vote: its slave is leaving the cluster, or shares a coordination server's
   * process.
   */
  readonly isLeaving: boolean;
  /** Whether this is an absent coordination server. It loses its vote only to a server that is present. */
  readonly isAway?: boolean;
}

export type Voter = Pick<Candidate, 'voter' | 'zone'>;

/** With fewer zones, one of them has a majority however the votes are given. */
const ZONES_MIN = 3;

/** A third voter in one zone would give that zone a majority of five votes. */
const ZONE_VOTERS_MAX = 2;

/** With at least this many machines, no two voters share one. */
const MACHINES_MIN = 3;

interface VoterChoice {
  readonly own: StoreId;
  /** The directories that could be voters, our own among them. */
  readonly candidates: readonly Candidate[];
  /** The current voters, which stay if they may. */
  readonly now: ReadonlySet<StoreId>;
  readonly most: number;
  /** Voters that are no candidates but stay for now, since they may be back in a moment. */
  readonly awaited?: readonly Voter[];
}

export function wantedVoters({
  own,
  candidates: all,
  now,
  most,
  awaited = [],
}: VoterChoice): readonly StoreId[] {
  const candidates = all.filter(({ isLeaving }) => !isLeaving);
  const here = candidates.filter(({ isAway }) => isAway !== true);
  // Where an absent server runs may be a guess. That must cost no server its vote.
  const areSlavesApart = isSpread(candidates);
  const areServersApart = isSpread(here);
  const needsMachine = ({ isServer, isAway }: Candidate): boolean =>
    isServer ? areServersApart && isAway !== true : areSlavesApart;
  // An absent server counts towards the three zones only if its zone is known.
  const known = [...here, ...[...candidates, ...awaited].filter(({ zone }) => zone !== undefined)];
  const hasZones = most >= ZONES_MIN && zoneCountOf(known) >= ZONES_MIN;
  const chosen: Candidate[] = candidates.filter(({ voter }) => voter === own);
  while (chosen.length + awaited.length < most) {
    const machines = new Set(chosen.map(({ machine }) => machine));
    const voters = [...chosen, ...awaited];
    const able = candidates.filter(
      (candidate) =>
        !chosen.includes(candidate) &&
        !(needsMachine(candidate) && machines.has(candidate.machine)) &&
        !(hasZones && inZoneOf(candidate, voters) >= ZONE_VOTERS_MAX),
    );
    const needsZone = hasZones && most - voters.length <= ZONES_MIN - zoneCountOf(voters);
    const best = bestOf(able, { voters, now, needsZone });
    if (best === undefined) break;
    chosen.push(best);
  }
  return [...chosen, ...awaited].map(({ voter }) => voter);
}

interface Choice {
  /** The voters chosen so far. */
  readonly voters: readonly Voter[];
  readonly now: ReadonlySet<StoreId>;
  /** The votes that are left are just enough to reach a third zone. */
  readonly needsZone: boolean;
}

function bestOf(able: readonly Candidate[], { voters, now, needsZone }: Choice): Candidate | undefined {
  const byZone = (a: Candidate, b: Candidate): number => inZoneOf(a, voters) - inZoneOf(b, voters);
  const [best] = able.toSorted(
    (a, b) =>
      (needsZone ? byZone(a, b) : 0) ||
      rankOf(b) - rankOf(a) ||
      byZone(a, b) ||
      Number(now.has(b.voter)) - Number(now.has(a.voter)) ||
      (a.voter < b.voter ? -1 : 1),
  );
  return best;
}

/** No zone's name begins with a blank, so a directory without one is alone in its zone. */
const zoneOf = ({ voter, zone }: Voter): string => zone ?? ` ${voter}`;

const zoneCountOf = (voters: readonly Voter[]): number => new Set(voters.map(zoneOf)).size;

const inZoneOf = (one: Voter, voters: readonly Voter[]): number =>
  voters.filter((other) => zoneOf(other) === zoneOf(one)).length;

const isSpread = (candidates: readonly Candidate[]): boolean =>
  new Set(candidates.map(({ machine }) => machine)).size >= MACHINES_MIN;

const rankOf = ({ isServer, isAway }: Candidate): number => (isServer ? (isAway === true ? 1 : 2) : 0);

interface Servers {
  /** The only coordination server, if there is one. */
  readonly only: StoreId | undefined;
  /** The absent servers that keep their vote. */
  readonly away: readonly StoreId[];
  /** The zones of the voters that have one. */
  readonly zones?: ReadonlyMap<StoreId, string>;
}

/** The next list on the way to the wanted voters; undefined if no change is needed. */
export function nextList(list: List, wanted: readonly StoreId[], servers: Servers): List | undefined {
  const { only } = servers;
  const now = [...new Set(list)];
  const comes = wanted.find((voter) => !now.includes(voter));
  const goes = now.find((voter) => !wanted.includes(voter));
  const stay = now.filter((voter) => voter !== goes);
  const directories = comes === undefined ? stay : [...stay, comes];
  // Never more votes for the newcomer: until it has the journal, they would be missing.
  const next =
    only !== undefined && stay.includes(only)
      ? withVotes(directories, only)
      : withOddVotes(directories, list, servers);
  return haveSameVotes(list, next) ? undefined : next;
}

const keptCandidatesOf = (list: List, voter: StoreId): number => list.filter((one) => one === voter).length;

const haveSameVotes = (a: List, b: List): boolean =>
  a.length === b.length && a.every((voter) => keptCandidatesOf(a, voter) === keptCandidatesOf(b, voter));

function withVotes(directories: readonly StoreId[], own: StoreId): List {
  const others = directories.filter((voter) => voter !== own);
  const votes = others.length === 1 ? 2 : Math.max(1, others.length - 1);
  return [...Array.from({ length: votes }, () => own), ...others];
}

/**
 * An even number of votes tolerates no more failures than one less, so one voter gets two. It must be present, and in a
 * zone with the fewest voters (Z3). Among equals, the one that had two keeps them.
 */
function withOddVotes(directories: readonly StoreId[], before: List, { away, zones }: Servers): List {
  if (directories.length % 2 === 1) return directories;
  const voters = directories.map((voter) => ({ voter, zone: zones?.get(voter) }));
  const isNew = ({ voter }: Voter): number => Number(!before.includes(voter));
  const [second] = voters
    .filter(({ voter }) => !away.includes(voter))
    .sort(
      (a, b) =>
        isNew(a) - isNew(b) ||
        inZoneOf(a, voters) - inZoneOf(b, voters) ||
        keptCandidatesOf(before, b.voter) - keptCandidatesOf(before, a.voter),
    );
  return second === undefined ? directories : [second.voter, ...directories];
}
