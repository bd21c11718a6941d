/**
 * Guesses the next keys of a script. Scripts often loop over a list, and name a key after each element. So when a missing
 * key contains an element of such a list, the keys that the next elements would give are borrowed with it.
 */
import { databaseOf, type Key, keyIn, nameOf } from '../../../common/ids.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { isList, type Reply } from '../../../common/reply.ts';

interface Source {
  readonly elements: readonly Reply[];
  /** Where the loop was last seen. */
  at: number;
}

/** How far behind its last place a loop is looked for, and how many keys are guessed. */
const LOOKED_MAX = 16;
const GUESSES_MAX = 512;

/** A shorter list is not worth holding keys in vain. */
const ELEMENTS_MIN = 4;

const textOf = (element: Reply): string =>
  Buffer.isBuffer(element) && element.length <= KEY_BYTES_MAX ? element.toString('latin1') : '';

export class KeyGuesses {
  /** The list that gave the last guess, and the latest one. */
  #proven: Source | undefined;
  #latest: Source | undefined;

  constructor(args: readonly Buffer[]) {
    this.#proven = { elements: args, at: 0 };
  }

  note(reply: Reply): void {
    // SCAN has its keys in its second element.
    const list = isList(reply) && reply.length === 2 ? reply[1] : reply;
    if (isList(list) && list.length >= ELEMENTS_MIN) this.#latest = { elements: list, at: 0 };
  }

  after(missed: Key): readonly Key[] {
    for (const source of [this.#latest, this.#proven]) {
      const guesses = source === undefined ? [] : guessesFrom(source, missed);
      if (guesses.length < ELEMENTS_MIN - 1) continue;
      this.#proven = source;
      return guesses;
    }
    return [];
  }
}

function guessesFrom(source: Source, missed: Key): readonly Key[] {
  const name: string = nameOf(missed);
  const near = [source.at, Math.min(source.at + GUESSES_MAX, source.elements.length)].flatMap((from) =>
    source.elements
      .slice(from, from + LOOKED_MAX)
      .map((element, offset) => ({ text: textOf(element), at: from + offset })),
  );
  const [best] = near
    .filter(({ text }) => text !== '' && name.includes(text))
    .sort((one, other) => other.text.length - one.text.length);
  if (best === undefined) return [];
  source.at = best.at;
  const from = name.lastIndexOf(best.text);
  return source.elements
    .slice(best.at + 1, best.at + 1 + GUESSES_MAX)
    .map((element) => name.slice(0, from) + textOf(element) + name.slice(from + best.text.length))
    .filter(({ length }) => length <= KEY_BYTES_MAX)
    .map((guess) => keyIn(databaseOf(missed), guess as Key)); // Any bytes can be a key.
}
