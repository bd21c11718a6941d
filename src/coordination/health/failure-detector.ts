/**
 * The failure detector's rules: which heartbeats are valid, and how much silence means that a slave is dead.
 *
 * The rules are separate from the counting (`heartbeat-tally.ts`), so that they can be changed independently:
 *
 *   - A slave is dead if it sends no valid heartbeat for a whole window (the failure timeout).
 *   - A slave is suspect when no heartbeat has come for half a window, and at least two are missing, or when its
 *     control link is closed. On a busy machine the main loop may pause, but heartbeats go on, so that is no reason for
 *     suspicion.
 *   - If this server was itself paused, it declares no slave dead. A window is ignored unless the server notices its
 *     end within one heartbeat interval.
 *
 * A wrong verdict is never unsafe, since fencing does not rely on it. It only causes needless copying.
 */
import { after, type Instant } from '../../common/time.ts';

/** The cluster settings that time failure detection. */
export interface HeartbeatTiming {
  /** The time between two heartbeats. */
  readonly heartbeatMs: number;
  /** The length of a window, which is the failure timeout. At least two heartbeats fit into it, so that one may be lost. */
  readonly failureTimeoutMs: number;
}

export interface Beat {
  /** The heartbeat's sequence number, counted from the slave's start. */
  readonly sequence: number;
  /** Counts the turns of the slave's main loop. The thread that sends heartbeats goes on even if that loop is stuck. */
  readonly loopCounter: number;
  /** A commit to the slave's store has been stuck for a whole window. */
  readonly commitHung: boolean;
  /** The main loop is busy with one long operation, so the slave neither reads nor answers its peers' messages. */
  readonly isBusy?: boolean;
}

/**
 * The state from a slave's earlier heartbeats that is needed to validate the next. Initially all fields are undefined.
 */
export interface Heard {
  readonly sequence: number | undefined;
  /** The highest loop counter from before the present window. */
  readonly loopCounterBefore: number | undefined;
}

/** Whether the datagram is neither a repeat nor overtaken by a later one. */
export const isNew = ({ sequence }: Pick<Beat, 'sequence'>, heard: Heard): boolean =>
  heard.sequence === undefined || sequence > heard.sequence;

/** Whether a heartbeat is valid: it must be new, and neither the slave's main loop nor its disk may be stuck. */
export function counts(beat: Beat, heard: Heard): boolean {
  const { loopCounter, commitHung } = beat;
  if (!isNew(beat, heard)) return false;
  if (heard.loopCounterBefore !== undefined && loopCounter <= heard.loopCounterBefore) return false;
  return !commitHung;
}

/**
 * The time at which a silent slave becomes suspect: after half a window, but not before two heartbeats in a row are
 * missing, since a single heartbeat may just have been lost.
 */
export const suspicionAt = (
  quietSince: Instant,
  { failureTimeoutMs, heartbeatMs }: HeartbeatTiming,
): Instant => after(quietSince, Math.max(failureTimeoutMs / 2, BEATS_MISSED * heartbeatMs));

/** Two heartbeats, and half an interval in case the third is late. */
const BEATS_MISSED = 2.5;

/** Whether a timer set for `due` has fired so late that this server must have been paused. */
export const hasSlept = (due: Instant, now: Instant, { heartbeatMs }: HeartbeatTiming): boolean =>
  now > after(due, heartbeatMs);
