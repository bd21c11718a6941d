/** A set of texts that clients choose. Unlike a `Set` it stays fast when they are long and alike (`key-map.ts`). */
import { noteProgress } from '../progress.ts';
import { KeyMap } from './key-map.ts';

export class TextSet implements Iterable<string> {
  readonly #texts = new KeyMap<string, string>();

  constructor(texts: Iterable<string> = []) {
    for (const text of texts) this.add(text);
  }

  get size(): number {
    return this.#texts.size;
  }

  has(text: string): boolean {
    return this.#texts.has(text);
  }

  add(text: string): void {
    noteProgress();
    this.#texts.set(text, text);
  }

  /** Returns whether the text was in the set. */
  delete(text: string): boolean {
    return this.#texts.delete(text);
  }

  [Symbol.iterator](): Iterator<string> {
    return this.#texts.values();
  }
}
