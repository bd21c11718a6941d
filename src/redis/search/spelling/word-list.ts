/** The words of some dictionaries, arranged for one FT.SPELLCHECK. They match in any case. */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Dictionary } from '../structures/dictionary.ts';
import { lowerCaseOf } from '../text/case.ts';
import { expandFuzzy } from '../text/fuzzy.ts';
import { VALUES_PER_STEP, type Work } from '../work.ts';
import { wordsIn } from './dictionaries.ts';

const WORD_BYTES = 100;

export class WordList {
  readonly #lowered: Dictionary;
  /** By the id of a word in lower case: its spellings in the dictionaries. */
  readonly #spellings: string[][] = [];
  /** The records are read only when the first word turns out to be unknown. */
  readonly #unread: Buffer[];
  readonly #memory: MemoryAccount;

  constructor(records: readonly Buffer[], memory: MemoryAccount) {
    this.#lowered = new Dictionary(memory);
    this.#unread = [...records];
    this.#memory = memory;
  }

  *has(text: string): Work<boolean> {
    yield* this.#read();
    return this.#lowered.idOf(text) !== undefined;
  }

  *near(text: string, distance: number): Work<readonly string[]> {
    yield* this.#read();
    const { ids } = yield* expandFuzzy(this.#lowered, { text, distance }, Infinity, () => true);
    return ids.flatMap((id) => this.#spellings[id] ?? []);
  }

  *#read(): Work {
    for (const record of this.#unread.splice(0))
      for (const [at, word] of wordsIn(record).entries()) {
        this.#memory.take(WORD_BYTES + word.length);
        (this.#spellings[this.#lowered.add(lowerCaseOf(word))] ??= []).push(word);
        if (at % VALUES_PER_STEP === 0) yield;
      }
  }
}
