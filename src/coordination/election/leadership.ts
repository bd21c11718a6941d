/**
 * Runs the leader election at one coordination server. It connects the algorithm (`election.ts`) with the voters: the
 * replicas of the metadata log (journal), which slaves and coordination servers hold. The server can lead once a
 * majority of voters is connected and hears from no other leader, and it has fetched their newest journal.
 *
 *     slaves register, ─► their voters ─► a majority is here, ─► the newest journal ─► `leads`
 *     servers connect      │                and hears no leader
 *                          └─ nobody knows a journal ─► a new cluster
 *
 * Servers tell each other whether they hear from a leader (pre-vote, J9). A leader that gets no replies from a majority
 * steps down (J10).
 *
 * If this server has lost its data directory, slaves of the existing cluster may not have connected yet. So a new
 * cluster is founded only when a slave or an operator needs it, and never while a slave of an existing cluster is
 * connected.
 */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import type { VoterReply, Voter, Question } from '../../common/journal/voter.ts';
import { votersOf } from '../../common/journal/votes.ts';
import { serverName } from '../../status/text/quorum-text.ts';
import type { QuorumStatus } from '../../common/message/admin.ts';
import type { Registration } from '../../common/message/control.ts';
import type { ServerHello } from '../../common/message/servers.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { after, type Instant } from '../../common/time.ts';
import type { View } from '../../common/view.ts';
import type { LinkId } from '../state.ts';
import { AbsentVoters } from './absent-voters.ts';
import { type Caller, Callers } from './callers.ts';
import { candidatesOf, HERE } from './candidates.ts';
import { type ElectionTiming, ElectionTimer } from './election-timer.ts';
import { quorumStatusOf, troubleOf } from './quorum-status.ts';
import { type LeadingCallbacks, Election } from './election.ts';
import { Resignation } from './resignation.ts';
import { type ServerPosition, isAlone } from './server-position.ts';

/**
 * The wait before a new cluster is founded. Any running slave of an existing cluster connects within this time
 * (`slave/io/control-link.ts`).
 */
const FOUNDING_MS = 1_000;

/** No new cluster is founded for this long after a member of an existing one was seen. */
const BOOTSTRAP_DELAY_MS = 60_000;

interface Parting {
  readonly link: LinkId;
  readonly then: () => void;
}

/** The failure timeout until the cluster's settings are known. */
const FAILURE_TIMEOUT_MS = 1_000;

/** A leader that no majority has answered for this many failure timeouts steps down (J10). */
const UNHEARD_TIMEOUTS = 2;

/** The interval of the periodic check of the election and the set of voters. */
const LOOK_EVERY_MS = 400;

/** The check interval while voters are changing or silent. It is shorter, since fewer failures are then tolerated. */
const LOOK_SOON_MS = 200;

/**
 * Without a leader, slaves try one server after another, but an election needs the voting slaves to be connected to the
 * same server. So the server with the lowest store id keeps slaves waiting longest. Other servers send slaves on
 * sooner: by `SHORTER_MS` if the server has no journal, and otherwise by up to `SPREAD_MS`, varying per slave.
 */
const SHORTER_MS = 3_000;
const SPREAD_MS = 2_000;

/** The golden ratio spreads consecutive link numbers evenly between 0 and 1. */
const GOLDEN = 0.618_034;

/**
 * The minimum election timeout, however short the slaves' failure timeout is. A leader contacts the other servers only
 * every `LOOK_EVERY_MS`.
 */
const FAILURE_TIMEOUT_MS_MIN = 2.5 * LOOK_EVERY_MS;

/**
 * How long a server without a journal delays its campaign after a server with a journal has connected. The latter
 * should lead, since it may have been restarted with new options (J14).
 */
const DEFERENCE_MS = 3_000;

export interface LeadershipOptions extends ElectionTiming {
  readonly own: Voter;
  /** The cluster id in this server's own copy of the journal. */
  readonly clusterId: string | undefined;
  /** A unique id for this run of the server. */
  readonly leader: string;
  /** The target number of voters (replicas of the journal). */
  readonly votersMax: number;
  readonly startedAt: Instant;
  /** Whether our directory has held a journal that was damaged. If so, this server never founds a cluster (I15). */
  readonly hasLostJournal?: boolean;
  readonly serverPosition: () => ServerPosition;
  /** The slave that runs in the same process, if there is one. */
  readonly beside?: SlaveId | undefined;
  readonly zone?: string | undefined;
  /** The address at which other servers reach this server. */
  readonly address: string;
  /** A random number below 1, which separates servers that would otherwise campaign at the same time. */
  readonly chance: number;
  /** Whether an admin command is waiting, which justifies founding a cluster before any slave has registered. */
  readonly isWanted: () => boolean;
  /** Why this server must not begin to lead at present, if that is so (`migration-wait.ts`). */
  readonly obstacle?: () => string | undefined;
  readonly ask: (link: LinkId, question: Question) => void;
  readonly callbacks: Omit<LeadingCallbacks, 'isLed' | 'slackMs'> & {
    /** Tells all other servers whether this server is the leader or is in contact with the leader. */
    hears(isLed: boolean): void;
  };
}

export class Leadership {
  readonly #options: LeadershipOptions;
  readonly #election: Election;
  readonly #callers = new Callers();
  readonly #absent = new AbsentVoters();
  readonly #timer: ElectionTimer;
  readonly #resignation: Resignation;
  /** The last value broadcast through `callbacks.hears`: whether this server has a leader. */
  #isLed = false;
  /** This leader's term, and when it sent the last leadership check that a majority has answered. */
  #heard: { readonly term: number; readonly at: Instant };
  #isLooking = false;
  #view: View | undefined;
  /** The voters with which we are in contact, and over which link. */
  #greeted: ReadonlyMap<StoreId, LinkId> = new Map();
  /** The earliest time at which a new cluster may be founded. */
  #foundsAt: Instant;
  /** Drained slaves that wait to be released as voters. */
  #partings: readonly Parting[] = [];

  constructor(options: LeadershipOptions) {
    this.#options = options;
    const { own, leader, callbacks } = options;
    this.#foundsAt = after(options.startedAt, FOUNDING_MS);
    this.#heard = { term: 0, at: options.startedAt };
    this.#timer = new ElectionTimer(options.startedAt, options.chance, options);
    this.#resignation = new Resignation(options.beside);
    this.#election = new Election(own, leader, {
      ...callbacks,
      isLed: (voter) => this.#callers.isLed(voter),
      slackMs: () => (options.slackMs?.() ?? 0) + this.#timer.backoffMs,
    });
  }

  /** A read-only view of the election state. */
  get election(): Pick<
    Election,
    'isLeading' | 'isSettled' | 'lists' | 'term' | 'lastCheck' | 'hasConfirmed'
  > {
    return this.#election;
  }

  get callers(): Pick<Callers, 'all' | 'get' | 'silentSlaveOf'> {
    return this.#callers;
  }

  /** When this server last gained or lost a leader. Failovers need a leader, so request timeouts restart then (U8). */
  get changedAt(): Instant {
    return this.#timer.changedAt;
  }

  /** The periodic check of the election and the voters. Returns how soon to call it again, in milliseconds. */
  tick(now: Instant): number {
    this.#isLooking = true;
    this.#awaitCluster(now);
    const isAsked = this.#callers.registrations.length > 0 || this.#options.isWanted();
    if (isAsked && this.#mayFound && !this.#election.isKnown && now >= this.#foundsAt) this.#election.found();
    this.#nominate();
    this.#greetReturned();
    if (this.mustResign(now)) this.resign(now);
    if (this.#election.isLeading) this.#askAround(now);
    this.#go(now);
    this.#partings = this.#partings.filter((parting) => !this.#part(parting));
    if (this.#election.isLeading) return this.#election.isEstablished ? LOOK_EVERY_MS : LOOK_SOON_MS;
    const quietMs = this.#timer.quietUntil - now;
    if (quietMs > 0) return quietMs;
    const due = this.#standsAt(now) - now;
    return due > 0 ? Math.min(LOOK_EVERY_MS, due) : LOOK_EVERY_MS;
  }

  /** Starts a campaign if one is due. On the leader, advances any change of voters instead. */
  #go(now: Instant): void {
    const mayStand = (): boolean =>
      now >= this.#standsAt(now) && !this.#defers(now) && this.#obstacle === undefined;
    if (this.#isLooking && (this.#election.isLeading || mayStand())) this.#election.tick(now);
    const hasLeader = this.#election.isLeading || this.#timer.leader(now) !== undefined;
    this.#timer.noteTerm(this.#options.own.mark.term, hasLeader);
    const isLed = this.#hearsAny(now) || this.#hidesCluster || this.#resignation.isAbstaining(now);
    if (isLed === this.#isLed) return;
    this.#isLed = isLed;
    this.#options.callbacks.hears(isLed);
  }

  /** When this server may campaign. A single server may at once, since nobody else can lead. */
  #standsAt(now: Instant): Instant {
    if (!this.#hasOthers && !this.#resignation.isAbstaining(now)) return now;
    const turn = this.#timer.standsAt(now, this.#options.serverPosition(), this.#election.lastCandidacy);
    return after(turn, this.#resignation.delayMs(this.#otherBesides, now));
  }

  /** Whether this server is the leader on an unhealthy host, and will resign at the next periodic check (U6). */
  mustResign(now: Instant): boolean {
    const others = new Set(this.#callers.servers.map(([, { voter }]) => voter?.store));
    const isDispensable = 2 * others.size > this.#options.serverPosition().servers;
    return this.#resignation.isDue(this.#otherBesides, now) && this.#election.isLeading && isDispensable;
  }

  get #otherBesides(): readonly (SlaveId | undefined)[] {
    return this.#callers.servers.map(([, { beside }]) => beside);
  }

  noteDeaf(now: Instant): void {
    this.#resignation.noteDeaf(now);
  }

  /** Steps down, and leaves the next election to the other servers. */
  resign(now: Instant): void {
    this.#resignation.resigned(now);
    this.#timer.freed(now);
    this.#election.stepDown();
  }

  #defers(now: Instant): boolean {
    const hasJustCome = ({ voter, since }: Caller): boolean =>
      voter?.mark.isWhole === true && now < after(since, DEFERENCE_MS);
    return !this.#options.own.mark.isWhole && this.#callers.servers.some(([, one]) => hasJustCome(one));
  }

  get #obstacle(): string | undefined {
    return this.#election.isLeading ? undefined : this.#options.obstacle?.();
  }

  get #hasOthers(): boolean {
    return !isAlone(this.#options.serverPosition()) || this.#callers.servers.length > 0;
  }

  /**
   * Whether this server may found a cluster: it is first in the configured list of coordination servers, and a majority
   * of those servers belong to no cluster (J12).
   */
  get #mayFound(): boolean {
    const { place, servers } = this.#options.serverPosition();
    const ignorant = this.#callers.servers.filter(([, { clusterId }]) => clusterId === undefined);
    const isFree = this.#options.hasLostJournal !== true && this.#obstacle === undefined;
    return isFree && place === 0 && (1 + ignorant.length) * 2 > servers;
  }

  /**
   * Whether slaves of an existing cluster are connected while this server has no journal. The server that may found a
   * cluster (see `#mayFound`) cannot see these slaves. So this server claims to have a leader, which keeps that server
   * from founding a second cluster.
   */
  get #hidesCluster(): boolean {
    return !this.#options.own.mark.isWhole && this.#callers.members.length > 0;
  }

  get #failureTimeoutMs(): number {
    return Math.max(FAILURE_TIMEOUT_MS_MIN, this.#view?.settings.windowMs ?? FAILURE_TIMEOUT_MS);
  }

  /** Whether this server leads with a quorum, or is in contact with another leader or a candidate. */
  #hearsAny(now: Instant): boolean {
    return this.hasQuorum(now) || this.#timer.whom(now) !== undefined;
  }

  /** Whether this server leads, and a majority has answered within the last failure timeout. */
  hasQuorum(now: Instant): boolean {
    const { isLeading, term } = this.#election;
    const { term: known, at } = this.#heard;
    return isLeading && (!this.#hasOthers || term !== known || now < this.#repliesDue(at, 1));
  }

  #repliesDue(askedAt: Instant, timeouts: number): Instant {
    return after(askedAt, timeouts * (this.#failureTimeoutMs + (this.#options.slackMs?.() ?? 0)));
  }

  /** Sends a leadership check to all voters and servers. Steps down if no majority has answered for too long (J10). */
  #askAround(now: Instant): void {
    if (!this.#hasOthers) return;
    const { term, lists } = this.#election;
    if (this.#heard.term !== term) {
      this.#heard = { term, at: now };
      this.#timer.changedAt = now;
    }
    this.#election.confirmLeadership(() => {
      this.#heard = { term, at: now };
    });
    const voters = votersOf(lists);
    for (const [link, { voter }] of this.#callers.servers)
      if (voter !== undefined && !voters.has(voter.store))
        this.#options.ask(link, { kind: 'sure', term, number: 0 });
    if (now > this.#repliesDue(this.#heard.at, UNHEARD_TIMEOUTS)) this.#election.stepDown();
  }

  /**
   * Postpones founding a new cluster while there are signs of an existing cluster. The delay is long if members of that
   * cluster are connected here: the other members may be slow to arrive, and waiting members disconnect now and then.
   * The delay is short if there is only a report of a leader, or of slaves at another server, since they will connect
   * here soon.
   */
  #awaitCluster(now: Instant): void {
    const { members, servers } = this.#callers;
    const isHere = members.length > 0 || servers.some(([, { clusterId }]) => clusterId !== undefined);
    const isElsewhere = servers.some(([, { isLed }]) => isLed) || this.#timer.whom(now) !== undefined;
    const ms = isHere ? BOOTSTRAP_DELAY_MS : isElsewhere ? FOUNDING_MS : 0;
    if (ms > 0 && after(now, ms) > this.#foundsAt) this.#foundsAt = after(now, ms);
  }

  /** This server's name for operators, if there are other servers. */
  get name(): string | undefined {
    return this.#hasOthers ? serverName(this.#options.address) : undefined;
  }

  /** The state of the metadata quorum, for the status. */
  get quorumStatus(): QuorumStatus {
    const { own } = this.#options;
    const ownName = this.name ?? serverName();
    const places = new Map([[own.store, { name: ownName, machine: HERE }]]);
    for (const [, { voter, name, machine }] of this.#callers.all)
      if (voter !== undefined) places.set(voter.store, { name, machine });
    const quorumStatus = quorumStatusOf(this.#election.lists, (voter) => places.get(voter), this.trouble);
    return this.#election.isLeading ? { leader: this.name, ...quorumStatus } : quorumStatus;
  }

  /** The leader's address, if another server leads. */
  leaderAt(now: Instant): string | undefined {
    return this.#election.isLeading ? undefined : this.#timer.leader(now);
  }

  /** Why the cluster's metadata cannot change at present, if that is so. */
  get trouble(): string | undefined {
    if (this.#election.isSettled) return undefined;
    const { place, servers } = this.#options.serverPosition();
    return (
      this.#obstacle ??
      troubleOf({
        lists: this.#election.lists,
        isHere: (voter) => voter === this.#options.own.store || this.#greeted.has(voter),
        members: this.#callers.members,
        servers: { all: servers, here: Number(place < servers) + this.#callers.servers.length },
      })
    );
  }

  /** Forces a quorum (J13). Returns the reason if that is refused. */
  rescue(now: Instant): string | undefined {
    if (this.#obstacle !== undefined) return this.#obstacle;
    if (this.trouble === undefined) return 'the metadata log has a quorum, so none needs to be forced';
    if (!this.#options.own.mark.isWhole && this.#greeted.size === 0)
      return 'no reachable server has a metadata log';
    this.#election.rescue(now);
    return undefined;
  }

  onRegistration(
    link: LinkId,
    { registration, machine }: { readonly registration: Registration; readonly machine: string },
    now: Instant,
  ): void {
    const { slave: name, clusterId, keeper: voter, zone } = registration;
    const caller = {
      name,
      clusterId,
      voter,
      machine,
      zone,
      registration,
      since: now,
      isLed: false,
    };
    this.#called(link, caller, now);
  }

  /** Another coordination server has opened a link to this one. `name` is for messages to operators. */
  onServer(
    link: LinkId,
    {
      serverHello,
      ...where
    }: { readonly serverHello: ServerHello; readonly machine: string; readonly name: string },
    now: Instant,
  ): void {
    const { clusterId, keeper: voter, isLed, beside, zone } = serverHello;
    const caller = {
      ...where,
      clusterId,
      voter,
      isLed,
      beside,
      zone,
      registration: undefined,
      since: now,
    };
    this.#called(link, caller, now);
  }

  #called(link: LinkId, caller: Caller, now: Instant): void {
    this.#callers.set(link, caller);
    this.#awaitCluster(now);
    this.#greet(caller.voter?.store);
    if (!this.#election.isLeading) this.#go(now);
  }

  /** Records another server's report of whether it is in contact with a leader. */
  onLeaderContact(link: LinkId, isLed: boolean, now: Instant): void {
    const caller = this.#callers.get(link);
    if (caller !== undefined) caller.isLed = isLed;
    this.#go(now);
  }

  /**
   * Handles a request to our voter, such as for a vote or an append. `server`: the address of the server that sent it.
   */
  onVoterRequest(
    server: string,
    question: Question,
    answer: (reply: VoterReply) => void,
    now: Instant,
  ): void {
    const { own } = this.#options;
    const { kind, term } = question;
    if (kind === 'support') {
      const whom = this.#timer.whom(now);
      if (
        this.hasQuorum(now) ||
        this.#resignation.isAbstaining(now) ||
        (whom !== undefined && whom !== server)
      )
        return answer({ kind: 'supported', term, isGiven: false, mark: own.durable });
      this.#timer.supported(server, now);
    } else if (kind !== 'fetch' && term >= own.mark.term)
      this.#timer.heard(server, now, this.#failureTimeoutMs);
    own.hear(question, answer);
    if (term > this.#election.term) this.#election.stepDown();
    this.#go(now);
  }

  /** Called when our link to `server` has closed. */
  onServerLost(server: string, now: Instant): void {
    this.#timer.lost(server, now);
    this.#go(now);
  }

  /**
   * The registrations of all connected slaves. Once this server becomes the leader, it must process those that arrived
   * earlier.
   */
  get registrations(): readonly (readonly [LinkId, Registration])[] {
    return this.#callers.registrations;
  }

  /**
   * The links of slaves that should try another server, for example because another server leads, or because they have
   * been waiting since the time `then` or longer.
   */
  slavesToRedirect(then: Instant, now: Instant): readonly LinkId[] {
    if (this.#election.isLeading) return [];
    const isElsewhere = this.leaderAt(now) !== undefined || this.#resignation.isAbstaining(now);
    const isInVain = (link: LinkId, { since, clusterId }: Caller): boolean =>
      isElsewhere ||
      since <= after(then, this.#soonerMs(link)) ||
      (this.#options.serverPosition().place > 0 && clusterId === undefined);
    return this.#callers.all.flatMap(([link, caller]) =>
      caller.registration !== undefined && isInVain(link, caller) ? [link] : [],
    );
  }

  /** How much earlier than usual a waiting slave is sent to the next server (see `SHORTER_MS`). */
  #soonerMs(link: LinkId): number {
    const { own, chance } = this.#options;
    const isHere = this.#callers.servers.every(([, { voter }]) => !voter || own.store < voter.store);
    if (isHere) return 0;
    return own.mark.isWhole ? ((link * GOLDEN + chance) % 1) * SPREAD_MS : SHORTER_MS;
  }

  onLinkClosed(link: LinkId, now: Instant): void {
    const caller = this.#callers.get(link);
    if (caller !== undefined) this.#absent.left(caller, this.#election.lists);
    this.#callers.delete(link);
    this.#greet();
    this.#go(now);
  }

  /**
   * The id of the cluster in our own journal, or else of the cluster to which most connected slaves and servers belong.
   */
  get #cluster(): string | undefined {
    return this.#view?.clusterId ?? this.#options.clusterId ?? this.#callers.commonest;
  }

  /**
   * Tells `Election` which voters of our cluster have connected or disconnected. If a voter has two links, the newer
   * link is used until it closes. `anew`: a voter that has just connected.
   */
  #greet(anew?: StoreId): void {
    const here = new Map<StoreId, { readonly link: LinkId; readonly open: () => void }>();
    for (const [link, { voter }] of this.#callers.of(this.#cluster, this.#election.lists)) {
      if (voter === undefined) continue;
      const ask = (question: Question): void => this.#options.ask(link, question);
      const open = (): void => this.#election.opened(voter.store, voter.mark, ask);
      here.set(voter.store, { link, open });
    }
    for (const voter of this.#greeted.keys()) if (!here.has(voter)) this.#election.closed(voter);
    for (const [voter, { link, open }] of here)
      if (voter === anew || this.#greeted.get(voter) !== link) open();
    this.#greeted = new Map([...here].map(([voter, { link }]) => [voter, link]));
  }

  /**
   * A former voter names no cluster if it is a server that has deleted its journal (J7), or a slave that has lost its
   * data. `#greet` leaves such a caller out when it connects, and must run again once the caller has a new vote.
   */
  #greetReturned(): void {
    if (!this.#election.isLeading) return;
    const voters = votersOf(this.#election.lists);
    const isLeftOut = (store: StoreId): boolean => voters.has(store) && !this.#greeted.has(store);
    if (this.#callers.all.some(([, { voter }]) => voter && isLeftOut(voter.store))) this.#greet();
  }

  onVoterReply(link: LinkId, reply: VoterReply, now: Instant): void {
    const voter = this.#callers.get(link)?.voter;
    if (voter !== undefined) this.#election.answered(voter.store, reply, now);
  }

  /** Writes to the journal. `then` is called when that is durable. Only for a server that leads. */
  commit(changes: readonly Change[], then: () => void): void {
    this.#election.commit(changes, then);
  }

  confirmLeadership(then: () => void): void {
    this.#election.confirmLeadership(then);
  }

  /** Calls `then` once the drained slave on this link is no longer a voter, and so may shut down. */
  whenReleased(link: LinkId, then: () => void): void {
    const parting = { link, then };
    if (!this.#part(parting)) this.#partings = [...this.#partings, parting];
  }

  #part({ link, then }: Parting): boolean {
    const caller = this.#callers.get(link);
    // The slave has disconnected already.
    if (caller === undefined) return true;
    const { voter } = caller;
    if (voter !== undefined && votersOf(this.#election.lists).has(voter.store)) return false;
    this.confirmLeadership(then);
    return true;
  }

  follow(view: View): void {
    this.#view = view;
    this.#resignation.follow(view);
  }

  #nominate(): void {
    const { own, votersMax, zone } = this.#options;
    const view = this.#view;
    if (view === undefined) return;
    const { term, lists } = this.#election;
    const candidates = candidatesOf(this.#callers.all, view, {
      own: own.store,
      zone,
      term,
      lists,
      beside: this.#beside,
    });
    const servers = this.#callers.servers.map(([, caller]) => caller);
    const listed = this.#options.serverPosition().servers;
    const kept = this.#absent.keptCandidatesOf({ lists, candidates, servers, listed });
    const { windowMs: failureTimeoutMs } = view.settings;
    this.#election.nominate({ candidates: [...candidates, ...kept], votersMax, failureTimeoutMs });
  }

  get #beside(): ReadonlySet<SlaveId | undefined> {
    const others = [...this.#callers.all.map(([, caller]) => caller), ...this.#absent.callers];
    return new Set(this.#hasOthers ? [this.#options, ...others].map(({ beside }) => beside) : []);
  }
}
