/**
 * The status of the metadata log's quorum: who the voters are, which voters are critical for a majority, and the reason
 * if there is no quorum.
 */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { areMajority, votersOf, type List } from '../../common/metadata-log/votes.ts';
import type { QuorumStatus } from '../../common/message/admin.ts';
import { serverName } from '../../status/text/quorum-text.ts';
import { HERE } from './candidates.ts';
import { type ElectionContext, hasOtherServers, obstacleOf } from './election-context.ts';

interface VoterPlace {
  readonly name: string;
  readonly machine: string;
}

/** This server's name for operators, if there are other servers. */
export const ownNameOf = (context: ElectionContext): string | undefined =>
  hasOtherServers(context) ? serverName(context.options.address) : undefined;

/** The quorum's status as this server sees it. */
export function ownQuorumStatusOf(context: ElectionContext, trouble: string | undefined): QuorumStatus {
  const { options, election, callers } = context;
  const ownName = ownNameOf(context);
  const places = new Map([[options.own.store, { name: ownName ?? serverName(), machine: HERE }]]);
  for (const [, { voter, name, machine }] of callers.all)
    if (voter !== undefined) places.set(voter.store, { name, machine });
  const status = quorumStatusOf(election.lists, (voter) => places.get(voter), trouble);
  return election.isLeading ? { leader: ownName, ...status } : status;
}

/** Why the cluster's metadata cannot change at present, if that is so. `connected`: the other voters in reach. */
export function ownTroubleOf(
  context: ElectionContext,
  connected: ReadonlyMap<StoreId, unknown>,
): string | undefined {
  const { options, election, callers } = context;
  if (election.isSettled) return undefined;
  const { place, servers } = options.serverPosition();
  return (
    obstacleOf(context) ??
    troubleOf({
      lists: election.lists,
      isHere: (voter) => voter === options.own.store || connected.has(voter),
      members: callers.members,
      servers: { all: servers, here: Number(place < servers) + callers.servers.length },
    })
  );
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
