/**
 * Decides the health checks `/readyz` and `/safez` on the leader. Each returns why it fails, or undefined on success.
 *
 *     ready   the machine answers commands
 *     safe    the machine has all its replicas, and every key would stay available if any one machine failed
 *
 * The status also says whether it is safe to lose a zone. No probe depends on that (Z5).
 *
 * Only responsive processes count as replicas and voters. The caller (`io/probes.ts`) decides how recently they must
 * have responded.
 */
import { isLoading } from '../../common/dump-load.ts';
import { copyCountOf } from '../../common/failure-domains.ts';
import type { Partition, SlaveId, StoreId } from '../../common/ids.ts';
import { isBlocking } from '../../common/message/health.ts';
import { counted } from '../../common/text/amounts.ts';
import { areMajority } from '../../common/metadata-log/votes.ts';
import type { Instant } from '../../common/time.ts';
import { type Configuration, replicasMinOf } from '../../common/view.ts';
import { complaints, overdueSlaveOf } from '../health/heartbeat-tally.ts';
import { isAwaited } from '../reconfiguration/fencing.ts';
import { isAlive, settingsOf, type State, traitsOf } from '../state.ts';
import {
  type Contact,
  type Contacts,
  domainOf,
  type FailureDomain,
  type Machine,
  machinesOf,
  zoneDomainsOf,
  zonesAt,
} from './machines.ts';
import { healthOf, newsOf, wantedReplicas } from './status.ts';
import { sicknessPhrase } from '../../status/text/sickness-text.ts';
import { serverName } from '../../status/text/quorum-text.ts';
import {
  joined,
  named,
  namedSlave,
  partitionsPhrase,
  partsOf,
  type Phrase,
  phrase,
  ringText,
  variants,
} from '../../common/text/phrase.ts';
import { lacksIndexesOf } from '../membership/succession.ts';

/** The maximum number of down processes that are named. The rest are only counted. */
const DOWN_SHOWN_MAX = 4;

const NO_QUORUM = 'the metadata log would have no quorum';

/** Why a machine is not ready. `asker`: the store id of the coordination server that was probed. */
export function whyNotReady(state: State, contacts: Contacts, asker: StoreId): Phrase | undefined {
  const beside = contacts.servers.find(({ voter }) => voter === asker)?.beside;
  const voters = votersAmong(everybodyIn(contacts).filter(({ isHeard }) => isHeard));
  return (
    whyUnavailable(state) ??
    (beside === undefined ? undefined : (whyAbsent(state, contacts, beside) ?? whyCutOff(state, beside))) ??
    (areMajority(contacts.lists, (voter) => voters.has(voter))
      ? undefined
      : 'unavailable: the leading coordination server has no quorum of the metadata log')
  );
}

/**
 * A machine whose health problem blocks writes is not ready: its clients' commands may not reach the owner, and no
 * other machine should be stopped meanwhile. If all machines have such problems they stay ready, since clients have no
 * choice.
 */
function whyCutOff({ view }: State, slave: SlaveId): Phrase | undefined {
  const sick = view.slaves.get(slave)?.sick;
  const isAnySound = [...view.slaves.values()].some(
    (one) => one.stage !== 'dead' && (one.sick === undefined || !isBlocking(one.sick)),
  );
  return sick && isBlocking(sick) && isAnySound ? sicknessPhrase(namedSlave(slave), sick) : undefined;
}

/** Why it is not safe to lose a machine. Without an `asker`, only the cluster as a whole is judged. */
export function whyNotSafe(state: State, contacts: Contacts, asker?: StoreId): Phrase | undefined {
  const machines = machinesOf(state.view, contacts);
  const own = machines.find(({ servers }) => asker && servers.some(({ voter }) => voter === asker));
  const why =
    whyUnavailable(state) ??
    whyDamaged(state) ??
    whyNoSecond(state, machines) ??
    whySick(state) ??
    whyInDoubt(state, contacts) ??
    firstOf(awaitedSlavesOf(state, own), (slave) => whyIncomplete(state, slave)) ??
    whyUnsettled(state) ??
    whyNeeded(state, contacts, machines.map(domainOf)) ??
    whyIndexing(state) ??
    whyFollowerLacksIndex(state, own);
  return why && phrase`${why}${downPhrase(state, contacts)}`;
}

/** After a pause, a slave answers at once, but can still be declared dead until it has sent a valid heartbeat. */
export function whyOverdue({ tally }: State, now: Instant): Phrase | undefined {
  const slave = overdueSlaveOf(tally, now);
  return slave && phrase`the heartbeat of ${namedSlave(slave)} is overdue`;
}

/**
 * The slaves that must have caught up before a machine's probe passes. A `piazza-server` does not wait for other dead
 * slaves with its source address: they may belong to removed machines on the same host, or behind the same NAT.
 */
function awaitedSlavesOf({ view }: State, machine: Machine | undefined): readonly SlaveId[] {
  const { servers = [], slaves = [] } = machine ?? {};
  const beside = servers[0]?.beside;
  if (beside === undefined) return slaves;
  return slaves.filter((slave) => slave === beside || view.slaves.get(slave)?.stage !== 'dead');
}

/** Why it is not safe to lose all machines of any one zone (Z4). */
export function whyNotZoneSafe(state: State, contacts: Contacts): Phrase | undefined {
  const machines = machinesOf(state.view, contacts);
  const zones = zoneDomainsOf(state.view, machines);
  const why =
    whyUnavailable(state) ??
    whyNoSecond(state, machines) ??
    firstOf(machines, (machine) => whyInSeveralZones(state, machine)) ??
    (zones.length === 1 ? 'everything runs in one zone' : undefined) ??
    whyInDoubt(state, contacts) ??
    whyUnsettled(state) ??
    whyNeeded(state, contacts, zones);
  if (why === undefined) return undefined;
  const needsThird =
    partsOf(why).at(-1)?.text === NO_QUORUM && zones.filter(({ servers }) => servers.length > 0).length === 2;
  return phrase`${why}${needsThird ? '; add a coordination server in a third zone' : ''}${downPhrase(state, contacts)}`;
}

function whyInSeveralZones({ view }: State, machine: Machine): Phrase | undefined {
  const zones = zonesAt(view, machine);
  return zones.length > 1
    ? `machine ${machine.address} has programs of the zones ${zones.join(', ')}`
    : undefined;
}

function whyUnavailable(state: State): Phrase | undefined {
  const { dump } = state.users;
  if (dump !== undefined && isLoading(dump))
    return phrase`loading: clients wait for the dump of ${named(dump.by)}`;
  if (healthOf(state) !== 'unavailable') return undefined;
  return `unavailable: ${state.view.slaves.size === 0 ? 'no slave has joined yet' : newsOf(state, 'unavailable')}`;
}

const whyDamaged = ({ sessions }: State): Phrase | undefined =>
  firstOf(
    sessions.values(),
    ({ slave, damaged }) => damaged && phrase`${namedSlave(slave)} has damaged data`,
  );

function whyNoSecond(state: State, machines: readonly Machine[]): Phrase | undefined {
  const hasOneReplica = wantedReplicas(state) === 1 || state.view.slaves.size === 1;
  const reasons = [
    ...(machines.length === 1 ? ['everything runs on one machine'] : []),
    ...(hasOneReplica ? ['no key has a second replica'] : []),
  ];
  return reasons.join(', and ') || undefined;
}

const whySick = ({ view }: State): Phrase | undefined =>
  firstOf(view.slaves.values(), ({ id, stage, sick }) =>
    sick === undefined || stage === 'dead' ? undefined : sicknessPhrase(namedSlave(id), sick),
  );

/** Names a process that is starting, stopping or unreachable, before the cluster has reacted to that. */
function whyInDoubt(state: State, contacts: Contacts): Phrase | undefined {
  const running = contacts.servers.filter(({ state }) => state !== 'down' && state !== 'gateway');
  const alive = [...state.view.slaves.keys()].filter((slave) => isAlive(state, slave));
  const slaves = new Set([...alive, ...running.flatMap(({ beside }) => beside ?? [])]);
  return (
    firstOf(slaves, (slave) => whyAbsent(state, contacts, slave) ?? whyBehind(state, slave)) ??
    firstOf(running, ({ address, isHeard }) =>
      isHeard ? undefined : phrase`${named(serverName(address))} does not answer`,
    ) ??
    firstOf(
      complaints(state.tally, state.now),
      ([by, peers]) => phrase`${namedSlave(by)} cannot reach ${joined([...peers].map(named))}`,
    )
  );
}

function whyAbsent(state: State, contacts: Contacts, slave: SlaveId): Phrase | undefined {
  const session = state.sessions.get(slave);
  if (session?.isWelcome !== true) return phrase`${namedSlave(slave)} is not registered`;
  if (session.report?.isStopping === true || state.stopping.has(slave))
    return phrase`${namedSlave(slave)} is stopping`;
  return contacts.slaves.get(slave)?.isHeard === true
    ? undefined
    : phrase`${namedSlave(slave)} does not answer`;
}

/** A slave that restarts quickly stays a member, so only a report from the new process shows that it has caught up. */
function whyBehind({ view, sessions }: State, slave: SlaveId): Phrase | undefined {
  const stage = view.slaves.get(slave)?.stage;
  if (stage === 'draining' || stage === 'suspect') return phrase`${namedSlave(slave)} is ${stage}`;
  const report = sessions.get(slave)?.report;
  if (report === undefined) return phrase`${namedSlave(slave)} has not reported yet what it holds`;
  const { outOfSync = 0 } = report;
  return outOfSync === 0
    ? undefined
    : phrase`${namedSlave(slave)} has not caught up on ${partitionsPhrase(outOfSync)}`;
}

function whyIncomplete(state: State, slave: SlaveId): Phrase | undefined {
  const lacking = state.view.configurations.filter(
    (configuration, index) =>
      state.target[index]?.includes(slave) === true &&
      !holdersOf(state, configuration, index).includes(slave),
  );
  const stage = state.view.slaves.get(slave)?.stage;
  if (stage !== 'dead' && lacking.length > 0)
    return phrase`${namedSlave(slave)} still lacks ${partitionsPhrase(lacking.length)}`;
  return stage === 'alive' ? undefined : phrase`${namedSlave(slave)} is ${stage ?? 'gone'}`;
}

function whyUnsettled(state: State): Phrase | undefined {
  const { configurations } = state.view;
  const wanted = wantedReplicas(state);
  const closed = configurations.filter((configuration, index) => !isOpen(state, configuration, index)).length;
  if (closed > 0)
    return phrase`${partitionsPhrase(closed)} ${closed === 1 ? 'is' : 'are'} changing owner or members`;
  const short = configurations.filter((one, index) => holdersOf(state, one, index).length < wanted).length;
  if (short > 0)
    return phrase`${partitionsPhrase(short)} ${short === 1 ? 'has' : 'have'} fewer than ${wanted} replicas`;
  return undefined;
}

/**
 * Names a member whose search indexes are not ready: continuing a rolling restart could leave no member that can search
 * (Q7).
 */
function whyIndexing(state: State): Phrase | undefined {
  const members = indexingMembersOf(state);
  const indexesAt = (slave: SlaveId) => state.sessions.get(slave)?.report?.indexes;
  if (members.every((slave) => indexesAt(slave) === undefined)) return undefined;
  return firstOf(members, (slave) => {
    const count = indexesAt(slave)?.counts.building;
    // A new member's last report may be from its time as a learner, which keeps no indexes.
    if (count === undefined) return phrase`${namedSlave(slave)} has not reported its search indexes yet`;
    return count > 0
      ? phrase`${namedSlave(slave)} is still building ${counted(count, 'search index', 'search indexes')}`
      : undefined;
  });
}

/**
 * Names a follower that has more search indexes unloaded than the owner, since a failover may choose it (Q7). The
 * machines of followers are not told, so that they can be restarted with more memory.
 */
function whyFollowerLacksIndex(state: State, asking: Machine | undefined): Phrase | undefined {
  if (state.view.settings.partitions > 1) return undefined;
  const [owner, ...followers] = indexingMembersOf(state);
  const { slaves = [] } = asking ?? {};
  if (owner === undefined || (slaves.length > 0 && !slaves.includes(owner))) return undefined;
  const lacking = followers.find((slave) => lacksIndexesOf(state, slave, owner));
  return lacking && phrase`${namedSlave(lacking)} has fewer search indexes loaded than ${namedSlave(owner)}`;
}

/** The slaves that hold any partition. With a single partition, its owner comes first. */
const indexingMembersOf = (state: State): readonly SlaveId[] => [
  ...new Set(state.view.configurations.flatMap((one, partition) => holdersOf(state, one, partition))),
];

/** What the cluster would lack if one of the failure domains were lost. */
function whyNeeded(state: State, contacts: Contacts, domains: readonly FailureDomain[]): Phrase | undefined {
  const losses = lossesOf(state, domains);
  return firstOf(domains, (domain) => {
    const lost = losses.get(domain);
    const lack =
      lost === undefined
        ? (lackOfSlaves(state, domain) ?? lackOfLeader(contacts, domain))
        : phrase`${partitionsPhrase(lost)} would be lost`;
    return lack && phrase`without ${domain.name}, ${lack}`;
  });
}

/** How many partitions would be lost with each failure domain. Computed in one pass, because every status needs it. */
function lossesOf(
  state: State,
  domains: readonly FailureDomain[],
): ReadonlyMap<FailureDomain | undefined, number> {
  const placeOf = new Map(
    domains.flatMap((domain) => domain.slaves.map((slave) => [slave, domain] as const)),
  );
  const losses = new Map<FailureDomain | undefined, number>();
  state.view.configurations.forEach((configuration, index) => {
    const places = holdersOf(state, configuration, index).map((slave) => placeOf.get(slave));
    const tooFew = traitsOf(state).isMajorityEnough ? configuration.members.length / 2 : 0;
    const distinct = new Set(places);
    // Each holder is in a different domain, so the loss of any one leaves all others.
    if (distinct.size === places.length && places.length - 1 > tooFew) return;
    for (const lost of distinct)
      if (places.filter((place) => place !== lost).length <= tooFew)
        losses.set(lost, (losses.get(lost) ?? 0) + 1);
  });
  return losses;
}

function lackOfSlaves(state: State, { slaves }: FailureDomain): Phrase | undefined {
  const left = [...state.view.slaves.keys()].filter(
    (slave) => isAlive(state, slave) && !slaves.includes(slave),
  );
  return copyCountOf(state.view, left) < replicasMinOf(settingsOf(state), state.replicasToWrite)
    ? 'too few slaves would be left for --min-replicas'
    : undefined;
}

function lackOfLeader({ servers, slaves, lists }: Contacts, lost: FailureDomain): Phrase | undefined {
  const others = servers.filter(
    ({ isHeard, state, address, voter }) =>
      isHeard &&
      state !== 'gateway' &&
      !lost.servers.some((one) => one.address === address && one.voter === voter),
  );
  if (others.length === 0) return 'no coordination server would be left';
  const left = [...slaves].flatMap(([slave, contact]) => (lost.slaves.includes(slave) ? [] : [contact]));
  const voters = votersAmong([...others, ...left].filter(({ isHeard, isUpToDate }) => isHeard && isUpToDate));
  return areMajority(lists, (voter) => voters.has(voter)) ? undefined : NO_QUORUM;
}

/**
 * Lists the processes that are down, as the likely cause of a failed probe. `worded` formats each name, and duplicate
 * names are dropped.
 */
export function downText({ view }: State, { servers }: Contacts, worded = ringText): string {
  const down = [
    ...servers.flatMap(({ address, state }) => (state === 'down' ? [named(serverName(address))] : [])),
    ...[...view.slaves.values()].flatMap(({ id, stage }) => (stage === 'dead' ? [namedSlave(id)] : [])),
  ];
  if (down.length === 0) return '';
  const shown = new Set(down.slice(0, DOWN_SHOWN_MAX).map(worded));
  const more = down.length - DOWN_SHOWN_MAX;
  return ` (down: ${[...shown].join(', ')}${more > 0 ? ` and ${more} more` : ''})`;
}

/**
 * Like `downText`, but empty when the cluster is presented as a single Redis, whose status lists down machines
 * elsewhere.
 */
const downPhrase = (state: State, contacts: Contacts): Phrase => variants(downText(state, contacts), '');

/** The live members that have all data of the partition at this index of the configurations. */
function holdersOf(state: State, { members }: Configuration, index: number): readonly SlaveId[] {
  const unfit = state.unfit.get(index as Partition); // `configurations` is indexed by partition.
  return members.flatMap((member) =>
    isAwaited(state, member) && !unfit?.has(member.slave) ? [member.slave] : [],
  );
}

/**
 * Whether the partition is serving. False once its owner has restarted, even if the leader has not begun to reconfigure
 * it yet.
 */
function isOpen(state: State, { members: [owner], ownerNonce }: Configuration, index: number): boolean {
  const partition = index as Partition; // `configurations` is indexed by partition.
  const isSameStart = owner !== undefined && state.sessions.get(owner.slave)?.nonce === ownerNonce;
  return isSameStart && state.serving.has(partition) && !state.closed.has(partition);
}

const everybodyIn = ({ servers, slaves }: Contacts): readonly Contact[] => [...servers, ...slaves.values()];

const votersAmong = (contacts: readonly Contact[]): ReadonlySet<StoreId> =>
  new Set(contacts.flatMap(({ voter }) => voter ?? []));

function firstOf<Item>(items: Iterable<Item>, whyOf: (item: Item) => Phrase | undefined): Phrase | undefined {
  for (const item of items) {
    const why = whyOf(item);
    if (why !== undefined) return why;
  }
  return undefined;
}
