/**
 * Makes matches and scores independent of where documents are placed in a ring (protocol, Q23). A query's plan looks up
 * words, patterns and tags in a fixed order. Each slave first *records* what these lookups find among its docs, and the
 * gateway adds the records up. Every slave then *replays* the lookups with the terms and counts of the whole ring.
 */
import { KeyMap } from '../../../common/util/key-map.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { searchLimit } from '../errors.ts';
import { sortedPlaces } from '../results/sorting.ts';
import type { Dictionary } from '../structures/dictionary.ts';
import type { Expansion } from '../structures/expansion.ts';
import type { Work } from '../work.ts';

export interface TermCount {
  readonly text: string;
  /** The number of documents that have the term, in any field. */
  readonly documents: number;
  /** Whether one of them has it in a field that the query searches. */
  readonly isFound: boolean;
}

export interface Lookup {
  readonly terms: readonly TermCount[];
  /** Whether MAXPREFIXEXPANSIONS has left out terms. */
  readonly isCut: boolean;
}

export interface CorpusSize {
  readonly count: number;
  readonly totalLength: number;
}

export interface Corpus extends CorpusSize {
  readonly lookups: readonly Lookup[];
  /** The highest score of any match, for BM25STD.NORM. */
  readonly highestScore: number | undefined;
}

/** A lookup in one segment. `ids` are the terms that it has found. */
export interface LocalLookup extends Expansion {
  readonly dictionary: Pick<Dictionary, 'idOf' | 'textOf'>;
  /** The terms that match, and occur only in other fields or in other docs. */
  readonly missed: readonly number[];
  documentsOf(id: number): Work<number>;
}

/** A term for the plan. It has no `id` if only other slaves know it, and no `documents` if only this one has counted. */
export interface PlannedTerm {
  readonly id: number | undefined;
  readonly documents?: number;
}

export interface PlannedTerms {
  readonly terms: readonly PlannedTerm[];
  readonly isCut: boolean;
}

/** Decides which terms each lookup of a query puts into its plan. */
export interface Lexicon {
  readonly corpus?: Corpus;
  termsOf(local: LocalLookup): Work<PlannedTerms>;
}

const TERM_BYTES = 100;

/** A gateway decodes a slave's terms without a pause. */
export const TERMS_MAX = 500_000;

const TOO_MANY_TERMS = searchLimit(
  `in a ring, the words and patterns of a query match at most ${TERMS_MAX} terms`,
);

export const plainTermsOf = ({ ids, isCut }: Expansion): PlannedTerms => ({
  terms: ids.map((id) => ({ id })),
  isCut,
});

export const compareTexts = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

export class RecordingLexicon implements Lexicon {
  readonly lookups: Lookup[] = [];
  readonly #memory: MemoryAccount;
  #terms = 0;

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  *termsOf(local: LocalLookup): Work<PlannedTerms> {
    const terms: TermCount[] = [];
    for (const ids of [local.ids, local.missed])
      for (const id of ids) {
        const documents = yield* local.documentsOf(id);
        yield;
        if (documents === 0) continue;
        if ((this.#terms += 1) > TERMS_MAX) throw TOO_MANY_TERMS;
        const text = local.dictionary.textOf(id);
        this.#memory.take(TERM_BYTES + text.length);
        terms.push({ text, documents, isFound: ids === local.ids });
      }
    this.#memory.take(TERM_BYTES);
    this.lookups.push({ terms, isCut: local.isCut });
    return plainTermsOf(local);
  }
}

export class ReplayingLexicon implements Lexicon {
  readonly corpus: Corpus;
  #next = 0;

  constructor(corpus: Corpus) {
    this.corpus = corpus;
  }

  /** Terms that are newer than the corpus are added. Otherwise a document could slip from one term to another. */
  *termsOf({ ids, dictionary }: LocalLookup): Work<PlannedTerms> {
    const { terms: counted = [], isCut = false } = this.corpus.lookups[this.#next++] ?? {};
    const terms: PlannedTerm[] = [];
    for (const { text, documents } of counted) {
      terms.push({ id: dictionary.idOf(text), documents });
      yield;
    }
    const known = new Set(terms.map(({ id }) => id));
    const last = isCut ? counted.at(-1)?.text : undefined;
    for (const id of ids)
      if (!known.has(id) && (last === undefined || dictionary.textOf(id) < last)) terms.push({ id });
    return { terms, isCut };
  }
}

/** The corpus of all these parts. Its lookups have only terms that are found, in byte order. */
export function* sumOfCorpora(
  parts: readonly Corpus[],
  termsMax: number,
  memory: MemoryAccount,
): Work<Corpus> {
  const lookups: Lookup[] = [];
  for (let place = 0; place < (parts[0]?.lookups.length ?? 0); place += 1)
    lookups.push(
      yield* sumOfLookups(
        parts.flatMap((part) => part.lookups[place] ?? []),
        termsMax,
        memory,
      ),
    );
  return {
    count: parts.reduce((sum, { count }) => sum + count, 0),
    totalLength: parts.reduce((sum, { totalLength }) => sum + totalLength, 0),
    lookups,
    highestScore: undefined,
  };
}

function* sumOfLookups(parts: readonly Lookup[], termsMax: number, memory: MemoryAccount): Work<Lookup> {
  const sums = new KeyMap<TermCount, string>();
  for (const { terms } of parts)
    for (const { text, documents, isFound } of terms) {
      const before = sums.get(text) ?? { documents: 0, isFound };
      sums.set(text, { text, documents: before.documents + documents, isFound: before.isFound || isFound });
      yield;
    }
  const found = sums.list().filter(({ isFound }) => isFound);
  const byText = (a: number, b: number): number => compareTexts(found[a]?.text ?? '', found[b]?.text ?? '');
  const places = yield* sortedPlaces(found.length, termsMax, byText, memory);
  return {
    terms: Array.from(places).flatMap((place) => found[place] ?? []),
    isCut: found.length > termsMax || parts.some(({ isCut }) => isCut),
  };
}
