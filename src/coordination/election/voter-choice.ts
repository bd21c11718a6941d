/**
 * Chooses the voters of the metadata log: at most five, on different machines and in different zones if possible.
 * Coordination servers are preferred to slaves. Below, P is a coordination server, and a to d are slaves.
 *
 *     one or two machines   several voters may share a machine
 *     three or more         each machine has at most one voter
 *
 * If P is the only server, it gets extra votes, so that P plus any other voter is a majority, and so are all the other
 * voters without P (if there are at least two). Each letter is one vote:
 *
 *     P P a     P a b     P P a b c     P P P a b c d
 *
 * So the quorum survives while P and one other voter are up, or while all voters but P are. With several servers, each
 * has one vote, so that any minority may fail, and an absent server keeps its vote (J15). Voters change one at a time
 * (J6).
 *
 * Invariant (Z2, Z3): with several servers, and candidates in three zones or more, no zone has a majority of the wanted votes.
 */
import type { StoreId } from '../../common/ids.ts';
import type { List } from '../../common/metadata-log/votes.ts';

/** A coordination server or slave that could be a voter. */
export interface Candidate {
  readonly voter: StoreId;
  readonly machine: string;
  readonly zone: string | undefined;
  /** Whether the candidate is a coordination server. */
  readonly isServer: boolean;
  /**
   * Whether the candidate must not vote: a slave that is leaving the cluster, or shares a coordination server's
   * process.
   */
  readonly isLeaving: boolean;
  /** Whether this is an absent coordination server. It loses its vote only to a server that is present. */
  readonly isAway?: boolean;
}

export type Voter = Pick<Candidate, 'voter' | 'zone'>;

/** The minimum number of zones for spreading votes. With fewer, some zone always has a majority. */
const ZONES_MIN = 3;

/** A third voter in one zone would give that zone a majority of five votes. */
const ZONE_VOTERS_MAX = 2;

/** With at least this many machines, each machine has at most one voter. */
const MACHINES_MIN = 3;

interface VoterChoice {
  readonly own: StoreId;
  /** The servers and slaves that could be voters, including this server. */
  readonly candidates: readonly Candidate[];
  /** The current voters, which are preferred among equal candidates. */
  readonly now: ReadonlySet<StoreId>;
  readonly votersMax: number;
  /** Unreachable voters that keep their vote for a grace period, since they may be back in a moment. */
  readonly awaited?: readonly Voter[];
}

export function wantedVoters({
  own,
  candidates: all,
  now,
  votersMax,
  awaited = [],
}: VoterChoice): readonly StoreId[] {
  const candidates = all.filter(({ isLeaving }) => !isLeaving);
  const here = candidates.filter(({ isAway }) => isAway !== true);
  // The host of an absent server may be a guess, so absent servers are ignored when spreading servers over hosts.
  const areSlavesApart = isSpread(candidates);
  const areServersApart = isSpread(here);
  const needsMachine = ({ isServer, isAway }: Candidate): boolean =>
    isServer ? areServersApart && isAway !== true : areSlavesApart;
  // An absent server counts towards the three zones only if its zone is known.
  const known = [...here, ...[...candidates, ...awaited].filter(({ zone }) => zone !== undefined)];
  const hasZones = votersMax >= ZONES_MIN && zoneCountOf(known) >= ZONES_MIN;
  const chosen: Candidate[] = candidates.filter(({ voter }) => voter === own);
  while (chosen.length + awaited.length < votersMax) {
    const machines = new Set(chosen.map(({ machine }) => machine));
    const voters = [...chosen, ...awaited];
    const able = candidates.filter(
      (candidate) =>
        !chosen.includes(candidate) &&
        !(needsMachine(candidate) && machines.has(candidate.machine)) &&
        !(hasZones && inZoneOf(candidate, voters) >= ZONE_VOTERS_MAX),
    );
    const needsZone = hasZones && votersMax - voters.length <= ZONES_MIN - zoneCountOf(voters);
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
  /** Whether each remaining voter must come from a new zone in order to cover three zones. */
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

/** A voter without a zone gets a zone of its own. The leading space avoids a clash with real zone names. */
const zoneOf = ({ voter, zone }: Voter): string => zone ?? ` ${voter}`;

const zoneCountOf = (voters: readonly Voter[]): number => new Set(voters.map(zoneOf)).size;

const inZoneOf = (one: Voter, voters: readonly Voter[]): number =>
  voters.filter((other) => zoneOf(other) === zoneOf(one)).length;

const isSpread = (candidates: readonly Candidate[]): boolean =>
  new Set(candidates.map(({ machine }) => machine)).size >= MACHINES_MIN;

const rankOf = ({ isServer, isAway }: Candidate): number => (isServer ? (isAway === true ? 1 : 2) : 0);

interface Servers {
  /** The store id of the only coordination server, which gets extra votes. Undefined if several servers vote. */
  readonly only: StoreId | undefined;
  /** The absent servers that keep their vote. */
  readonly away: readonly StoreId[];
  /** Each voter's zone, if it has a zone. */
  readonly zones?: ReadonlyMap<StoreId, string>;
}

/** The next voter list, which is one change closer to `wanted`. Undefined if no change is needed. */
export function nextList(list: List, wanted: readonly StoreId[], servers: Servers): List | undefined {
  const { only } = servers;
  const now = [...new Set(list)];
  const comes = wanted.find((voter) => !now.includes(voter));
  const goes = now.find((voter) => !wanted.includes(voter));
  const stay = now.filter((voter) => voter !== goes);
  const directories = comes === undefined ? stay : [...stay, comes];
  // A new voter never gets extra votes, since it cannot cast them until it has received the metadata log.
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
 * Makes the number of votes odd by giving one voter a second vote, since an even number tolerates no more failures than
 * the odd number below it. That voter must be reachable, and in a zone with the fewest voters (Z3). In a tie, the
 * current holder keeps the second vote.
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
