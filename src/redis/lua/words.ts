/**
 * Texts of Lua as the words of commands, and back. Converting them is much of what a short script costs, and many words
 * that a script passes on are those that it was called with.
 */
import { noteProgress } from '../../common/progress.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';

/** So many of a script's keys and arguments are recognized. Looking through more would cost what it saves. */
export const KNOWN_MAX = 16;

export class Words {
  readonly #texts: string[] = [];
  readonly #known: Buffer[] = [];

  /** `KEYS` or `ARGV` */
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

  /** Nobody may change these bytes. */
  of(text: string): Buffer {
    const place = this.#texts.indexOf(text);
    return (place === -1 ? undefined : this.#known[place]) ?? bytesOfText(text);
  }
}
