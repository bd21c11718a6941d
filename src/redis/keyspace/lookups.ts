/**
 * What it means that the commands of one request look up keys: hits and misses for INFO, and uses for eviction and OBJECT.
 *
 * A write set reports each look-up, and each string that is put. What the present command makes of it is in `commands/manners.ts`. It does
 * not know where uses are kept.
 */
import type { Key } from '../../common/ids.ts';
import type { Mark } from '../../common/mark.ts';
import type { Instant } from '../../common/time.ts';

/** The counter of a new key, which must outlast the next eviction, and the highest one. Both as in Redis. */
export const FIRST_FREQUENCY = 5;
export const FREQUENCY_MAX = 255;

export interface Uses {
  touch(key: Key, now: Instant): void;
  forget(key: Key): void;
  restore(key: Key, now: Instant, idleMs: number, frequency: number): void;
  idleMsOf(key: Key, now: Instant): number;
  frequencyOf(key: Key, now: Instant): number;
}

export interface Manner {
  /** How many of its look-ups are hits or misses. */
  readonly counted: number;
  /** `always`: also after `CLIENT NO-TOUCH`. */
  readonly touches: 'never' | 'usually' | 'always';
  /** Whether a key that it does not find may be there afterwards. */
  readonly creates: boolean;
  /** Whether a key that it looks up twice in a row was named twice. */
  readonly repeats: boolean;
}

/** Of a transaction or a script itself, and of what clients do not send. */
export const UNNOTICED: Manner = { counted: 0, touches: 'never', creates: false, repeats: false };

/** What clients want to hear of a request besides its changes (`commands/looks.ts`). */
export interface Interest {
  readonly mark: Mark | undefined;
  /** Whether its client caches what it reads. */
  readonly isTracked: boolean;
  /** The events `keymiss` and `new`. */
  readonly wantsMisses: boolean;
  readonly wantsNew: boolean;
}

interface LookupsDeps {
  /** Undefined: there is none. */
  readonly interest?: Interest | undefined;
  /** Undefined: they are not known here. */
  readonly uses: Uses | undefined;
  readonly now: Instant;
  readonly isNoTouch: boolean;
  readonly isLfu: boolean;
  /** Whether every replica answers reads, of which the owner hears nothing. */
  readonly areFollowersRead: boolean;
}

export class Lookups {
  hits = 0;
  misses = 0;
  /** The request has found nothing, and its client waits. */
  isBlocked = false;
  /** A read with BLOCK has found nothing. Its client goes on to wait, unless the request is a transaction or a script. */
  wouldBlock = false;
  #missed: Key[] | undefined;
  readonly #deps: LookupsDeps;
  #manner = UNNOTICED;
  #countsLeft = 0;
  /** The keys that the present command has looked up last, and the one before. */
  #last: Key | undefined;
  #beforeLast: Key | undefined;

  constructor(deps: LookupsDeps) {
    this.#deps = deps;
  }

  /** Whether frequencies are kept. Otherwise idle times are. */
  get isLfu(): boolean {
    return this.#deps.isLfu;
  }

  get interest(): Interest | undefined {
    return this.#deps.interest;
  }

  /** The keys of the present command's misses, if anybody wants to know them. */
  get missed(): readonly Key[] {
    return this.#missed ?? [];
  }

  /** The next command begins. */
  begin(manner: Manner): void {
    this.#missed = undefined;
    this.#manner = manner;
    this.#countsLeft = manner.counted;
    this.#last = this.#beforeLast = undefined;
  }

  looked(key: Key, isFound: boolean): void {
    if (!this.#isNew(key)) return;
    if (isFound) this.#touch(key);
    // Also after `CLIENT NO-TOUCH`: a key that has expired must not pass on its age.
    else if (this.#manner.creates) this.restored(key);
    if ((this.#countsLeft -= 1) < 0) return;
    if (isFound) this.hits += 1;
    else this.#miss(key);
  }

  put(key: Key): void {
    if (this.#isNew(key)) this.#touch(key);
  }

  /** The key was made and deleted again, so that nothing is written. */
  vanished(key: Key): void {
    this.#deps.uses?.forget(key);
  }

  /** The key begins anew. `RESTORE` may say how it was used, of which the policy keeps one. */
  restored(key: Key, idleSeconds = 0, frequency = FIRST_FREQUENCY): void {
    const { uses, now, isLfu } = this.#deps;
    uses?.restore(key, now, isLfu ? 0 : idleSeconds * 1_000, isLfu ? frequency : FIRST_FREQUENCY);
  }

  /** Never more than the truth, since scripts delete keys by it. */
  idleSecondsOf(key: Key): number {
    const { uses, now, areFollowersRead } = this.#deps;
    return uses === undefined || areFollowersRead ? 0 : Math.floor(uses.idleMsOf(key, now) / 1_000);
  }

  frequencyOf(key: Key): number {
    const { uses, now } = this.#deps;
    return uses?.frequencyOf(key, now) ?? FIRST_FREQUENCY;
  }

  #miss(key: Key): void {
    this.misses += 1;
    if (this.#deps.interest?.wantsMisses === true) (this.#missed ??= []).push(key);
  }

  #isNew(key: Key): boolean {
    if (!this.#manner.repeats && (key === this.#last || key === this.#beforeLast)) return false;
    this.#beforeLast = this.#last;
    this.#last = key;
    return true;
  }

  #touch(key: Key): void {
    const { uses, now, isNoTouch } = this.#deps;
    const { touches } = this.#manner;
    if (touches === 'always' || (touches === 'usually' && !isNoTouch)) uses?.touch(key, now);
  }
}
