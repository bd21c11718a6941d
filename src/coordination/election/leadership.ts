/**
 * Runs the leader election at one coordination server. It connects the algorithm (`election.ts`) with the voters: the
 * replicas of the metadata log, which slaves and coordination servers hold. The server can lead once a majority of
 * voters is connected and hears from no other leader, and it has fetched their newest metadata log.
 *
 *     slaves register, ─► their voters ─► a majority is here, ─► the newest log ─► `leads`
 *     servers connect      │                and hears no leader
 *                          └─ nobody knows a metadata log ─► a new cluster
 *
 * Servers tell each other whether they hear from a leader (pre-vote, J9). This file decides when to campaign and for
 * whom to vote. The other jobs have files of their own:
 *
 *     founding.ts        when a new cluster is founded (J12)
 *     quorum-check.ts    a leader without a majority steps down (J10)
 *     resignation.ts     a leader on a sick machine steps down (U6)
 *     voter-links.ts     which voters are connected
 *     nomination.ts      who could be a voter
 *     voter-release.ts   a drained slave gives up its vote before it stops
 *     redirection.ts     which waiting slaves try another server (J11)
 *     quorum-status.ts   what operators are told
 */
import type { SlaveId } from '../../common/ids.ts';
import type { Question, VoterReply } from '../../common/metadata-log/voter.ts';
import type { QuorumStatus } from '../../common/message/admin.ts';
import type { Registration } from '../../common/message/control.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { after, type Instant } from '../../common/time.ts';
import type { View } from '../../common/view.ts';
import type { LinkId } from '../state.ts';
import { AbsentVoters } from './absent-voters.ts';
import { type Caller, Callers, type ServerCall, serverCallerOf, slaveCallerOf } from './callers.ts';
import {
  type ElectionContext,
  hasOtherServers,
  type LeadershipOptions,
  obstacleOf,
} from './election-context.ts';
import { ElectionTimer } from './election-timer.ts';
import { Election } from './election.ts';
import { Founding } from './founding.ts';
import { nominateVoters } from './nomination.ts';
import { QuorumCheck } from './quorum-check.ts';
import { ownNameOf, ownQuorumStatusOf, ownTroubleOf } from './quorum-status.ts';
import { slavesToRedirect } from './redirection.ts';
import { Resignation } from './resignation.ts';
import { VoterLinks } from './voter-links.ts';
import { VoterRelease } from './voter-release.ts';

/** The interval of the periodic check of the election and the set of voters. */
const TICK_MS = 400;

/** The check interval while voters are changing or silent. It is shorter, since fewer failures are then tolerated. */
const SHORT_TICK_MS = 200;

/** The check interval while votes are spread. Each change takes a few checks, and `healthy` waits for them all. */
const MOVING_TICK_MS = 20;

/**
 * The election timeout is the slaves' failure timeout, but at least this, since a leader contacts the other servers
 * only every `TICK_MS`. It also holds until the cluster's settings are known.
 */
const ELECTION_TIMEOUT_MS_MIN = 2.5 * TICK_MS;

/**
 * How long a server without a metadata log delays its campaign after a server with a metadata log has connected. The
 * latter should lead, since it may have been restarted with new options (J14).
 */
const DEFERENCE_MS = 3_000;

export class Leadership {
  readonly #context: ElectionContext;
  readonly #options: LeadershipOptions;
  readonly #election: Election;
  readonly #callers = new Callers();
  readonly #timer: ElectionTimer;
  readonly #absent = new AbsentVoters();
  readonly #founding: Founding;
  readonly #quorumCheck: QuorumCheck;
  readonly #resignation: Resignation;
  readonly #voterLinks: VoterLinks;
  readonly #voterRelease: VoterRelease;
  /** The last value broadcast through `callbacks.hears`: whether this server has a leader. */
  #isLed = false;
  /** Whether `tick` has been called. Before that, this server does not campaign. */
  #hasStarted = false;
  #view: View | undefined;

  constructor(options: LeadershipOptions) {
    this.#options = options;
    const { own, leader, callbacks } = options;
    this.#timer = new ElectionTimer(options.startedAt, options.chance, options);
    this.#election = new Election(own, leader, {
      ...callbacks,
      isLed: (voter) => this.#callers.isLed(voter),
      slackMs: () => (options.slackMs?.() ?? 0) + this.#timer.backoffMs,
    });
    this.#context = { options, election: this.#election, callers: this.#callers, timer: this.#timer };
    this.#founding = new Founding(this.#context);
    this.#quorumCheck = new QuorumCheck(this.#context, () => this.#electionTimeoutMs);
    this.#resignation = new Resignation(options.beside);
    this.#voterLinks = new VoterLinks(this.#context, () => this.#clusterId);
    this.#voterRelease = new VoterRelease(this.#context);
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

  /**
   * The registrations of all connected slaves. Once this server becomes the leader, it must process those that arrived
   * earlier.
   */
  get registrations(): readonly (readonly [LinkId, Registration])[] {
    return this.#callers.registrations;
  }

  /** This server's name for operators, if there are other servers. */
  get name(): string | undefined {
    return ownNameOf(this.#context);
  }

  get quorumStatus(): QuorumStatus {
    return ownQuorumStatusOf(this.#context, this.trouble);
  }

  /** Why the cluster's metadata cannot change at present, if that is so. */
  get trouble(): string | undefined {
    return ownTroubleOf(this.#context, this.#voterLinks.connected);
  }

  /** The leader's address, if another server leads. */
  leaderAt(now: Instant): string | undefined {
    return this.#election.isLeading ? undefined : this.#timer.leader(now);
  }

  /** Whether this server leads, and a majority has answered lately. */
  hasQuorum(now: Instant): boolean {
    return this.#quorumCheck.hasQuorum(now);
  }

  /** Whether this server leads, and the votes are not yet where they belong, given all who are connected now. */
  areVotesMoving(now: Instant): boolean {
    if (this.#view === undefined || !this.#election.isLeading) return false;
    nominateVoters(this.#context, this.#absent, this.#view);
    return this.#election.areVotesMoving(now);
  }

  /** The periodic check of the election and the voters. Returns how soon to call it again, in milliseconds. */
  tick(now: Instant): number {
    this.#hasStarted = true;
    this.#founding.tick(now);
    if (this.#view !== undefined) nominateVoters(this.#context, this.#absent, this.#view);
    this.#voterLinks.addReturnedVoters();
    if (this.mustResign(now)) this.resign(now);
    this.#quorumCheck.tick(now);
    this.#advance(now);
    this.#voterRelease.tick();
    return this.#nextTickMs(now);
  }

  onRegistration(
    link: LinkId,
    { registration, machine }: { readonly registration: Registration; readonly machine: string },
    now: Instant,
  ): void {
    this.#onCaller(link, slaveCallerOf(registration, machine, now), now);
  }

  /** Another coordination server has opened a link to this one. */
  onServer(link: LinkId, call: ServerCall, now: Instant): void {
    this.#onCaller(link, serverCallerOf(call, now), now);
  }

  /** Records another server's report of whether it is in contact with a leader. */
  onLeaderContact(link: LinkId, isLed: boolean, now: Instant): void {
    const caller = this.#callers.get(link);
    if (caller !== undefined) caller.isLed = isLed;
    this.#advance(now);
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
      if (this.#refusesVote(server, now))
        return answer({ kind: 'supported', term, isGiven: false, mark: own.durable });
      this.#timer.supported(server, now);
    } else if (kind !== 'fetch' && term >= own.mark.term)
      this.#timer.heard(server, now, this.#electionTimeoutMs);
    own.hear(question, answer);
    if (term > this.#election.term) this.#election.stepDown();
    this.#advance(now);
  }

  /** Called when our link to `server` has closed. */
  onServerLost(server: string, now: Instant): void {
    this.#timer.lost(server, now);
    this.#advance(now);
  }

  onLinkClosed(link: LinkId, now: Instant): void {
    const caller = this.#callers.get(link);
    if (caller !== undefined) this.#absent.left(caller, this.#election.lists);
    this.#callers.delete(link);
    this.#voterLinks.update();
    this.#advance(now);
  }

  onVoterReply(link: LinkId, reply: VoterReply, now: Instant): void {
    const voter = this.#callers.get(link)?.voter;
    if (voter !== undefined) this.#election.answered(voter.store, reply, now);
  }

  /** Writes to the metadata log. `then` is called when that is durable. Only for a server that leads. */
  commit(changes: readonly Change[], then: () => void): void {
    this.#election.commit(changes, then);
  }

  /** Calls `then` once a majority has confirmed that this server still leads (J8). */
  confirmLeadership(then: () => void): void {
    this.#election.confirmLeadership(then);
  }

  /** Calls `then` once the drained slave on this link is no longer a voter, and so may shut down. */
  whenReleased(link: LinkId, then: () => void): void {
    this.#voterRelease.whenReleased(link, then);
  }

  /** The links of slaves that should try another server, such as those that have waited since `waitingSince`. */
  slavesToRedirect(waitingSince: Instant, now: Instant): readonly LinkId[] {
    if (this.#election.isLeading) return [];
    const isLedElsewhere = this.leaderAt(now) !== undefined || this.#resignation.isAbstaining(now);
    return slavesToRedirect(this.#context, { isLedElsewhere, waitingSince });
  }

  follow(view: View): void {
    this.#view = view;
    this.#resignation.follow(view);
  }

  /** Whether this server is the leader on an unhealthy host, and will resign at the next periodic check (U6). */
  mustResign(now: Instant): boolean {
    const others = new Set(this.#callers.servers.map(([, { voter }]) => voter?.store));
    const isDispensable = 2 * others.size > this.#options.serverPosition().servers;
    return (
      this.#resignation.isDue(this.#slavesOfOtherServers, now) && this.#election.isLeading && isDispensable
    );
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

  /** Forces a quorum (J13). Returns the reason if that is refused. */
  rescue(now: Instant): string | undefined {
    const obstacle = obstacleOf(this.#context);
    if (obstacle !== undefined) return obstacle;
    if (this.trouble === undefined) return 'the metadata log has a quorum, so none needs to be forced';
    if (!this.#options.own.mark.isWhole && this.#voterLinks.connected.size === 0)
      return 'no reachable server has a metadata log';
    this.#election.rescue(now);
    return undefined;
  }

  #onCaller(link: LinkId, caller: Caller, now: Instant): void {
    this.#callers.set(link, caller);
    this.#founding.postponeIfClusterExists(now);
    this.#voterLinks.update(caller.voter?.store);
    if (!this.#election.isLeading) this.#advance(now);
  }

  /** Starts a campaign if one is due. On the leader, advances any change of voters instead. */
  #advance(now: Instant): void {
    if (this.#hasStarted && (this.#election.isLeading || this.#mayCampaign(now))) this.#election.tick(now);
    const hasLeader = this.#election.isLeading || this.#timer.leader(now) !== undefined;
    this.#timer.noteTerm(this.#options.own.mark.term, hasLeader);
    this.#announcePreVote(now);
  }

  /** Tells the other servers when this one begins or ceases to refuse its vote to new candidates (J9). */
  #announcePreVote(now: Instant): void {
    const isInContact = this.hasQuorum(now) || this.#timer.whom(now) !== undefined;
    const isLed = isInContact || this.#founding.mustBlockOthers || this.#resignation.isAbstaining(now);
    if (isLed === this.#isLed) return;
    this.#isLed = isLed;
    this.#options.callbacks.hears(isLed);
  }

  /** Whether this server has a leader or another candidate, or abstains (J9). */
  #refusesVote(candidate: string, now: Instant): boolean {
    const followed = this.#timer.whom(now);
    const followsAnother = followed !== undefined && followed !== candidate;
    return this.hasQuorum(now) || this.#resignation.isAbstaining(now) || followsAnother;
  }

  #mayCampaign(now: Instant): boolean {
    return now >= this.#campaignAt(now) && !this.#defers(now) && obstacleOf(this.#context) === undefined;
  }

  /** When this server may campaign. A single server may at once, since nobody else can lead. */
  #campaignAt(now: Instant): Instant {
    if (!hasOtherServers(this.#context) && !this.#resignation.isAbstaining(now)) return now;
    const turn = this.#timer.standsAt(now, this.#options.serverPosition(), this.#election.lastCandidacy);
    return after(turn, this.#resignation.delayMs(this.#slavesOfOtherServers, now));
  }

  #defers(now: Instant): boolean {
    const hasJustCome = ({ voter, since }: Caller): boolean =>
      voter?.mark.isWhole === true && now < after(since, DEFERENCE_MS);
    return !this.#options.own.mark.isWhole && this.#callers.servers.some(([, one]) => hasJustCome(one));
  }

  #nextTickMs(now: Instant): number {
    if (this.#election.areVotesMoving(now)) return MOVING_TICK_MS;
    if (this.#election.isLeading) return this.#election.isEstablished ? TICK_MS : SHORT_TICK_MS;
    const quietMs = this.#timer.quietUntil - now;
    if (quietMs > 0) return quietMs;
    const dueMs = this.#campaignAt(now) - now;
    return dueMs > 0 ? Math.min(TICK_MS, dueMs) : TICK_MS;
  }

  get #electionTimeoutMs(): number {
    return Math.max(
      ELECTION_TIMEOUT_MS_MIN,
      this.#view?.settings.failureTimeoutMs ?? ELECTION_TIMEOUT_MS_MIN,
    );
  }

  get #slavesOfOtherServers(): readonly (SlaveId | undefined)[] {
    return this.#callers.servers.map(([, { beside }]) => beside);
  }

  /**
   * The id of the cluster in our own metadata log, or else of the cluster to which most connected slaves and servers
   * belong.
   */
  get #clusterId(): string | undefined {
    return this.#view?.clusterId ?? this.#options.clusterId ?? this.#callers.commonest;
  }
}
