/** Builds the reply to FT.SPELLCHECK from the candidates of the index, and from the dictionaries. */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Double, Pairs, PerProtocol, type Reply, Simple } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { searchError } from '../errors.ts';
import { compareTexts, type Corpus, sumOfCorpora, type TermCount } from '../matching/corpus.ts';
import { OBJECT_BYTES } from '../results/replies.ts';
import { sortedPlaces } from '../results/sorting.ts';
import type { Work } from '../work.ts';
import type { SpellingRequest } from './request.ts';
import { WordList } from './word-list.ts';

const TERM = new Simple('TERM');

/** The objects that a word or a suggestion has in the replies of both protocols. */
const ENTRY_BYTES = 6 * OBJECT_BYTES;

/** The records of each dictionary that the request names. */
export type DictionaryRecords = ReadonlyMap<string, readonly Buffer[]>;

export interface Sources {
  /** One from each share of a ring, or the only one. */
  readonly candidates: readonly Corpus[];
  readonly dictionaries: DictionaryRecords;
  readonly memory: MemoryAccount;
}

interface Correction {
  readonly word: Buffer;
  readonly suggestions: readonly (readonly [score: Double, word: Buffer])[];
}

export const dictionariesOf = ({ included, excluded }: SpellingRequest): ReadonlySet<string> =>
  new Set([...included, ...excluded]);

export function existing(name: string, records: readonly Buffer[]): readonly Buffer[] {
  if (records.length === 0) throw searchError(`Dict does not exist: ${name}`);
  return records;
}

export function* correctionsOf(request: SpellingRequest, sources: Sources): Work<Reply> {
  const { candidates, dictionaries, memory } = sources;
  const listOf = (names: readonly string[]): WordList =>
    new WordList(
      [...new Set(names)].flatMap((name) => dictionaries.get(name) ?? []),
      memory,
    );
  const included = listOf(request.included);
  const excluded = listOf(request.excluded);
  const { count, lookups } = yield* sumOfCorpora(candidates, Infinity, memory);
  const corrections: Correction[] = [];
  for (const [place, { text }] of request.words.entries()) {
    yield;
    const indexed = lookups[place]?.terms ?? [];
    if (indexed.some((term) => term.text === text) || (yield* excluded.has(text))) continue;
    const counts = yield* merged(indexed, yield* included.near(text, request.distance));
    memory.take(ENTRY_BYTES + text.length);
    corrections.push({ word: bytesOfText(text), suggestions: yield* ranked(counts, count, memory) });
  }
  return yield* replyOf(corrections);
}

/** The number of documents for each suggestion. A word that only a dictionary has counts 0. */
function* merged(
  indexed: readonly TermCount[],
  listed: readonly string[],
): Work<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  for (const text of listed) {
    counts.set(text, 0);
    yield;
  }
  for (const { text, documents } of indexed) {
    counts.set(text, documents);
    yield;
  }
  return counts;
}

function* ranked(
  counts: ReadonlyMap<string, number>,
  total: number,
  memory: MemoryAccount,
): Work<Correction['suggestions']> {
  const texts = [...counts.keys()];
  const documents = [...counts.values()];
  const compare = (a: number, b: number): number =>
    (documents[b] ?? 0) - (documents[a] ?? 0) || compareTexts(texts[a] ?? '', texts[b] ?? '');
  const suggestions: [Double, Buffer][] = [];
  for (const place of yield* sortedPlaces(texts.length, Infinity, compare, memory)) {
    const text = texts[place] ?? '';
    memory.take(ENTRY_BYTES + text.length);
    suggestions.push([new Double((documents[place] ?? 0) / Math.max(1, total)), bytesOfText(text)]);
    yield;
  }
  return suggestions;
}

function* replyOf(corrections: readonly Correction[]): Work<Reply> {
  const lists: Reply[] = [];
  const results: [Buffer, Reply][] = [];
  for (const { word, suggestions } of corrections) {
    lists.push([TERM, word, suggestions]);
    results.push([word, suggestions.map(([score, text]) => new Pairs([[text, score]]))]);
    yield;
  }
  return new PerProtocol(lists, new Pairs([['results', new Pairs(results)]]));
}
