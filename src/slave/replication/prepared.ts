/**
 * The effects of uncommitted log entries, by entry and key. Committing an entry drops all its effects at once.
 *
 * Usually there are few entries, and a lookup searches each. With a slow replica there may be thousands, so older
 * entries are indexed.
 */
import type { Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { Deque } from '../../common/util/deque.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { Keeper } from '../../redis/keyspace/kept-collections.ts';
import type { Effect } from '../../redis/keyspace/write-set.ts';
import type { StoredValue } from '../tables/record.ts';
import type { Seal } from '../log/seal.ts';
import type { Hold } from '../owner-state/hold.ts';

const RECENT_MAX = 8;

interface Layer {
  readonly seq: number;
  readonly effects: KeyMap<Effect>;
}

export interface Latest {
  /** Undefined if the key is deleted. */
  readonly stored: StoredValue | undefined;
}

/** A put effect doubles as the stored value. */
const latestOf = (effect: Effect): Latest => ({ stored: effect.kind === 'put' ? effect : undefined });

const FLUSHED: Latest = { stored: undefined };

export class PreparedEffects {
  /**
   * The owner's access to the collections that it keeps decoded. It ends with this object, when the log is cut or the
   * partition opens (D8).
   */
  keeper: Keeper | undefined = undefined;
  /** The most recent entries, oldest first. */
  readonly #recent: Layer[] = [];
  /**
   * The uncommitted entries that are older than those in `#recent`. `index` maps each key that they write to its latest
   * write among them, so that a lookup need not search every entry.
   */
  #older: { readonly layers: Deque<Layer>; readonly index: KeyMap<Effect> } | undefined;
  /** The sequence number of the last uncommitted flush (deletion of all keys), or 0 if there is none. */
  #flushSeq = 0;
  /** The last uncommitted write of the seal. `seal` is undefined if it is a deletion. */
  sealed: { readonly seal: Seal | undefined; readonly seq: number } | undefined = undefined;
  /** Like `keeper`, the hold ends with this object, since it may rest on entries that were cut off (Y3). */
  hold: Hold | undefined = undefined;

  /** Whether a flush is uncommitted. It hides all committed data, so `has` is true for every key. */
  get hasFlush(): boolean {
    return this.#flushSeq > 0;
  }

  /** Notes that the new entry `seq` begins with a flush. */
  flushAt(seq: number): void {
    this.#recent.length = 0;
    this.#older = undefined;
    this.#flushSeq = seq;
    this.sealed = { seal: undefined, seq };
  }

  get isEmpty(): boolean {
    return this.#recent.length === 0;
  }

  /** The effects of entry `seq`, which is the last entry or a new one. Earlier entries must not be changed. */
  effectsAt(seq: number): KeyMap<Effect> {
    const recent = this.#recent;
    const last = recent.at(-1);
    if (last?.seq === seq) return last.effects;
    const effects = new KeyMap<Effect>();
    if (recent.push({ seq, effects }) > RECENT_MAX) this.#index(recent.shift() as Layer);
    return effects;
  }

  get(key: Key): Latest | undefined {
    const effect = this.#effectOn(key);
    if (effect !== undefined) return latestOf(effect);
    return this.hasFlush ? FLUSHED : undefined;
  }

  has(key: Key): boolean {
    return this.hasFlush || this.#effectOn(key) !== undefined;
  }

  dropUpTo(seq: number): void {
    if (this.sealed !== undefined && seq >= this.sealed.seq) this.sealed = undefined;
    if (seq >= this.#flushSeq) this.#flushSeq = 0;
    if (this.#older !== undefined) this.#dropOlder(this.#older.layers, this.#older.index, seq);
    const recent = this.#recent;
    while (recent.length > 0 && (recent[0] as Layer).seq <= seq) recent.shift();
  }

  /** Yields each key once, with its latest state. */
  *[Symbol.iterator](): Iterator<readonly [Key, Latest]> {
    const older = this.#older === undefined ? [] : [this.#older.index];
    for (const effects of [...older, ...this.#recent.map((layer) => layer.effects)])
      for (const effect of effects.list())
        if (this.#effectOn(effect.key) === effect) yield [effect.key, latestOf(effect)];
  }

  #effectOn(key: Key): Effect | undefined {
    const recent = this.#recent;
    for (let at = recent.length - 1; at >= 0; at -= 1) {
      const effect = (recent[at] as Layer).effects.get(key);
      if (effect !== undefined) return effect;
    }
    return this.#older?.index.get(key);
  }

  #index(layer: Layer): void {
    const { layers, index } = (this.#older ??= { layers: new Deque(), index: new KeyMap() });
    layers.push(layer);
    for (const effect of layer.effects.list()) {
      noteProgress();
      index.set(effect.key, effect);
    }
  }

  #dropOlder(layers: Deque<Layer>, index: KeyMap<Effect>, seq: number): void {
    while ((layers.at(0)?.seq ?? Infinity) <= seq)
      for (const effect of layers.shift()?.effects.list() ?? []) {
        noteProgress();
        if (index.get(effect.key) === effect) index.delete(effect.key);
      }
    if (layers.length === 0) this.#older = undefined;
  }
}
