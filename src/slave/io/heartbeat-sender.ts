/**
 * Manages the heartbeats that a slave sends to its coordination server, and their contents.
 *
 * Heartbeats begin with the first registration, and continue if the control link closes, because the slave is still
 * alive. The worker thread is started before the slave registers, since on a busy host that takes longer than a failure
 * timeout.
 */
import type { Address } from '../../common/address.ts';
import { SCRIPT_TIME_LIMIT_MS_MAX } from '../../common/busy.ts';
import type { SlaveId } from '../../common/ids.ts';
import { now } from '../../common/io/clock.ts';
import type { HealthReport, Welcome } from '../../common/message/control.ts';
import { traits } from '../../common/replication.ts';
import { after, type Instant, later, LONG_AGO } from '../../common/time.ts';
import type { ClusterSettings, Member } from '../../common/view.ts';
import { type HeartbeatThread, type HeartbeatPace, startHeartbeats } from './heartbeat-thread.ts';
import { LoopDelay } from '../health/io/loop-delay.ts';
import type { CrashRecorder } from '../quarantine/io/crash-recorder.ts';

export interface HeartbeatSenderOptions {
  /** Called once for each heartbeat. */
  readonly onTurn: () => void;
  /** The server that gets our heartbeats does not know this slave, which should register again. */
  readonly onUnknown: () => void;
  /** The worker has ended, so this slave sends no heartbeats. */
  readonly onFailure: (error: Error) => void;
}

/** Identifies the slave, and the current run of its process. */
interface Sender {
  readonly self: Member;
  readonly nonce: string;
}

/** What a heartbeat says besides "I am here". */
export interface HeartbeatFacts {
  readonly isCommitHung: boolean;
  /** A write of many megabytes is on its way to the disks. */
  readonly isWritingMuch: boolean;
  readonly unheard: readonly SlaveId[];
}

/**
 * How many times per heartbeat the worker thread checks whether the main loop is busy, if replicas elect their owner
 * (`raft`). The other replicas must learn that the owner is merely busy before its leases expire.
 */
const LOOKS_FOR_ELECTIONS = 4;

/**
 * How long an event-loop turn may run beyond the script time limit, for unbounded work such as a command on many
 * millions of elements.
 */
const TURN_MS_BESIDE = 25_000;

/** Heartbeats count as unanswered after this many failure timeouts, which a few lost datagrams cannot explain. */
const UNANSWERED_TIMEOUTS = 3;

const paceOf = ({
  heartbeatMs,
  replication,
  scriptTimeLimitMs = SCRIPT_TIME_LIMIT_MS_MAX,
}: Pick<ClusterSettings, 'heartbeatMs' | 'replication' | 'scriptTimeLimitMs'>): HeartbeatPace => ({
  heartbeatMs,
  looksPerBeat: traits[replication].isSelfGoverned ? LOOKS_FOR_ELECTIONS : 1,
  turnMsMax: scriptTimeLimitMs + TURN_MS_BESIDE,
});

/** The pace until a registration brings the cluster's settings. */
const FIRST_PACE = paceOf({ heartbeatMs: 200, replication: 'successor' });

export class HeartbeatSender {
  #thread: HeartbeatThread | undefined;
  #registeredAt = now();
  #failureTimeoutMs = Infinity;
  #crashRecorder: CrashRecorder | undefined;
  readonly #loopDelay = new LoopDelay();

  constructor(options: HeartbeatSenderOptions) {
    const onTurn = (): void => {
      this.#crashRecorder?.measure();
      options.onTurn();
    };
    this.#thread = startHeartbeats({ ...options, pace: FIRST_PACE, onTurn });
  }

  /** Lets the heartbeat thread record what this slave may die of, until `stop`. */
  recordIn(crashRecorder: CrashRecorder): void {
    this.#crashRecorder = crashRecorder;
    this.#thread?.witness(crashRecorder.witness);
  }

  async started(): Promise<void> {
    await this.#thread?.started;
  }

  /** Call once the store is open, so that the time spent opening it does not count as silence of the server. */
  begin(): void {
    this.#registeredAt = now();
  }

  /** When a coordination server of this cluster last answered a heartbeat or a registration. */
  get answeredAt(): Instant {
    const agoMs = this.#thread?.counters.answeredMsAgo() ?? Infinity;
    return agoMs === Infinity ? this.#registeredAt : later(this.#registeredAt, after(now(), -agoMs));
  }

  /** Adds to a health report what the state machine cannot measure: loop lag, and unanswered heartbeats. */
  completed(report: HealthReport): HealthReport {
    const isUnanswered = now() > after(this.answeredAt, UNANSWERED_TIMEOUTS * this.#failureTimeoutMs);
    return { isUnanswered, lagMs: this.#loopDelay.take(report.links.length > 0), ...report };
  }

  /** When the main loop was last found busy (B1). */
  get busyAt(): Instant {
    const agoMs = this.#thread?.counters.busyMsAgo() ?? Infinity;
    return agoMs === Infinity ? LONG_AGO : after(now(), -agoMs);
  }

  /** Sends the heartbeats to this server from now on. */
  follow(
    server: Address,
    { clusterId, heartbeatKey: key = '', view }: Welcome,
    { self, nonce }: Sender,
  ): void {
    this.#registeredAt = now();
    this.#failureTimeoutMs = view.settings.failureTimeoutMs;
    this.#thread?.setPace(paceOf(view.settings));
    this.#thread?.identify({ clusterId, ...self, bootNonce: nonce, key });
    this.#thread?.retarget(server);
  }

  /** Signals that the main loop is alive in mid-turn. On a loaded host, one turn may last a whole failure timeout. */
  turned(): void {
    this.#thread?.counters.turn();
  }

  tell({ isCommitHung, isWritingMuch, unheard }: HeartbeatFacts): void {
    this.#thread?.counters.setCommitHung(isCommitHung);
    this.#thread?.counters.setWritingMuch(isWritingMuch);
    this.#thread?.setUnheard(unheard);
  }

  async stop(): Promise<void> {
    const thread = this.#thread;
    this.#thread = undefined;
    this.#loopDelay.take(false);
    await thread?.stop();
    await this.#crashRecorder?.close();
  }
}
