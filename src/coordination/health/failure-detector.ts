/**
 * The failure detector's rules: which heartbeats count, and how much silence means that a slave is dead.
 *
 * They are kept apart from the tally, so that a rule can be changed without touching the counting:
 *
 *   - A slave that sends no heartbeat that counts for a whole window is dead.
 *   - A slave is suspect when no heartbeat has come for half a window, and at least two are missing, or when its
 *     control link is closed. On a busy machine the main loop may pause, but heartbeats go on, so that is no reason for
 *     suspicion.
 *   - If this server was asleep itself, it declares nobody dead: a window counts only if its end is noticed within one
 *     heartbeat interval.
 *
 * A wrong verdict is never unsafe, since fencing does not rely on it. It only causes needless copying.
 */
import { after, type Instant } from '../../common/time.ts';

/** The cluster settings that time failure detection. */
export interface HeartbeatTiming {
  /** The time between two heartbeats. */
  readonly heartbeatMs: number;
  /** The length of a window, which is the failure timeout. At least two heartbeats fit into it, so that one may be lost. */
  readonly windowMs: number;
}

export interface Beat {
  /** The number of the datagram since the slave's start. */
  readonly sequence: number;
  /** Counts the turns of the slave's main loop. The thread that sends heartbeats goes on even if that loop is stuck. */
  readonly loopCounter: number;
  /** A commit to the slave's store has been stuck for a whole window. */
  readonly commitHung: boolean;
  /** The main loop is in one long piece of work, so it neither answers its peers nor hears them. */
  readonly isBusy?: boolean;
}

/** What is needed to judge the next heartbeat. The fields are undefined until one has arrived. */
export interface Heard {
  readonly sequence: number | undefined;
  /** The highest loop counter from before the present window. */
  readonly loopCounterBefore: number | undefined;
}

/** Whether the datagram is neither a repeat nor overtaken by a later one. */
export const isNew = ({ sequence }: Pick<Beat, 'sequence'>, heard: Heard): boolean =>
  heard.sequence === undefined || sequence > heard.sequence;

/** Whether a heartbeat counts. It does not if the slave's main loop stands still or its disk is stuck. */
export function counts(beat: Beat, heard: Heard): boolean {
  const { loopCounter, commitHung } = beat;
  if (!isNew(beat, heard)) return false;
  if (heard.loopCounterBefore !== undefined && loopCounter <= heard.loopCounterBefore) return false;
  return !commitHung;
}

/**
 * When a silence becomes a suspicion: after half a window, but not before two heartbeats in a row are missing, since a
 * single one may have been lost.
 */
export const suspicionAt = (quietSince: Instant, { windowMs, heartbeatMs }: HeartbeatTiming): Instant =>
  after(quietSince, Math.max(windowMs / 2, BEATS_MISSED * heartbeatMs));

/** Two heartbeats, and half an interval in case the third is late. */
const BEATS_MISSED = 2.5;

/** Whether something that was due at `due` is noticed so late that this server must have been asleep. */
export const hasSlept = (due: Instant, now: Instant, { heartbeatMs }: HeartbeatTiming): boolean =>
  now > after(due, heartbeatMs);
