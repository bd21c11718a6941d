/**
 * Tracks one request's key lookups: hits and misses for INFO, and accesses ("uses") for LRU, LFU and OBJECT.
 *
 * A write set reports each look-up, and each string that is put. `commands/lookup-modes.ts` says how these count for
 * each command. Uses are stored elsewhere, behind the `Uses` interface.
 */
import type { Key } from '../../common/ids.ts';
import type { Mark } from '../../common/mark.ts';
import type { Instant } from '../../common/time.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { Entry } from './entry.ts';

/**
 * The LFU counter of a new key, high enough to survive the next eviction, and the counter's maximum. Both are as in
 * Redis.
 */
export const FIRST_FREQUENCY = 5;
export const FREQUENCY_MAX = 255;

export interface Uses {
  touch(key: Key, now: Instant): void;
  forget(key: Key): void;
  restore(key: Key, now: Instant, idleMs: number, frequency: number): void;
  idleMsOf(key: Key, now: Instant): number;
  frequencyOf(key: Key, now: Instant): number;
}

export interface LookupMode {
  /** How many of the command's look-ups count as hits or misses. */
  readonly counted: number;
  /** Whether a look-up counts as a use of the key. `always` applies even after `CLIENT NO-TOUCH`. */
  readonly touches: 'never' | 'usually' | 'always';
  /** Whether the command may create a key that it does not find. */
  readonly creates: boolean;
  /** Whether a repeated look-up of a key counts again, because it means that the command named the key twice. */
  readonly repeats: boolean;
}

/** Counts no hits, misses or uses. For internal commands, and for EXEC or EVAL, whose inner commands count instead. */
export const UNNOTICED: LookupMode = { counted: 0, touches: 'never', creates: false, repeats: false };

/** Which notifications a request must produce besides its key changes (`commands/lookup-events.ts`). */
export interface Interest {
  readonly mark: Mark | undefined;
  /** Whether the request's client uses client-side caching. */
  readonly isTracked: boolean;
  /** Whether the keyspace events `keymiss` and `new` are wanted. */
  readonly wantsMisses: boolean;
  readonly wantsNew: boolean;
  /** Whether `overwritten` or `type_changed` is wanted, and whether the fields of hashes are. */
  readonly wantsOverwrites?: boolean;
  readonly wantsFields?: boolean;
}

interface LookupsDeps {
  /** Undefined if no such notifications are needed. */
  readonly interest?: Interest | undefined;
  /** Undefined where the uses of keys are not tracked. */
  readonly uses: Uses | undefined;
  readonly now: Instant;
  readonly isNoTouch: boolean;
  readonly isLfu: boolean;
  /** Whether followers also answer reads, which the owner never learns of. */
  readonly areFollowersRead: boolean;
}

/** What the current command's keyspace events need. Most requests have none of it. */
interface Noted {
  missed?: Key[];
  former?: KeyMap<Entry | undefined>;
  fields?: Map<string, readonly Buffer[]>;
}

export class Lookups {
  hits = 0;
  misses = 0;
  /** Whether the request found no data, and its client is now blocked. */
  isBlocked = false;
  /** Whether a read with BLOCK found no data. Its client will then block, unless it is in a transaction or script. */
  wouldBlock = false;
  #noted: Noted | undefined;
  readonly #deps: LookupsDeps;
  #lookupMode = UNNOTICED;
  #countsLeft = 0;
  /** The last two keys that the current command has looked up. */
  #last: Key | undefined;
  #beforeLast: Key | undefined;

  constructor(deps: LookupsDeps) {
    this.#deps = deps;
  }

  /** Whether the eviction policy tracks access frequencies (LFU) rather than idle times. */
  get isLfu(): boolean {
    return this.#deps.isLfu;
  }

  get interest(): Interest | undefined {
    return this.#deps.interest;
  }

  /** The keys that the current command did not find. Collected only if `keymiss` events are wanted. */
  get missed(): readonly Key[] {
    return this.#noted?.missed ?? [];
  }

  /** What a stored key held before the current command replaced or deleted it, if overwrites are wanted. */
  formerAt(key: Key): Entry | undefined {
    return this.#noted?.former?.get(key);
  }

  noteFormer(key: Key, entry: Entry | undefined): void {
    const former = ((this.#noted ??= {}).former ??= new KeyMap());
    if (!former.has(key)) former.set(key, entry);
  }

  /** The hash fields that each event of the current command is about, if fields are wanted. */
  get fields(): ReadonlyMap<string, readonly Buffer[]> | undefined {
    return this.#noted?.fields;
  }

  noteFields(event: string, fieldsOf: () => readonly Buffer[]): void {
    if (this.#deps.interest?.wantsFields === true)
      ((this.#noted ??= {}).fields ??= new Map()).set(event, fieldsOf());
  }

  /** Must be called at the start of each command. */
  begin(lookupMode: LookupMode): void {
    this.#noted = undefined;
    this.#lookupMode = lookupMode;
    this.#countsLeft = lookupMode.counted;
    this.#last = this.#beforeLast = undefined;
  }

  looked(key: Key, isFound: boolean): void {
    if (!this.#isNew(key)) return;
    if (isFound) this.#touch(key);
    // Reset the key's usage even after `CLIENT NO-TOUCH`, so that a new key does not inherit the age of an expired one.
    else if (this.#lookupMode.creates) this.restored(key);
    if ((this.#countsLeft -= 1) < 0) return;
    if (isFound) this.hits += 1;
    else this.#miss(key);
  }

  put(key: Key): void {
    if (this.#isNew(key)) this.#touch(key);
  }

  /** Forgets a key that was created and deleted again, so that nothing is written for it. */
  vanished(key: Key): void {
    this.#deps.uses?.forget(key);
  }

  /**
   * Resets a key's usage. `RESTORE` may give an idle time or a frequency; only the one that the eviction policy uses is
   * kept.
   */
  restored(key: Key, idleSeconds = 0, frequency = FIRST_FREQUENCY): void {
    const { uses, now, isLfu } = this.#deps;
    uses?.restore(key, now, isLfu ? 0 : idleSeconds * 1_000, isLfu ? frequency : FIRST_FREQUENCY);
  }

  /** A key's idle time. It must never be overestimated, since users' cleanup scripts delete keys based on it. */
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
    if (this.#deps.interest?.wantsMisses === true) ((this.#noted ??= {}).missed ??= []).push(key);
  }

  #isNew(key: Key): boolean {
    if (!this.#lookupMode.repeats && (key === this.#last || key === this.#beforeLast)) return false;
    this.#beforeLast = this.#last;
    this.#last = key;
    return true;
  }

  #touch(key: Key): void {
    const { uses, now, isNoTouch } = this.#deps;
    const { touches } = this.#lookupMode;
    if (touches === 'always' || (touches === 'usually' && !isNoTouch)) uses?.touch(key, now);
  }
}
