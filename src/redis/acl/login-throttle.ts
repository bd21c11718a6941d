/**
 * The login throttle, which slows down password guessing. After five different wrong passwords from one host, each
 * within a minute of the last, that host's next attempt is delayed by one second. The delay grows with each further
 * failure, up to 16 seconds. Loopback clients are never delayed, so an operator can always log in.
 *
 *     old, old, old, old, old, old …   one guess, as from a misconfigured client: no delay
 *     a, b, c, d, e                    five guesses: the next login from this host is delayed
 *
 * Invariants
 *   1. Repeating a known wrong password adds no delay. It tells an attacker nothing, and clients with an outdated
 *      password do it constantly, often from an address that other clients share.
 *   2. An attempt's delay depends only on earlier attempts, never on its own password. So neither the timing nor the
 *      order of logins reveals whether a password is right before its delay has passed.
 *   3. Each guess that could be right counts. If the user's passwords change, or it is turned on, old guesses count
 *      again.
 *
 * Each connection can make one guess per delay. `frontend/connections/connection-limit.ts` limits the number of
 * connections per host.
 *
 * Even a correct password is delayed while someone at the same address is guessing. If it were accepted at once, an
 * attacker could tell from any delay that a guess was wrong.
 */
import { isLoopback } from '../../common/address.ts';
import type { Hash } from './rules.ts';
import type { Rules } from '../keyspace/rights.ts';

const FREE = 5;
const FORGET_MS = 60_000;
const STEP_MS = 1_000;
const WAIT_MS_MAX = 16_000;

/** The maximum number of hosts tracked. The one that has been quiet longest is forgotten first. */
const HOSTS_MAX = 10_000;

/**
 * The maximum number of wrong guesses remembered over all hosts, which take at most 3 MB. Thousands of containers may
 * each have an old password. A forgotten guess counts as new.
 */
const GUESSES_MAX = 20_000;

interface Failures {
  readonly count: number;
  readonly lastMs: number;
}

export interface Guess {
  readonly name: string;
  /** The hash of the password. */
  readonly hash: string;
  /** The rules of the user with this name, if there is one. */
  readonly rules: Pick<Rules, 'isOn' | 'passwords'> | undefined;
}

export class LoginThrottle {
  readonly #hash: Hash;
  readonly #salt: string;
  /** The failures by host, most recent last. */
  readonly #failures = new Map<string, Failures>();
  /** Salted hashes of wrong guesses, most recent last. */
  readonly #wrong = new Set<string>();

  /** `salt` must be secret, so that passwords cannot be recovered from the remembered hashes. */
  constructor(hash: Hash, salt: string) {
    this.#hash = hash;
    this.#salt = salt;
  }

  noteFailure(host: string, guess: Guess, nowMs: number): void {
    if (isLoopback(host) || this.#isRepeated(guess)) return;
    const count = this.#countOf(host, nowMs) + 1;
    this.#failures.delete(host);
    this.#failures.set(host, { count, lastMs: nowMs });
    dropOldest(this.#failures, HOSTS_MAX);
  }

  /** How long the next attempt from this host still has to wait. */
  waitMsOf(host: string, nowMs: number): number {
    const count = this.#countOf(host, nowMs);
    if (count < FREE) return 0;
    const fullMs = Math.min(WAIT_MS_MAX, STEP_MS * (count - FREE + 1));
    const sinceMs = nowMs - (this.#failures.get(host)?.lastMs ?? 0);
    // The clock may have been set back.
    return Math.min(fullMs, Math.max(0, fullMs - sinceMs));
  }

  /** Remembers a wrong guess, and returns whether it was made before. */
  #isRepeated({ name, hash, rules }: Guess): boolean {
    const mark = this.#hash(JSON.stringify([this.#salt, name, hash, rules?.isOn, rules?.passwords]));
    const isKnown = this.#wrong.delete(mark);
    this.#wrong.add(mark);
    dropOldest(this.#wrong, GUESSES_MAX);
    return isKnown;
  }

  #countOf(host: string, nowMs: number): number {
    const failures = this.#failures.get(host);
    return failures === undefined || Math.abs(nowMs - failures.lastMs) > FORGET_MS ? 0 : failures.count;
  }
}

function dropOldest(kept: Map<string, unknown> | Set<string>, max: number): void {
  const [oldest] = kept.keys();
  if (kept.size > max && oldest !== undefined) kept.delete(oldest);
}
