/**
 * A map whose keys are glob patterns, indexed by the literal text with which each begins. So a channel is compared only with
 * the patterns that can match it.
 *
 * Invariant: `#lengths` counts the indexed prefixes of each length, and every indexed prefix has at least one pattern.
 */
import { KeyMap } from '../util/key-map.ts';
import { matchesExactly } from './glob.ts';

/** The maximum length of an indexed prefix, which bounds the look-ups for one channel. */
const PREFIX_MAX = 128;

function prefixOf(pattern: string): string {
  const start = pattern.slice(0, PREFIX_MAX);
  const end = start.search(/[*?[\\]/);
  return end < 0 ? start : start.slice(0, end);
}

export class PatternMap<Value> {
  readonly #all = new KeyMap<Value, string>();
  readonly #byPrefix = new Map<string, KeyMap<Value, string>>();
  readonly #lengths = new Map<number, number>();

  get size(): number {
    return this.#all.size;
  }

  get all(): KeyMap<Value, string> {
    return this.#all;
  }

  get(pattern: string): Value | undefined {
    return this.#all.get(pattern);
  }

  set(pattern: string, value: Value): void {
    const prefix = prefixOf(pattern);
    const alike = this.#byPrefix.get(prefix) ?? new KeyMap<Value, string>();
    if (alike.size === 0) this.#countLength(prefix, 1);
    alike.set(pattern, value);
    this.#byPrefix.set(prefix, alike);
    this.#all.set(pattern, value);
  }

  delete(pattern: string): void {
    if (!this.#all.delete(pattern)) return;
    const prefix = prefixOf(pattern);
    const alike = this.#byPrefix.get(prefix);
    alike?.delete(pattern);
    if (alike?.size !== 0) return;
    this.#byPrefix.delete(prefix);
    this.#countLength(prefix, -1);
  }

  /** The patterns that match this channel, among those that begin with at least `literalMin` literal characters. */
  matching(channel: string, literalMin = 0): readonly (readonly [pattern: string, value: Value])[] {
    const found: (readonly [string, Value])[] = [];
    for (const length of this.#lengths.keys()) {
      if (length < literalMin || length > channel.length) continue;
      for (const entry of this.#byPrefix.get(channel.slice(0, length)) ?? [])
        if (matchesExactly(entry[0], channel)) found.push(entry);
    }
    return found;
  }

  #countLength({ length }: string, more: 1 | -1): void {
    const count = (this.#lengths.get(length) ?? 0) + more;
    if (count === 0) this.#lengths.delete(length);
    else this.#lengths.set(length, count);
  }
}
