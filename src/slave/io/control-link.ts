/**
 * The link to a coordination server: dials it, registers, and keeps the link. When the link ends, the next server is
 * tried.
 *
 *     waiting ─► dialling ─► registering ─► registered ─► (closed, refused, no reply) ─► waiting …
 *                 100 ms, doubling to 500 ms, after each failure; the servers in turn, at first without a pause
 *
 * A dead host closes no connections. So when the current server falls silent, the slave keeps that link, and also tries
 * another server. The other server either is the leader and accepts the slave, or replies with the leader's address.
 *
 * Waiting and successful registration are each logged once. Messages from the state machine are dropped while the slave
 * is unregistered; it resends what matters after registering. This file does not interpret messages.
 */
import { type Address, formatAddress, parseAddress } from '../../common/address.ts';
import { now } from '../../common/io/clock.ts';
import { type ClusterSecret, HANDSHAKE_MS_MAX } from '../../common/io/cluster-secret.ts';
import { dialLink, type Link, type LinkHandler } from '../../common/io/link.ts';
import type { Log } from '../../common/io/log.ts';
import { Redial } from '../../common/io/redial.ts';
import type { VoterReply, Question } from '../../common/metadata-log/voter.ts';
import { decodeQuestion, encodeVoterMessage, isVoterMessage } from '../../common/metadata-log/voter-codec.ts';
import { decodeToSlave, encodeControl, isOfLaterKind } from '../../common/message/control-codec.ts';
import { hangUpHints } from '../../common/message/control-frame.ts';
import type { FromSlave, Registration, ToSlave } from '../../common/message/control.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { after, type Instant, NEVER } from '../../common/time.ts';
import { afterSlack, slackMs } from '../../common/clocks/io/thread-lateness.ts';

export interface ControlEvents {
  /** Builds an up-to-date registration message. */
  registration(): Registration;
  /**
   * Handles a message. `server` is the IP address actually connected to, since a host name may resolve to several
   * servers.
   */
  message(message: ToSlave, server: Address): void;
  /** Handles a request to this slave's replica of the metadata log. Requests may arrive even while unregistered. */
  question(question: Question, answer: (reply: VoterReply) => void): void;
  closed(): void;
  /** Called after a failed dial or a closed link if `isLeaderInReach` is false. */
  unreachable(): void;
}

const REDIAL = { firstMs: 100, maxMs: 500 };
const DIAL_MS_MAX = 2_000;

/**
 * The dial timeout for the first `SHORT_ROUNDS` passes over a list of several servers, so that a dead host is skipped
 * quickly. Later passes have pauses and a longer timeout, which a busy server needs.
 */
const DIAL_MS_SHORT = 300;
const SHORT_ROUNDS = 2;

/** A server must answer a registration within this time. Otherwise the next one is tried. */
const REGISTRATION_MS_MAX = 5_000;

/**
 * The registration timeout for the leader whose link has just ended. It is short, because that server's network may be
 * faulty, and the next leader does not wait long for slaves (U6).
 */
const FORMER_LEADER_MS = 500;

/**
 * How long the leader whose link has just ended is skipped, unless another server redirects to it. Applies only if this
 * process has a coordination server, which can be asked for the leader.
 */
const SKIPPED_MS = 3_000;

const isSame = (a: Address | undefined, b: Address | undefined): boolean =>
  a?.host === b?.host && a?.port === b?.port;

/**
 * Records whether the dialled host name resolved to the intended server, since its cached IP address may be stale. If
 * the reply redirects to the very address that was dialled, some other server must have answered (I18).
 */
function noteReply(link: Link, server: Address, message: ToSlave): void {
  const leader = message.kind === 'refused' ? parseAddress(message.leader ?? '') : undefined;
  if (message.kind === 'registered' || (leader !== undefined && !isSame(leader, server)))
    link.notePlausible();
  else if (message.kind === 'refused' && leader === undefined) link.noteUndecided();
}

export interface ControlOptions {
  readonly servers: readonly Address[];
  /**
   * The coordination server in this process. It is asked first for the leader, since a faulty remote server may be slow
   * to answer.
   */
  readonly home?: Address | undefined;
  readonly secret: ClusterSecret | undefined;
  readonly events: ControlEvents;
  readonly log: Log;
}

export class ControlLink {
  readonly #servers: readonly Address[];
  readonly #home: Address | undefined;
  readonly #secret: ClusterSecret | undefined;
  readonly #events: ControlEvents;
  readonly #log: Log;
  readonly #redial = new Redial(REDIAL, () => this.#dial());
  #link: Link | undefined;
  #server: Address | undefined;
  #isRegistered = false;
  #registeredAt: Instant = NEVER;
  /** The server that this slave was last registered with, and when that link ended. */
  #lost: { readonly server: Address | undefined; readonly at: Instant } | undefined;
  #isClosed = false;
  #isWaitTold = false;
  #hasHinted = false;
  /** Why the last registration was refused. */
  #refusal: string | undefined;
  #turn = 0;
  /** The number of dials since the last registration. */
  #dials = 0;
  /** The servers that could not be dialled since a link was last opened. */
  readonly #unreached = new Set<Address>();
  /** The leader's address, from another server's redirect. */
  #leader: Address | undefined;
  /** The server to try next, unless the leader is known. */
  #first: Address | undefined;
  /** A trial connection that asks another server whether it leads, while the current server is silent. */
  #trial: 'none' | 'dialling' | Link = 'none';
  #cancelTimeout: (() => void) | undefined;

  constructor({ servers, home, secret, events, log }: ControlOptions) {
    this.#home = home;
    this.#servers = servers;
    this.#secret = secret;
    this.#events = events;
    this.#log = log;
  }

  get isRegistered(): boolean {
    return this.#isRegistered;
  }

  /** Whether the slave is registered, or was registered before and another listed server may still take over. */
  get isLeaderInReach(): boolean {
    if (this.#isRegistered) return true;
    const hasOthers = this.#servers.length > 1 && this.#registeredAt !== NEVER;
    return hasOthers && this.#servers.some((server) => !this.#unreached.has(server));
  }

  start(): void {
    this.#dial();
  }

  tell(message: FromSlave): void {
    if (this.#isRegistered) this.#link?.send(encodeControl(message));
  }

  /** Registers on the present link. If there is none, the next link registers anyway. */
  register(): void {
    this.#isRegistered = false;
    if (this.#link === undefined) return;
    this.#link.send(encodeControl(this.#events.registration()));
    this.#cancelTimeout?.();
    this.#cancelTimeout = afterSlack(this.#timeoutMs, () =>
      this.#link?.destroy('no answer to the registration'),
    );
  }

  get #timeoutMs(): number {
    const lost = this.#lost;
    const isRecent =
      lost !== undefined && this.#servers.length > 1 && now() < after(lost.at, REGISTRATION_MS_MAX);
    return isRecent && this.#otherThanPresent(lost.server) === undefined
      ? FORMER_LEADER_MS
      : REGISTRATION_MS_MAX;
  }

  /** Registers again, unless that is under way: the server does not know this slave any more. */
  registerAfresh(): void {
    if (this.#isRegistered) this.register();
  }

  /** Handles a temporary refusal by closing the link and dialling again. */
  retry(why: string): void {
    // Log the warning again if the reason has changed.
    if (why !== this.#refusal) this.#isWaitTold = false;
    this.#refusal = why;
    this.#sayWait(why);
    this.#link?.destroy(why);
  }

  /**
   * Tries another server if the current server has been silent for a failure timeout. `answeredAt` is when it last
   * answered a heartbeat. A server that has never answered is kept, since heartbeats may simply be unable to reach it.
   */
  lookElsewhere(answeredAt: Instant, failureTimeoutMs: number): void {
    const isAnswering = answeredAt > this.#registeredAt;
    if (this.#servers.length < 2 || !this.#isRegistered || !isAnswering) return;
    if (this.#trial === 'none' && now() > after(answeredAt, failureTimeoutMs + slackMs())) this.#askAnother();
  }

  #askAnother(): void {
    this.#first = this.#otherThanPresent(this.#home);
    const server = this.#otherThanPresent(this.#next());
    if (server === undefined) return;
    this.#trial = 'dialling';
    this.#open(server, (link) => this.#onTrial(link, server)).catch(() => {
      this.#trial = 'none';
    });
  }

  #open(server: Address, handler: (link: Link) => LinkHandler): Promise<unknown> {
    this.#dials += 1;
    const hasTime = this.#dials > this.#shortDials;
    const timeoutMs = hasTime ? DIAL_MS_MAX : DIAL_MS_SHORT;
    // Use a short handshake timeout at first, since a frozen server also accepts connections. But a CPU-starved server
    // needs the long timeout, or its handshakes would keep restarting.
    const handshakeMs = hasTime || slackMs() > 0 ? HANDSHAKE_MS_MAX : undefined;
    return dialLink({ ...server, timeoutMs, handshakeMs, secret: this.#secret, handler });
  }

  get #shortDials(): number {
    return this.#servers.length < 2 ? 0 : SHORT_ROUNDS * this.#servers.length;
  }

  #onTrial(link: Link, server: Address): LinkHandler {
    if (this.#isClosed || !this.#isRegistered) link.close();
    else link.send(encodeControl(this.#events.registration()));
    this.#trial = link;
    const cancelTimeout = afterSlack(REGISTRATION_MS_MAX, () => link.destroy('no answer'));
    return {
      frames: (_, frames) => {
        for (const frame of frames) {
          const message = this.#trial === link && !isVoterMessage(frame) ? decodeToSlave(frame) : undefined;
          if (message?.kind === 'refused') {
            noteReply(link, server, message);
            this.#leader = this.#otherThanPresent(parseAddress(message.leader ?? ''));
            return link.destroy(message.why);
          }
          // Any reply other than a refusal means that this server accepts the slave.
          if (message !== undefined) {
            cancelTimeout();
            this.#moveTo(link, server);
          }
          this.#onFrame(link, frame);
        }
      },
      closed: (_, why) => {
        cancelTimeout();
        if (this.#trial === link) this.#trial = 'none';
        if (this.#link === link) this.#onClosed(why);
      },
    };
  }

  #otherThanPresent(address: Address | undefined): Address | undefined {
    return isSame(address, this.#server) ? undefined : address;
  }

  #moveTo(link: Link, server: Address): void {
    const before = this.#link;
    this.#trial = 'none';
    this.#link = link;
    this.#server = server;
    this.#isRegistered = false;
    before?.destroy('another server has taken its place');
    this.#events.closed();
  }

  /** Suppresses the warning about a lost link, since the coordination server may stop together with this slave. */
  expectEnd(): void {
    this.#isWaitTold = true;
  }

  /** Sends the queued messages, and then closes the link. */
  close(): void {
    this.#isClosed = true;
    this.#isRegistered = false;
    this.#redial.stop();
    this.#cancelTimeout?.();
    this.#link?.close();
  }

  /** The next server to dial: the leader if known, otherwise each server in turn. */
  #next(): Address | undefined {
    const leader = this.#leader ?? this.#first;
    this.#leader = this.#first = undefined;
    if (leader !== undefined) return leader;
    const servers = this.#servers.filter((server) => !this.#isSkipped(server));
    this.#turn += 1;
    return servers[(this.#turn - 1) % servers.length] ?? this.#home;
  }

  #isSkipped(server: Address): boolean {
    const lost = this.#lost;
    if (lost === undefined || this.#home === undefined || isSame(server, this.#home)) return false;
    return isSame(server, lost.server) && now() < after(lost.at, SKIPPED_MS);
  }

  #dial(): void {
    const server = this.#next();
    if (server === undefined || this.#isClosed) return;
    this.#open(server, (link) => this.#onOpened(link, server)).catch((error: unknown) => {
      if (this.#servers.includes(server)) this.#unreached.add(server);
      this.#dialLater(messageOf(error));
    });
  }

  #onOpened(link: Link, server: Address): LinkHandler {
    if (this.#isClosed) link.close();
    this.#link = link;
    this.#server = server;
    this.#unreached.clear();
    this.register();
    let isAnswered = false;
    return {
      frames: (_, frames) => {
        isAnswered = true;
        for (const frame of frames) this.#onFrame(link, frame);
      },
      closed: (_, why) => {
        if (this.#link === link) this.#onClosed(isAnswered ? why : this.#withHints(why));
      },
    };
  }

  /** Explains a hang-up without an answer. The first one is logged even if another failure was logged before. */
  #withHints(why: string): string {
    const isFirstContact = this.#registeredAt === NEVER;
    if (isFirstContact && !this.#hasHinted) this.#isWaitTold = false;
    this.#hasHinted = true;
    return `${why} without an answer${this.#secret === undefined ? hangUpHints.secret : ''}${isFirstContact ? hangUpHints.release : ''}`;
  }

  #onFrame(link: Link, frame: Buffer): void {
    if (!link.isOpen) return;
    if (isVoterMessage(frame)) return this.#onQuestion(link, decodeQuestion(frame));
    const message = decodeToSlave(frame);
    if (message === undefined) {
      if (isOfLaterKind(frame)) return;
      link.destroy('it sent an invalid message');
      return;
    }
    if (this.#server === undefined) return;
    noteReply(link, this.#server, message);
    if (message.kind === 'registered') this.#onRegistered(this.#server);
    if (message.kind === 'refused') {
      this.#cancelTimeout?.();
      this.#leader = parseAddress(message.leader ?? '');
      if (this.#leader !== undefined) return link.destroy(message.why);
    }
    const { host, port } = this.#server;
    this.#events.message(message, { host: link.remoteAddress ?? host, port });
  }

  /** Passes a request to this slave's replica of the metadata log, and answers on the link that it came from. */
  #onQuestion(link: Link, question: Question | undefined): void {
    if (question === undefined) link.destroy('it sent an invalid message');
    else this.#events.question(question, (reply) => link.send(encodeVoterMessage(reply)));
  }

  #onRegistered(server: Address): void {
    this.#isRegistered = true;
    this.#registeredAt = now();
    this.#redial.reset();
    this.#dials = 0;
    this.#lost = undefined;
    this.#cancelTimeout?.();
    this.#log.info(`registered with the coordination server at ${formatAddress(server)}`, {}, 'connecting');
    this.#isWaitTold = false;
    this.#refusal = undefined;
  }

  #onClosed(why: string): void {
    const home = this.#isRegistered ? this.#home : undefined;
    if (this.#isRegistered) this.#lost = { server: this.#server, at: now() };
    this.#link = undefined;
    this.#isRegistered = false;
    this.#cancelTimeout?.();
    if (this.#isClosed) return;
    this.#events.closed();
    this.#first = home;
    this.#dialLater(why);
  }

  #dialLater(why: string): void {
    if (this.#isClosed) return;
    if (!this.isLeaderInReach) this.#events.unreachable();
    // A redirect to the leader needs no warning.
    if (this.#leader === undefined) this.#sayWait(why);
    // Redial at once: clients may be waiting for a failover, which needs this slave to find the new leader.
    if (this.#dials > 0 && this.#dials < this.#shortDials) this.#dial();
    else this.#redial.later();
  }

  #sayWait(why: string): void {
    if (this.#isWaitTold) return;
    this.#isWaitTold = true;
    const servers = this.#servers.map(formatAddress).join(', ');
    this.#log.warn(`not registered with a coordination server yet (${servers}), trying again: ${why}`);
  }
}
