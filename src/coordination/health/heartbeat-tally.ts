/**
 * Heartbeat tally: decides from heartbeats which slaves are suspect and which are dead. A window is the failure timeout.
 *
 * Heartbeats are datagrams, and some get lost. So several are sent per window, and a slave is dead only after a whole
 * window without a valid heartbeat. This is decided in two steps, because heartbeats that arrived in time may still
 * wait in the socket:
 *
 *      beat  beat  │                      │ tick ──► read-socket-first
 *    ──────────────┼──────────────────────┼───●────────────●──────────────►
 *       heard      │       silent         │     (beats)    socket-read ──► dead
 *
 * First a tick emits the effect `read-socket-first`. The caller then passes in the waiting heartbeats, followed by the
 * input `socket-read`, and only then are slaves judged. A heartbeat is valid if it is new, and shows that neither the
 * slave's main loop nor its disk is stuck (`failure-detector.ts`). What happens after a death is up to the planner.
 *
 * Enrolling counts as a heartbeat in the current window. So when the server starts and enrols all slaves in the
 * metadata log, each gets one more full window before it can be declared dead. The exception is a slave already known
 * to be silent, which is judged at the end of the first window.
 *
 * On overloaded hosts heartbeats arrive late, so every slave gets more time. `lateness.ts` computes how much, from the
 * delays that the coordinator records.
 *
 * The tally also tracks complaints: each heartbeat lists the peers that have not answered its sender for a window, and
 * replaces the sender's previous list. A complaint is believed at once if the accused peer's heartbeats have stopped
 * too. Otherwise the peer may only be slow, so the complaint must last for a window. While the sender or the peer is
 * busy (B2), complaints stand for seconds and prove nothing, so they count only if the peer's control link has closed.
 *
 * Invariants
 *   1. No slave in the tally is dead: it leaves the tally in the step that declares it dead.
 *   2. So a death is reported once. To come back, the slave must enrol again.
 *   3. `suspect` and `back` of a slave alternate, beginning with `suspect`.
 *   4. A tick alone declares nobody dead or suspect: the socket is read first.
 */
import { extended } from '../../common/busy.ts';
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { invariant, unreachable } from '../../common/invariant.ts';
import { after, type Instant, later, LONG_AGO, sooner } from '../../common/time.ts';
import { type Lateness, slackOf } from '../../common/clocks/lateness.ts';
import { type Beat, counts, hasSlept, isNew, type HeartbeatTiming, suspicionAt } from './failure-detector.ts';

export type Config = HeartbeatTiming;

/** Identifies one run of a slave process, with its store. Heartbeats from other runs are not counted. */
export interface Identity {
  readonly slave: SlaveId;
  readonly store: StoreId;
  readonly bootNonce: string;
}

export type Input =
  | ({ readonly kind: 'enrolled'; readonly now: Instant } & Identity)
  | { readonly kind: 'withdrawn'; readonly slave: SlaveId }
  /** The slave's process had already been silent for a window when it was enrolled. */
  | { readonly kind: 'silent-before'; readonly slave: SlaveId }
  | ({ readonly kind: 'beat'; readonly unheard: readonly SlaveId[]; readonly now: Instant } & Identity & Beat)
  /** The slave's control link has closed or opened. The caller must not report links of the slave's earlier runs. */
  | { readonly kind: 'link-closed' | 'link-opened'; readonly slave: SlaveId }
  /** The slave's peer port refused a connection: the process is gone. */
  | { readonly kind: 'refused'; readonly slave: SlaveId }
  | { readonly kind: 'tick'; readonly now: Instant }
  /** The effect `read-socket-first` is done: all heartbeats that were waiting have been passed in. */
  | { readonly kind: 'socket-read'; readonly now: Instant };

export type Effect =
  | { readonly kind: 'suspect' | 'back'; readonly slave: SlaveId }
  /** `stuck` means that heartbeats arrive, but report that the slave's main loop or disk is stuck. */
  | { readonly kind: 'dead'; readonly slave: SlaveId; readonly why: 'window' | 'stuck' | 'refused' }
  /**
   * A heartbeat came from a slave that is not enrolled, because it was declared dead, has restarted, or has a different
   * store. The slave must register again.
   */
  | ({ readonly kind: 'stranger' } & Identity)
  | { readonly kind: 'read-socket-first' };

interface Liveness {
  readonly identity: Identity;
  /** The number of valid heartbeats in the current window. */
  heard: number;
  /** When the last valid heartbeat arrived. */
  quietSince: Instant;
  /** When the last heartbeat arrived, valid or not. */
  beatAt: Instant;
  /** When the slave last reported that it is busy. */
  busyAt: Instant;
  /** Suspect because heartbeats are missing. */
  silent: boolean;
  linkClosed: boolean;
  sequence: number | undefined;
  loopCounter: number | undefined;
  loopCounterBefore: number | undefined;
  /** The peers that the slave complains about, and since when. */
  unheard: ReadonlyMap<SlaveId, Instant>;
}

export interface ClosedWindow {
  readonly number: number;
  readonly heard: ReadonlyMap<SlaveId, number>;
}

export interface State {
  readonly config: Config;
  readonly livenessBySlave: Map<SlaveId, Liveness>;
  /** Recent delays of heartbeats and timers, which extend the failure timeout. */
  readonly lateness: Lateness;
  windowStart: Instant;
  /** Each slave's heartbeat count in the last completed window. For display only. */
  closed: ClosedWindow;
  /** The end of the first window. Missing heartbeats make no slave suspect before this time. */
  readonly listeningUntil: Instant;
  /** When the pending `read-socket-first` was issued, or undefined if no read is pending. */
  readingSince: Instant | undefined;
}

export function init(config: Config, now: Instant): State {
  invariant(config.heartbeatMs > 0, 'heartbeats have an interval');
  invariant(config.failureTimeoutMs >= 2 * config.heartbeatMs, 'two heartbeats or more fit into a window');
  const listeningUntil = after(now, config.failureTimeoutMs);
  const closed = { number: 0, heard: new Map() };
  const window = { windowStart: now, closed, listeningUntil, readingSince: undefined };
  return { config, livenessBySlave: new Map(), lateness: new Map(), ...window };
}

export function step(state: State, input: Input): readonly Effect[] {
  const effects = dispatch(state, input);
  invariant(
    input.kind !== 'tick' || effects.every(({ kind }) => kind === 'read-socket-first'),
    'a tick by itself judges nobody',
  );
  return effects;
}

/** When the next tick is needed, if nothing else happens first. */
export function wakeAt(state: State): Instant {
  // A `socket-read` input is expected. If it never comes, this late tick begins a new window.
  if (state.readingSince !== undefined) return after(state.readingSince, state.config.failureTimeoutMs);
  return dueAt(state);
}

/** The complaints that are believed: for each live slave, the live peers that do not answer it. */
export function complaints(state: State, now: Instant): ReadonlyMap<SlaveId, ReadonlySet<SlaveId>> {
  const { livenessBySlave, config, lateness } = state;
  const slackMs = slackOf(lateness, now);
  const isBelieved = (by: Liveness, peer: SlaveId, since: Instant): boolean => {
    const accused = livenessBySlave.get(peer);
    if (accused === undefined) return false;
    if (accused.linkClosed) return true;
    const dueAt = sooner(suspicionAt(accused.beatAt, config), after(since, config.failureTimeoutMs));
    // After either slave was busy, the two need time to hear each other, and to report that in a heartbeat.
    const recoveredAt = after(later(by.busyAt, accused.busyAt), 2 * config.failureTimeoutMs);
    return now >= after(extended(dueAt, recoveredAt), slackMs);
  };
  const all = new Map<SlaveId, ReadonlySet<SlaveId>>();
  for (const [slave, liveness] of livenessBySlave) {
    const accused = [...liveness.unheard].filter(
      ([peer, since]) => peer !== slave && isBelieved(liveness, peer, since),
    );
    if (accused.length > 0) all.set(slave, new Set(accused.map(([peer]) => peer)));
  }
  return all;
}

/** Whether the heartbeat comes from the enrolled run of its slave, and no later heartbeat has overtaken it. */
export function isNewest({ livenessBySlave }: State, beat: Identity & Beat): boolean {
  const liveness = livenessBySlave.get(beat.slave);
  return isOf(liveness, beat) && isNew(beat, liveness);
}

const isOf = (liveness: Liveness | undefined, { store, bootNonce }: Identity): liveness is Liveness =>
  liveness?.identity.store === store && liveness.identity.bootNonce === bootNonce;

/** Whether there is any complaint, believed or not. */
export const hasComplaints = ({ livenessBySlave }: State): boolean =>
  [...livenessBySlave.values()].some(({ unheard }) => unheard.size > 0);

/** The time since this slave's last valid heartbeat. */
export const quietMsOf = ({ livenessBySlave }: State, slave: SlaveId, now: Instant): number =>
  now - (livenessBySlave.get(slave)?.quietSince ?? now);

/** A slave whose failure timeout may end before its next heartbeat, even if it is running now. */
export const overdueSlaveOf = (state: State, now: Instant): SlaveId | undefined =>
  tallied(state).find(
    (slave) => quietMsOf(state, slave, now) > state.config.failureTimeoutMs - state.config.heartbeatMs,
  );

/** Whether heartbeats arrive and the control link is open. */
export function isHeard({ livenessBySlave }: State, slave: SlaveId): boolean {
  const liveness = livenessBySlave.get(slave);
  return liveness !== undefined && !isSuspect(liveness);
}

/** The slaves that have not been declared dead. */
export const tallied = ({ livenessBySlave }: State): readonly SlaveId[] => [...livenessBySlave.keys()];

function dispatch(state: State, input: Input): readonly Effect[] {
  switch (input.kind) {
    case 'enrolled':
      return onEnrolled(state, input);
    case 'withdrawn':
      state.livenessBySlave.delete(input.slave);
      return [];
    case 'silent-before':
      return onSilentBefore(state, input.slave);
    case 'beat':
      return onBeat(state, input);
    case 'link-closed':
      return onLink(state, input.slave, true);
    case 'link-opened':
      return onLink(state, input.slave, false);
    case 'refused':
      return onRefused(state, input.slave);
    case 'tick':
      return onTick(state, input.now);
    case 'socket-read':
      return onSocketRead(state, input.now);
    default:
      return unreachable(input);
  }
}

function onEnrolled(
  { livenessBySlave }: State,
  { slave, store, bootNonce, now }: Identity & { now: Instant },
): Effect[] {
  const before = livenessBySlave.get(slave);
  livenessBySlave.set(slave, {
    identity: { slave, store, bootNonce },
    heard: 1, // Enrolling counts as a heartbeat, since the slave may join late in a window.
    quietSince: now,
    beatAt: now,
    busyAt: LONG_AGO,
    silent: false,
    linkClosed: false,
    sequence: undefined,
    loopCounter: undefined,
    loopCounterBefore: undefined,
    unheard: new Map(),
  });
  return before && isSuspect(before) ? [{ kind: 'back', slave }] : [];
}

function onSilentBefore({ livenessBySlave, config }: State, slave: SlaveId): readonly Effect[] {
  const liveness = livenessBySlave.get(slave);
  if (liveness === undefined) return [];
  liveness.heard = 0;
  liveness.quietSince = after(liveness.quietSince, -config.failureTimeoutMs);
  return [];
}

function onBeat(
  { livenessBySlave }: State,
  beat: Identity & Beat & { unheard: readonly SlaveId[]; now: Instant },
): Effect[] {
  const { slave, store, bootNonce } = beat;
  const liveness = livenessBySlave.get(slave);
  // A slave that was declared dead may only have been cut off, and still send heartbeats. Its partitions have failed
  // over, so it must register first. Heartbeats from another store or run must not keep the enrolled slave alive
  // either.
  if (!isOf(liveness, beat)) return [{ kind: 'stranger', slave, store, bootNonce }];
  if (!isNew(beat, liveness)) return [];
  const isCounted = counts(beat, liveness);
  liveness.sequence = Math.max(liveness.sequence ?? 0, beat.sequence);
  liveness.loopCounter = Math.max(liveness.loopCounter ?? 0, beat.loopCounter);
  return changed(liveness, () => {
    liveness.beatAt = beat.now;
    liveness.silent = false;
    // Ignore the complaints in an invalid heartbeat: a slave with a stuck main loop blames peers whose replies it has
    // not read.
    if (!isCounted) return;
    liveness.heard += 1;
    if (beat.isBusy === true) liveness.busyAt = beat.now;
    liveness.quietSince = beat.now;
    const before = liveness.unheard;
    liveness.unheard = new Map(beat.unheard.map((peer) => [peer, before.get(peer) ?? beat.now]));
  });
}

function onLink({ livenessBySlave }: State, slave: SlaveId, closed: boolean): readonly Effect[] {
  const liveness = livenessBySlave.get(slave);
  if (!liveness) return []; // Links of dead slaves close, too.
  return changed(liveness, () => {
    liveness.linkClosed = closed;
  });
}

function onRefused({ livenessBySlave }: State, slave: SlaveId): readonly Effect[] {
  // The slave may have enrolled again, with a new link and another port, while its old port was being dialled.
  if (livenessBySlave.get(slave)?.linkClosed !== true) return [];
  livenessBySlave.delete(slave);
  return [{ kind: 'dead', slave, why: 'refused' }];
}

function onTick(state: State, now: Instant): readonly Effect[] {
  const { config, readingSince } = state;
  // A very late tick means that this server was paused, so the window restarts. Lateness is measured from the window's
  // end: if every late tick counted, a server that often stalls briefly would never detect a dead slave.
  if (hasSlept(readingSince ?? windowEnd(state), now, config)) {
    // The silence may be our own fault: heartbeats may still wait in the socket, or were lost because its buffer was
    // full.
    openWindow(state, now);
    return [];
  }
  if (readingSince !== undefined || now < dueAt(state)) return [];
  state.readingSince = now;
  return [{ kind: 'read-socket-first' }];
}

function onSocketRead(state: State, now: Instant): readonly Effect[] {
  // A late tick has begun a new window since this socket read was requested.
  if (state.readingSince === undefined) return [];
  if (hasSlept(state.readingSince, now, state.config)) {
    openWindow(state, now);
    return [];
  }
  state.readingSince = undefined;
  const deaths = now >= windowEnd(state) ? closeWindow(state, now) : [];
  return [...deaths, ...suspicions(state, now)];
}

function closeWindow(state: State, now: Instant): readonly Effect[] {
  const { config, lateness } = state;
  const isDead = ({ heard, quietSince, identity: { slave } }: Liveness): boolean =>
    heard === 0 && now >= after(quietSince, config.failureTimeoutMs + slackOf(lateness, now, slave));
  const dead = [...state.livenessBySlave.values()].filter(isDead);
  const heard = new Map([...state.livenessBySlave].map(([slave, liveness]) => [slave, liveness.heard]));
  state.closed = { number: state.closed.number + 1, heard };
  for (const { identity } of dead) state.livenessBySlave.delete(identity.slave);
  beginWindow(state, now);
  return dead.map(({ identity: { slave }, beatAt }) => {
    const isStuck = now < after(beatAt, config.failureTimeoutMs);
    return { kind: 'dead', slave, why: isStuck ? 'stuck' : 'window' };
  });
}

function suspicions({ config, livenessBySlave }: State, now: Instant): readonly Effect[] {
  return [...livenessBySlave.values()]
    .filter(({ beatAt, silent }) => !silent && now >= suspicionAt(beatAt, config))
    .flatMap((liveness) =>
      changed(liveness, () => {
        liveness.silent = true;
      }),
    );
}

/** Restarts every slave's failure timeout after this server was paused. Suspect slaves stay suspect. */
function openWindow(state: State, now: Instant): void {
  state.readingSince = undefined;
  for (const liveness of state.livenessBySlave.values()) liveness.quietSince = liveness.beatAt = now;
  beginWindow(state, now);
}

/** The next window begins now and has its full length, however long the last one was. */
function beginWindow(state: State, now: Instant): void {
  state.windowStart = now;
  for (const liveness of state.livenessBySlave.values()) {
    liveness.heard = 0;
    liveness.loopCounterBefore = liveness.loopCounter;
  }
}

/** The earliest time at which a slave may become suspect or dead. This is never before the end of the first window. */
function dueAt(state: State): Instant {
  const { config, livenessBySlave, listeningUntil } = state;
  let due = windowEnd(state);
  for (const { beatAt, silent } of livenessBySlave.values()) {
    const suspicion = suspicionAt(beatAt, config);
    if (!silent && suspicion < due && suspicion >= listeningUntil) due = suspicion;
  }
  return due;
}

const windowEnd = ({ config, windowStart }: State): Instant => after(windowStart, config.failureTimeoutMs);

const isSuspect = ({ silent, linkClosed }: Liveness): boolean => silent || linkClosed;

/**
 * Runs `change`, and returns `suspect` or `back` if the slave became or stopped being suspect. A slave that is already
 * suspect for another reason is not reported again.
 */
function changed(liveness: Liveness, change: () => void): Effect[] {
  const { slave } = liveness.identity;
  const before = isSuspect(liveness);
  change();
  const now = isSuspect(liveness);
  return before === now ? [] : [{ kind: now ? 'suspect' : 'back', slave }];
}

/** Checks the whole state, for tests and the simulator. */
export function checkInvariants(state: State): void {
  const { livenessBySlave, windowStart, listeningUntil, readingSince } = state;
  invariant(windowEnd(state) >= listeningUntil, 'the first window is the one we listen in');
  invariant(
    readingSince === undefined || readingSince >= windowStart,
    'a reading belongs to the present window',
  );
  for (const [slave, { identity, heard, quietSince, loopCounter, loopCounterBefore }] of livenessBySlave) {
    invariant(identity.slave === slave, () => `${slave} is tallied under its own name`);
    invariant(
      heard === 0 || quietSince >= windowStart,
      () => `${slave} was heard in this window, or it was not`,
    );
    invariant(
      (loopCounterBefore ?? 0) <= (loopCounter ?? 0),
      () => `the loop of ${slave} does not turn back`,
    );
  }
}
