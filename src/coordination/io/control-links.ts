/**
 * The links that slaves and other coordination servers open to this one: numbers them, decodes their messages, and closes
 * them if they are invalid.
 *
 *     accepted ─► unregistered ──(registered)──► a slave's
 *                   │  │  ▲                         │
 *          5 s, closed │  └─────────(buried)────────┘
 *                      └──(hello)───► a server's ──(silent)──► closed
 *
 * The leader sends `registered` to accept a slave, and `buried` to tell a slave that it was declared dead and must
 * register again. `server-hello` is another coordination server's greeting.
 *
 * Before `begin`, links are accepted but not read, so slaves that connect early wait for their reply.
 *
 * An invalid frame closes the link, since the next one cannot be trusted either. Who may register is decided elsewhere.
 *
 * Invariants
 *   1. A link's number is never reused.
 *   2. `closed` is called once for each link that was accepted, after its last message.
 */
import { isLocal } from '../../common/address.ts';
import type { Link, LinkHandler } from '../../common/io/link.ts';
import type { Log } from '../../common/io/log.ts';
import { RateLimitedLog } from '../../common/io/rate-limited-log.ts';
import { isProven } from '../../common/io/store-key.ts';
import type { VoterReply, Question } from '../../common/metadata-log/voter.ts';
import {
  decodeVoterReply,
  encodeVoterMessage,
  isVoterMessage,
} from '../../common/metadata-log/voter-codec.ts';
import { isServerHelloProven, isVoterProven, isRegistrationProven } from '../../common/message/claims.ts';
import {
  decodeFromServer,
  decodeFromSlave,
  encodeControl,
  isOfLaterKind,
} from '../../common/message/control-codec.ts';
import { type ProtocolRefusal, protocolRefusalOf } from '../../common/message/control-frame.ts';
import type { FromSlave, Registration, ToSlave, Welcome } from '../../common/message/control.ts';
import { type FromServer, SILENCE_MS, type ToServer } from '../../common/message/servers.ts';
import type { SlaveId } from '../../common/ids.ts';
import { now } from '../../common/io/clock.ts';
import { after, type Instant } from '../../common/time.ts';
import type { Identity } from '../health/heartbeat-tally.ts';
import type { LinkId } from '../state.ts';
import type { KeyOf } from './heartbeat-keys.ts';
import { afterSlack, slackMs } from '../../common/clocks/io/thread-lateness.ts';

/**
 * How long a new connection may take to register. Slaves register immediately, so a slower connection is stuck or does
 * not come from a slave.
 */
const REGISTER_MS_MAX = 5_000;

/** The most unregistered connections at a time. A cluster has tens of slaves, which may all connect at once. */
const UNREGISTERED_MAX = 1_024;

export interface LinkEvents {
  message(link: LinkId, message: FromSlave): void;
  /** A message from another coordination server, which has proved that it owns its store id. */
  onServer(link: LinkId, message: FromServer): void;
  /** A reply from a voter (a replica of the metadata log). */
  answer(link: LinkId, reply: VoterReply): void;
  /** A slave or server of another protocol has called, and was refused. */
  otherProtocol(): void;
  closed(link: LinkId): void;
}

export interface LinkCounters {
  readonly open: number;
  readonly unregistered: number;
  /** Frames that could not be decoded, since the start. */
  readonly malformed: number;
  /** Links that were refused, or did not register in time, since the start. */
  readonly turnedAway: number;
}

interface Known {
  readonly id: LinkId;
  readonly link: Link;
  /** Cancels the registration timeout. Set only while the link is unregistered. */
  cancelDeadline: (() => void) | undefined;
  /** The identity in the link's last registration, whether that was accepted or not. */
  start: Identity | undefined;
  /** When the last message arrived, if the other end is a coordination server. */
  greetedAt: Instant | undefined;
}

function turnAway(link: Link, why: string): LinkHandler {
  link.destroy(why);
  return { frames: () => undefined, closed: () => undefined };
}

export class ControlLinks {
  readonly #events: LinkEvents;
  readonly #log: Log;
  readonly #complaints: RateLimitedLog;
  readonly #keyOf: KeyOf;
  readonly #known = new Map<LinkId, Known>();
  #last: { readonly message: ToSlave | ToServer; readonly bytes: Buffer } | undefined;
  #isReading = false;
  #isOver = false;
  #lastId = 0;
  #unregistered = 0;
  /** Where the last accepted registration of each slave came from. */
  readonly origins = new Map<SlaveId, string | undefined>();
  #malformed = 0;
  #turnedAway = 0;

  constructor(events: LinkEvents, { log, keyOf }: { readonly log: Log; readonly keyOf: KeyOf }) {
    this.#events = events;
    this.#log = log;
    this.#keyOf = keyOf;
    this.#complaints = new RateLimitedLog(log);
  }

  get counters(): LinkCounters {
    const malformed = this.#malformed;
    const turnedAway = this.#turnedAway;
    return { open: this.#known.size, unregistered: this.#unregistered, malformed, turnedAway };
  }

  begin(): void {
    this.#isReading = true;
    for (const known of this.#known.values()) {
      this.#awaitRegistration(known);
      known.link.resume();
    }
  }

  accept(link: Link): LinkHandler {
    if (this.#isOver) return turnAway(link, 'the coordination server is stopping');
    if (this.#unregistered >= UNREGISTERED_MAX) {
      this.#turnedAway += 1;
      this.#complaints.warn(
        `more than ${UNREGISTERED_MAX} connections are waiting to register: ${link.remote} was refused`,
      );
      return turnAway(link, 'too many unregistered links');
    }
    this.#lastId += 1;
    const known: Known = {
      id: this.#lastId,
      link,
      cancelDeadline: undefined,
      start: undefined,
      greetedAt: undefined,
    };
    this.#known.set(known.id, known);
    this.#awaitRegistration(known);
    if (!this.#isReading) link.pause();
    return {
      frames: (_link, frames) => this.#onFrames(known, frames),
      closed: (_link, why) => this.#onClosed(known, why),
    };
  }

  /** Does nothing if the link is gone. */
  send(id: LinkId, message: ToSlave | ToServer): void {
    const known = this.#known.get(id);
    if (known === undefined) return;
    if (message.kind === 'registered') return this.#welcome(known, message);
    known.link.send(this.#bytesOf(message));
    // A slave that was declared dead must register again in time, or the link is closed.
    if (message.kind === 'buried') this.#awaitRegistration(known);
  }

  /** Does nothing if the link is gone. */
  ask(id: LinkId, question: Question): void {
    this.#known.get(id)?.link.send(encodeVoterMessage(question));
  }

  #welcome(known: Known, message: Welcome): void {
    const heartbeatKey = known.start && this.#keyOf(known.start).toString('hex');
    known.link.send(encodeControl({ ...message, heartbeatKey }));
    if (known.start !== undefined) this.origins.set(known.start.slave, known.link.remoteAddress);
    this.#forgetDeadline(known);
  }

  /** Encodes a message. The last result is cached, because a broadcast sends the same message to all slaves. */
  #bytesOf(message: ToSlave | ToServer): Buffer {
    if (this.#last?.message !== message) this.#last = { message, bytes: encodeControl(message) };
    return this.#last.bytes;
  }

  /** Whether a slave has registered on the link and was accepted, or another server has proved who it is. */
  isAdmitted(id: LinkId): boolean {
    const known = this.#known.get(id);
    return known !== undefined && known.cancelDeadline === undefined;
  }

  /** The link's remote address; undefined if the link is gone. */
  addressOf(id: LinkId): string | undefined {
    return this.#known.get(id)?.link.remoteAddress;
  }

  /** The link's local address, which the other end has dialled. */
  ownAddressOf(id: LinkId): string | undefined {
    return this.#known.get(id)?.link.localAddress;
  }

  /** The link's remote address, or '' if the other end is on this host. */
  machineOf(id: LinkId): string {
    const link = this.#known.get(id)?.link;
    const remote = link?.remoteAddress ?? '';
    return isLocal(remote, link?.localAddress ?? '') ? '' : remote;
  }

  /** Closes the links of servers that have fallen silent, since a dead machine does not close its connections. */
  dropSilent(): void {
    for (const { link, greetedAt } of this.#known.values())
      if (greetedAt !== undefined && now() > after(greetedAt, SILENCE_MS + slackMs()))
        link.destroy('it is silent');
  }

  closeAll(): void {
    for (const id of this.#known.keys()) this.close(id);
  }

  /** Closes all links, and takes no new ones. */
  end(): void {
    this.#isOver = true;
    this.closeAll();
  }

  /** Sends what is still waiting, then closes the link. */
  close(id: LinkId): void {
    this.#known.get(id)?.link.close();
  }

  #onFrames(known: Known, frames: readonly Buffer[]): void {
    for (const frame of frames) {
      // An earlier message may have closed the link.
      if (!known.link.isOpen) return;
      const refusal = protocolRefusalOf(frame);
      if (refusal !== undefined) return this.#onOtherProtocol(known, refusal);
      if (isVoterMessage(frame)) {
        const reply = decodeVoterReply(frame);
        if (reply === undefined) return this.#onMalformed(known);
        this.#events.answer(known.id, reply);
        continue;
      }
      const message = decodeFromSlave(frame);
      if (message === undefined) {
        if (!this.#tookFromServer(known, frame) && !isOfLaterKind(frame)) return this.#onMalformed(known);
        continue;
      }
      if (message.kind === 'register' && !this.#isCredible(known, message)) return;
      this.#events.message(known.id, message);
    }
  }

  /**
   * Handles a message from another coordination server. Returns false for any other frame, or an unauthenticated
   * sender.
   */
  #tookFromServer(known: Known, frame: Buffer): boolean {
    const message = decodeFromServer(frame);
    if (message === undefined) return false;
    const isProvenNow = message.kind === 'server-hello' && isServerHelloProven(message, isProven);
    if (!isProvenNow && (message.kind === 'server-hello' || known.greetedAt === undefined)) return false;
    known.greetedAt = now();
    this.#forgetDeadline(known);
    this.#events.onServer(known.id, message);
    return true;
  }

  /**
   * Verifies a registration's signatures. Closes the link if the sender cannot prove that it owns its store id (I8).
   */
  #isCredible(known: Known, registration: Registration): boolean {
    const { slave, store, boot } = registration;
    known.start = { slave, store, bootNonce: boot.nonce };
    if (isRegistrationProven(registration, isProven) && isVoterProven(registration, isProven)) return true;
    this.#turnedAway += 1;
    this.#complaints.warn(`${known.link.remote} claimed to be ${slave}, but could not prove it`);
    const why = 'it has not proved that its store is its own';
    known.link.send(encodeControl({ kind: 'refused', why, isFinal: true }));
    known.link.close();
    return false;
  }

  #onOtherProtocol({ link }: Known, { why, frame }: ProtocolRefusal): void {
    this.#turnedAway += 1;
    this.#complaints.warn(`the server at ${link.remoteAddress ?? link.remote} ${why}`);
    link.send(frame);
    link.close();
    this.#events.otherProtocol();
  }

  #onMalformed({ link }: Known): void {
    this.#malformed += 1;
    this.#complaints.warn(
      `${link.remote} sent something to the peer port that is not a message of this version: its connection was closed`,
    );
    link.destroy('invalid message');
  }

  #onClosed(known: Known, why: string): void {
    this.#forgetDeadline(known);
    this.#known.delete(known.id);
    this.#log.debug(`control link ${known.id} from ${known.link.remote} closed: ${why}`);
    this.#events.closed(known.id);
  }

  #awaitRegistration(known: Known): void {
    this.#forgetDeadline(known);
    this.#unregistered += 1;
    known.cancelDeadline = afterSlack(REGISTER_MS_MAX, () => {
      this.#turnedAway += 1;
      this.#log.debug(`control link ${known.id} from ${known.link.remote} has not registered`);
      known.link.close();
    });
  }

  #forgetDeadline(known: Known): void {
    if (known.cancelDeadline === undefined) return;
    known.cancelDeadline();
    known.cancelDeadline = undefined;
    this.#unregistered -= 1;
  }
}
