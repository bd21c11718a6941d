/**
 * Tracks the wall time at which this server last was the leader or heard from the leader. If an operator runs
 * `force-quorum` here, writes made after that time may be missing (J13).
 *
 * Invariant: the time may be too early, but never too late. A server that wakes from a pause first reads old messages
 * from the leader, so a contact counts only when another contact follows well after it.
 */
import { after, type Instant } from '../../common/time.ts';
import type { Leadership } from './leadership.ts';

/** A contact is confirmed after two failure timeouts, but no sooner than this. */
const CONFIRM_MS_MIN = 2_000;

export const confirmMsOf = (failureTimeoutMs: number): number =>
  Math.max(CONFIRM_MS_MIN, 2 * failureTimeoutMs);

/** Whether a server leads with a quorum, or hears from a leader. `isLeading`: whether its coordinator is running. */
export const isInContact = (leadership: Leadership, isLeading: boolean, now: Instant): boolean =>
  (isLeading && leadership.hasQuorum(now) && leadership.trouble === undefined) ||
  leadership.leaderAt(now) !== undefined;

export interface ContactOptions {
  /**
   * A contact counts once another contact follows at least this much later. This must exceed the timeout for a silent
   * leader.
   */
  readonly confirmMs: number;
  /**
   * Whether this server has a replica of the metadata log. If not, `force-quorum` would use another replica, whose age
   * this server's contacts do not show.
   */
  readonly isVoter: () => boolean;
}

export class ContactTracker {
  readonly #options: ContactOptions;
  #at: number | undefined;
  #unconfirmed: { readonly since: Instant; readonly wallMs: number } | undefined;

  /** `storedAt`: the last contact of an earlier run of this server. */
  constructor(options: ContactOptions, storedAt?: number) {
    this.#options = options;
    this.#at = storedAt;
  }

  /** The time of the last contact, in milliseconds since 1970; undefined if it is not known. */
  get at(): number | undefined {
    return this.#options.isVoter() ? this.#at : undefined;
  }

  /** Records a contact. Returns the time of the earlier contact that this one confirms, if there is one. */
  note(now: Instant, wallMs: number): number | undefined {
    const { confirmMs, isVoter } = this.#options;
    if (!isVoter()) return undefined;
    const before = this.#unconfirmed;
    if (before !== undefined && now < after(before.since, confirmMs)) return undefined;
    this.#unconfirmed = { since: now, wallMs };
    if (before === undefined) return undefined;
    this.#at = before.wallMs;
    return this.#at;
  }
}
