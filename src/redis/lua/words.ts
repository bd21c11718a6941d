/**
 * Converts Lua strings to command arguments and back. That is much of what a short script costs. Scripts often pass on
 * their own keys and arguments, so the original buffers of these are reused.
 */
import { noteProgress } from '../../common/progress.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';

/**
 * The number of a script's keys and arguments whose buffers are remembered. Searching more would cost as much as it
 * saves.
 */
export const KNOWN_MAX = 16;

export class Words {
  readonly #texts: string[] = [];
  readonly #known: Buffer[] = [];

  /** Converts `KEYS` or `ARGV` to Lua strings, and remembers their buffers. */
  textsOf(words: readonly Buffer[]): string[] {
    const texts: string[] = [];
    for (const word of words) {
      noteProgress();
      const text = word.toString('latin1');
      texts.push(text);
      if (this.#known.length === KNOWN_MAX) continue;
      this.#texts.push(text);
      this.#known.push(word);
    }
    return texts;
  }

  /** The bytes of a Lua string. The buffer may be shared, so it must not be changed. */
  of(text: string): Buffer {
    const place = this.#texts.indexOf(text);
    return (place === -1 ? undefined : this.#known[place]) ?? bytesOfText(text);
  }
}
