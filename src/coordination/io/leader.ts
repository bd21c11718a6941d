/**
 * Drives the leader election: finds the metadata log, and runs the coordinator while this server leads.
 *
 *     slaves register ─► `election/leadership.ts` ─► the leader's first commit is durable ─► the coordinator begins
 *     servers connect
 *
 * Until this server leads, its state reflects the local copy of the metadata log, and registering slaves wait, or are
 * redirected to the leader.
 */
import { resolve } from 'node:path';

import { type Address, plainHost } from '../../common/address.ts';
import type { EpochHistory } from '../../common/metadata-log/forced-quorum.ts';
import { now, wallNow } from '../../common/io/clock.ts';
import type { VoterReply } from '../../common/metadata-log/voter.ts';
import type { QuorumStatus } from '../../common/message/admin.ts';
import type { FromSlave, ToSlave } from '../../common/message/control.ts';
import { type FromServer, type ServerFront, SIGN_EVERY_MS } from '../../common/message/servers.ts';
import type { Reply } from '../../common/reply.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { after, type Instant, later, NEVER, LONG_AGO } from '../../common/time.ts';
import type { View } from '../../common/view.ts';
import type { Partition } from '../../common/ids.ts';
import { requestChange } from '../../gateway/io/leader-requests.ts';
import { clusterIn, formatIn, historyIn, type ClusterMetadata, type UsersRecord } from '../metadata-log.ts';
import { isInContact } from '../election/contact-tracker.ts';
import { ownHistoryOf, withoutDivergedVoter } from '../election/divergence.ts';
import { Leadership } from '../election/leadership.ts';
import { MigrationWait } from '../election/migration-wait.ts';
import type { Source } from '../election/election.ts';
import { RESIGN_MS } from '../election/resignation.ts';
import { redirectSlaves, sendToSlave } from '../election/slave-messages.ts';
import type { SharedCommand } from '../membership/order.ts';
import { Memo } from '../reporting/memo.ts';
import type { LinkId } from '../state.ts';
import { type Others, Peers } from './peers.ts';
import type { CoordinatorRunner } from './coordinator-runner.ts';
import { heartbeatKeys, type KeyOf } from './heartbeat-keys.ts';
import { changesOfStart, type InitialMetadata } from './metadata-log-store.ts';
import { type LastContact, lastContactOf } from './last-contact.ts';
import type { LeaderOptions } from './leader-options.ts';
import { rosterOf } from './own-roster.ts';
import type { Roster } from './roster.ts';
import type { KnownLeader } from './standby.ts';
import type { RewriteStep } from '../../common/maxmemory.ts';
import { MetadataLoader } from './metadata-loader.ts';
import { ownPlaceOf } from './own-address.ts';
import { QuorumWarning } from './quorum-warning.ts';
import type { Declarer } from '../settings/io/users-files.ts';
import type { Users } from '../../redis/acl/users.ts';
import { slackMs } from '../../common/clocks/io/thread-lateness.ts';
import { isAlone } from '../election/server-position.ts';

/**
 * The number of voters (replicas of the metadata log) with `--journal-voters all`. Five survive any two failures; more
 * only add latency.
 */
const VOTERS_MAX = 5;

const ONLY_A_GATEWAY =
  'this server is only a gateway, and reaches no leader: check that --coordination names the peer ports (usually 17000) of servers that run';

export class Leader {
  readonly roster: Roster;
  readonly #options: LeaderOptions;
  readonly #leadership: Leadership;
  readonly #peers: Peers;
  /**
   * The metadata with which this server would begin to lead. It is replaced if other voters have a newer metadata log.
   */
  #metadata: InitialMetadata;
  #keyOf: KeyOf;
  readonly #loader: MetadataLoader;
  readonly #storedHistory = new Memo(() => historyIn(this.#options.directory.store));
  readonly #migration = new MigrationWait(() => formatIn(this.#options.directory.store));
  #runner: CoordinatorRunner | undefined;
  #timer: NodeJS.Timeout | undefined;
  #tickedAt = NEVER;
  readonly #warning: QuorumWarning;
  readonly #lastContact: LastContact;

  constructor(options: LeaderOptions) {
    this.#options = options;
    const { config, directory, links, log, secret, ports, info } = options;
    this.#warning = new QuorumWarning(log);
    this.#lastContact = lastContactOf(config, directory.voter, log);
    const { own, voter } = directory;
    const { place, address } = ownPlaceOf(config);
    const isGatewayOnly = config.gatewayOnly === 'yes';
    this.#loader = new MetadataLoader(options, options.beside ?? address);
    this.#metadata = this.#loader.next();
    this.#keyOf = heartbeatKeys(this.#metadata.heartbeatSecret);
    this.#leadership = new Leadership({
      own: voter,
      clusterId: clusterIn(directory.store),
      leader: `${own.store}.${own.start}`,
      votersMax: config.voters === 'all' ? VOTERS_MAX : config.voters,
      startedAt: now(),
      serverPosition: () => this.#peers.serverPosition,
      address,
      beside: options.beside,
      zone: config.zone,
      chance: Math.random(),
      slackMs,
      hasLostMetadataLog: directory.hasLostMetadataLog,
      isWanted: () => this.#runner?.hasOrders === true,
      obstacle: () => (isGatewayOnly ? ONLY_A_GATEWAY : this.#migration.obstacleAt(now())),
      ask: (link, question) => links().ask(link, question),
      callbacks: {
        leads: (source) => this.#lead(source),
        deposed: () => this.#stepAside(),
        hears: (isLed) => this.#peers.hears(isLed),
      },
    });
    this.#peers = new Peers({
      own,
      voter,
      servers: config.coordination,
      place,
      address,
      isGatewayOnly,
      beside: options.beside,
      zone: config.zone,
      secret,
      log,
      links,
      ports,

      info,
      declarations: this.#loader.declarations,
      declared: (declarations) => this.#runner?.feed({ kind: 'declarations', declarations }),
      usage: options.usage,
      running: options.running,
      leadership: () => this.#leadership,
      clusterId: () => clusterIn(directory.store),
      history: () => this.#history,
      isRegistered: (slave) => this.isLeading && this.#runner?.state.sessions.has(slave) === true,
      asked: () => {
        this.#standBy();
        options.changed();
      },
      reached: options.changed,
      absences: () => this.#noteAbsent(),
      lost: () => {
        this.#tickNow();
        this.#showOwnMetadata();
      },
      events: this.#leaderEvents(),
    });
    this.roster = rosterOf(options, this.#leadership, this.#peers);
  }

  /** The handlers for state that the leader sends while this server is a standby. */
  #leaderEvents(): ConstructorParameters<typeof Peers>[0]['events'] {
    return {
      follows: (leader) => {
        if (this.isLeading) return;
        this.#leadership.follow(leader.view);
        this.#options.follows(leader);
      },
      users: (users) => {
        const { elsewhere } = this;
        if (elsewhere === undefined) return;
        this.#options.users(users);
        void this.#loader.handOver(users, async (change) => {
          const ask = (args: readonly Buffer[]) => this.ask(elsewhere, args, this.#loader.name);
          return (await requestChange({ kind: 'options', change }, ask)) === undefined;
        });
      },
    };
  }

  /** Falls back to the stored metadata while there is no leader, since the state in memory is outdated. */
  #showOwnMetadata(): void {
    if (!this.isLeading && this.elsewhere === undefined)
      this.#runner?.show(this.#loader.stored() ?? this.#metadata);
  }

  /**
   * Which epochs (configuration versions) the cluster has used, and which it has skipped because an operator forced a
   * new quorum without the missing voters. On the leader, this includes a `force-quorum` that is not durable yet.
   */
  get #history(): EpochHistory | undefined {
    const stored = this.#storedHistory.at(this.#options.directory.voter.durable);
    if (stored === undefined) return undefined;
    const elected = this.#leadership.election.isLeading ? this.#metadata : undefined;
    const { configurations } = this.#runner?.state.view ?? this.#metadata;
    return ownHistoryOf(stored, elected, configurations);
  }

  /** Whether this server is the leader, and its coordinator is running. */
  get isLeading(): boolean {
    return this.#runner?.isRunning === true;
  }

  /** The leader, if this server is a standby that is connected to it. */
  get elsewhere(): KnownLeader | undefined {
    return this.isLeading ? undefined : this.#peers.standby.leader;
  }

  /** Whether this server leads, and is not cut off from the others. */
  get isHeard(): boolean {
    return this.isLeading && this.#leadership.hasQuorum(now());
  }

  /**
   * The gateway address of another server that leads, as long as its messages keep arriving. An open link is not
   * enough, since it can outlast a vanished server.
   */
  get heardLeader(): Address | undefined {
    const { elsewhere } = this;
    if (elsewhere === undefined || elsewhere.server !== this.#leadership.leaderAt(now())) return undefined;
    return { host: elsewhere.advertise ?? plainHost(elsewhere.host), port: elsewhere.port };
  }

  /** Whether no other coordination server is configured, or has ever connected. */
  get isAlone(): boolean {
    return isAlone(this.#peers.serverPosition) && this.reachedAt === undefined;
  }

  get otherServers(): readonly ServerFront[] {
    return this.#peers.standbys.fronts;
  }

  /** The address at which another server has reached this one, if any ever has. */
  get reachedAt(): string | undefined {
    return this.#peers.standbys.reachedAt;
  }

  get meshName(): string | undefined {
    return this.#peers.meshName;
  }

  /** How many other servers, and so how many other gateways, this server knows of. */
  get knownServers(): number {
    return this.#peers.known;
  }

  get otherGateways(): Peers['gateways'] {
    return this.#peers.gateways;
  }

  /** Forwards a client's request to the leader. */
  ask(leader: KnownLeader, args: readonly Buffer[], by: string): Promise<Reply | undefined> {
    return this.#peers.standby.ask(leader, args, by);
  }

  get quorumStatus(): QuorumStatus {
    return this.#lastContact.addedTo(this.#leadership.quorumStatus);
  }

  #noteContact(): void {
    if (isInContact(this.#leadership, this.isLeading, now())) this.#lastContact.note(now(), wallNow());
  }

  /** The metadata with which this server begins to lead. Before an election, it is based on the local copy. */
  get metadata(): ClusterMetadata {
    return this.#metadata;
  }

  get firstUsers(): Users | undefined {
    return this.#loader.firstUsers(this.#metadata);
  }

  /** The object through which this server announces the ACL users in its config files to the other servers. */
  get declarer(): Declarer {
    return this.#loader.declarerAmong(this.#peers);
  }

  noteRewrite(step: RewriteStep): Promise<void> {
    return this.#loader.noteRewrite(step);
  }

  /** The key with which the given run of a slave signs its heartbeats. */
  keyOf(start: Parameters<KeyOf>[0]): Buffer {
    return this.#keyOf(start);
  }

  /** Connects to the other servers, and joins the election. */
  begin(runner: CoordinatorRunner): void {
    this.#runner = runner;
    this.#migration.begin(now());
    this.#peers.begin();
    this.#tick();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#runner = undefined;
    this.#migration.stop();
    this.#peers.close();
    // Close the links, so that another server takes over at once, while our clients are still being answered.
    if (!isAlone(this.#peers.serverPosition)) this.#options.links().end();
  }

  /** Runs the periodic check now, because something may be due sooner than planned. */
  #tickNow(): void {
    clearTimeout(this.#timer);
    if (this.#runner !== undefined) this.#tick();
  }

  /** On a standby, handles a message from the leader, and postpones the next periodic check. */
  #standBy(): void {
    if (this.isLeading) return;
    this.#noteContact();
    // Redirect the slaves that are waiting here to the leader.
    this.#sendElsewhere();
    if (now() >= after(this.#tickedAt, SIGN_EVERY_MS)) this.#tickNow();
    else this.#timer?.refresh();
  }

  #tick(): void {
    this.#tickedAt = now();
    const soonMs = this.#leadership.tick(now());
    this.#timer = setTimeout(() => this.#tick(), soonMs);
    this.#noteVotes();
    this.#noteContact();
    this.#peers.giveSigns();
    this.#options.links().dropSilent();
    this.#sendElsewhere();
    this.#warning.note(this.trouble);
    this.#options.changed();
  }

  #sendElsewhere(): void {
    redirectSlaves(this.#leadership, this.#options.links(), now());
  }

  get others(): Others {
    return this.#peers;
  }

  /** Why the cluster's metadata cannot change at present, if that is so. */
  get trouble(): string | undefined {
    return this.elsewhere === undefined ? this.#leadership.trouble : undefined;
  }

  heard(link: LinkId, message: FromSlave): void {
    if (message.kind === 'usage') return this.roster.reported(link, message);
    if (message.kind === 'register') {
      const machine = this.#options.links().machineOf(link);
      const registration = withoutDivergedVoter(message, this.#history);
      this.#leadership.onRegistration(link, { registration, machine }, now());
      this.#sendElsewhere();
      return this.#runner?.feed({ kind: 'message', link, message, source: machine });
    }
    this.#runner?.feed({ kind: 'message', link, message });
  }

  onOtherProtocol(): void {
    this.#migration.onOtherProtocol(now());
  }

  answered(link: LinkId, reply: VoterReply): void {
    this.roster.answered(link, reply);
    this.#leadership.onVoterReply(link, reply, now());
  }

  onServer(link: LinkId, message: FromServer): void {
    this.#peers.onServer(link, message);
    if (message.kind === 'hears' && message.report !== undefined) this.roster.reported(link, message.report);
    if (message.kind === 'hears' && message.isStopping === true) this.roster.onStopping(link);
    if (message.kind !== 'server-hello') return;
    this.roster.onServer(link, message);
    this.#noteVotes();
    this.#options.changed();
  }

  /** Tells the coordinator when votes begin or cease to move, since the cluster is not `healthy` meanwhile. */
  #noteVotes(): void {
    const areMoving = this.#leadership.areVotesMoving(now());
    if (this.#runner?.noteVotes(areMoving) === true && areMoving) this.#tickSoon();
  }

  #noteAbsent(): void {
    this.#runner?.feed({ kind: 'absent-servers', ...this.#peers.absent });
  }

  closed(link: LinkId): void {
    this.#leadership.onLinkClosed(link, now());
    this.#peers.closed(link);
    this.roster.closed(link);
    this.#options.changed();
    this.#runner?.feed({ kind: 'link-closed', link });
  }

  /** Writes to the metadata log. `then` is called when that is durable. */
  commit(changes: readonly Change[], then: () => void): void {
    this.#leadership.commit(changes, then);
  }

  tell(link: LinkId, message: ToSlave): void {
    sendToSlave(this.#leadership, this.#options.links(), { link, message });
  }

  confirmLeadership(then: () => void): void {
    this.#leadership.confirmLeadership(then);
  }

  follow(view: View, lost: ReadonlySet<Partition>): void {
    this.#leadership.follow(view);
    this.#peers.standbys.follow(view, lost);
    this.#noteVotes();
    if (this.#leadership.mustResign(now())) this.#tickSoon();
  }

  /** Reports that UDP fails between this server and most slaves, so that it resigns if it can (U5). */
  resign(): void {
    this.#leadership.noteDeaf(now());
    if (this.#leadership.mustResign(now())) this.#tickSoon();
  }

  #tickSoon(): void {
    setTimeout(() => this.#tickNow(), RESIGN_MS).unref();
  }

  /** Forwards a notice of busy slaves to the standbys, so that their gateways extend their deadlines, too. */
  tellBusy(notice: ToSlave & { readonly kind: 'busy' }): void {
    this.#peers.standbys.tellAll(notice);
  }

  /** The last time that a slave was reported busy or the leader changed. Request timeouts restart at that time. */
  get busyAt(): Instant {
    const heardAt = later(this.#runner?.state.busy.at ?? LONG_AGO, this.#peers.standby.busyAt);
    return later(heardAt, this.#leadership.changedAt);
  }

  usersChanged(users: UsersRecord): void {
    this.#peers.standbys.setUsers(users);
  }

  /**
   * Waits for the standbys to confirm a change of users or functions. Resolves with an error message that names any
   * standbys that did not confirm (S1, L9).
   */
  usersUnheard(kind: SharedCommand['kind']): Promise<string | undefined> {
    return this.#peers.standbys.usersUnheard(kind);
  }

  /** Stops leading, and closes all links, so that slaves register again, here or elsewhere. */
  #stepAside(): void {
    this.#options.log.warn('another coordination server leads this cluster, or was about to');
    this.#rest();
    this.#options.links().closeAll();
    // The new leader has sent its state already, which was ignored while this server led.
    this.#peers.standby.showAll();
    this.#showOwnMetadata();
  }

  #rest(): void {
    this.#runner?.rest();
    this.#peers.standbys.rest();
  }

  /**
   * Handles `force-quorum`: forms a new quorum without the missing voters (J13). Returns the reason if that is refused.
   */
  rescue(): string | undefined {
    const refusal = this.#leadership.rescue(now());
    if (refusal !== undefined) return refusal;
    this.#loader.force();
    this.#options.log.warn('an operator forces a new metadata quorum: the other voters are gone for good');
    this.#rest();
    return undefined;
  }

  #lead(source: Source): void {
    // Reread the stored metadata, which may have changed while another server led.
    this.#metadata = this.#loader.withUsers(source === 'nobody' ? this.#metadata : this.#loader.next());
    this.#peers.refuseDiverged();
    this.#leadership.commit(changesOfStart(this.#metadata), () => this.#begin(source));
  }

  #begin(source: Source): void {
    const runner = this.#runner;
    if (runner === undefined) return;
    this.#loader.begun();
    const { log, config, begun } = this.#options;
    const { clusterId, heartbeatSecret } = this.#metadata;
    const dir = resolve(config.dir);
    const isOther = source === 'others';
    const which = source === 'nobody' ? 'a new cluster' : 'the cluster';
    log.info(`${which} ${clusterId}, metadata log in ${dir}`, {}, 'connecting');
    if (isOther) log.warn(`${dir} had no metadata log, or not all of it: it was recovered from other voters`);
    this.#keyOf = heartbeatKeys(heartbeatSecret);
    const server = this.#leadership.name;
    const silent = this.#leadership.callers.silentSlaveOf(this.#peers.followedStore);
    runner.begin({ ...this.#metadata, silent, ...(server && { server }) }, isOther);
    const { view, lost, users } = runner.state;
    this.#leadership.follow(view);
    this.#peers.standbys.lead({
      term: this.#leadership.election.term,
      view,
      lost: new Set(lost.keys()),
      users: users.durable,
    });
    begun();
    runner.feed({ kind: 'declarations', declarations: this.#loader.declarations.all });
    this.#noteAbsent();
    this.#noteVotes();
    this.#options.changed();
    for (const [link, message] of this.#leadership.registrations)
      runner.feed({ kind: 'message', link, message, source: this.#options.links().machineOf(link) });
  }
}
