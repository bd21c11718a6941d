/**
 * The status of the metadata log's quorum: who the voters are, which voters are critical for a majority, and the reason
 * if there is no quorum.
 */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { areMajority, votersOf, type List } from '../../common/journal/votes.ts';
import type { QuorumStatus } from '../../common/message/admin.ts';

interface VoterPlace {
  readonly name: string;
  readonly machine: string;
}

/** Builds the quorum's status. `placeOf` returns undefined for an unreachable voter. */
export function quorumStatusOf(
  lists: readonly List[],
  placeOf: (voter: StoreId) => VoterPlace | undefined,
  trouble: string | undefined,
): QuorumStatus {
  const all = [...votersOf(lists)];
  const here = new Map(all.flatMap((voter) => [[voter, placeOf(voter)] as const]));
  const places = [...here.values()].filter((place) => place !== undefined);
  const hasMachines = new Set(places.map(({ machine }) => machine)).size > 1;
  // Voters on the same host fail together. If all share one host, consider the failure of each voter separately.
  const isLost = (one: VoterPlace, other: VoterPlace): boolean =>
    hasMachines ? one.machine === other.machine : one === other;
  const isNeeded = (lost: VoterPlace): boolean =>
    !areMajority(lists, (voter) => {
      const place = here.get(voter);
      return place !== undefined && !isLost(lost, place);
    });
  const isFirst = (place: VoterPlace): boolean => places.find((other) => isLost(place, other)) === place;
  return {
    keepers: places.map(({ name }) => name),
    away: all.length - places.length,
    critical: places.filter((place) => isFirst(place) && isNeeded(place)).map(({ name }) => name),
    ...(hasMachines && { hasMachines }),
    ...(trouble && { trouble }),
  };
}

interface Electorate {
  readonly lists: readonly List[];
  readonly isHere: (voter: StoreId) => boolean;
  /** The connected slaves that belong to a cluster. */
  readonly members: readonly SlaveId[];
  /** The number of configured coordination servers, and how many of them are reachable. */
  readonly servers: { readonly all: number; readonly here: number };
}

/** A message that says why no leader can be elected. Undefined if nothing prevents an election. */
export function troubleOf({ lists, isHere, members, servers }: Electorate): string | undefined {
  if (lists.length === 0 && members.length > 0)
    return `our directory has no metadata log, and none of ${members.join(', ')} has a replica of it: start the cluster's other slaves`;
  if (lists.length === 0)
    return servers.here * 2 > servers.all
      ? undefined
      : `there is no cluster yet: the first coordination server bootstraps one when a majority of the ${servers.all} is up`;
  // While voters change there are two lists, and each needs a majority of its own.
  const short = lists.find((list) => !areMajority([list], isHere));
  if (short === undefined) return undefined;
  return (
    `the metadata log has no quorum: ${short.filter(isHere).length} of ${short.length} votes are reachable, and it takes a majority. ` +
    'Start the servers that are missing'
  );
}
