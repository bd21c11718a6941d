/**
 * Finds the indexed words that FT.SPELLCHECK may suggest. The result has the form of a corpus, with one lookup for each
 * word of the query, so a ring's gateway adds up those of its slaves as it does for a search (protocol, Q23).
 */
import { searchLimit } from '../errors.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Corpus, Lookup, TermCount } from '../matching/corpus.ts';
import { isAmong } from '../matching/term-planner.ts';
import { expandFuzzy } from '../text/fuzzy.ts';
import type { Work } from '../work.ts';
import type { CheckedWord, SpellingRequest } from './request.ts';

/** A gateway decodes a slave's candidates without a pause. */
const CANDIDATES_MAX = 500_000;
const CANDIDATE_BYTES = 100;

const TOO_MANY = searchLimit(`FT.SPELLCHECK finds at most ${CANDIDATES_MAX} similar words`);

/** The lookup of a word that the index has is that word alone. */
export function* candidatesOf({ words, distance }: SpellingRequest, snapshot: Snapshot): Work<Corpus> {
  const lookups: Lookup[] = [];
  let count = 0;
  for (const word of words) {
    const terms = yield* termsNear(word, distance, snapshot);
    if ((count += terms.length) > CANDIDATES_MAX) throw TOO_MANY;
    snapshot.memory.take(CANDIDATE_BYTES);
    lookups.push({ terms, isCut: false });
    yield;
  }
  return { count: snapshot.count, totalLength: 0, lookups, highestScore: undefined };
}

function* termsNear(
  { text, textFields }: CheckedWord,
  distance: number,
  snapshot: Snapshot,
): Work<TermCount[]> {
  const index = snapshot.fields.text;
  const { vocabulary } = index;
  const known = vocabulary.dictionary.idOf(text);
  const itself = known === undefined ? undefined : yield* countOf(known, snapshot);
  if (itself !== undefined) return [{ ...itself, isFound: true }];
  const isWord = (id: number): boolean => !vocabulary.isStem(id) && !index.isSound(id);
  const { ids, isCut } = yield* expandFuzzy(
    vocabulary.dictionary,
    { text, distance },
    CANDIDATES_MAX,
    isWord,
  );
  if (isCut) throw TOO_MANY;
  const isAny = snapshot.schema.options.has('NOFIELDS');
  const fields = index.fields.map((field) => isAny || isAmong(field, textFields));
  const terms: TermCount[] = [];
  for (const id of ids) {
    const counted = yield* countOf(id, snapshot);
    if (counted !== undefined)
      terms.push({ ...counted, isFound: index.occursIn(id, fields, snapshot.visible) });
    yield;
  }
  return terms;
}

/** Undefined if no visible document has the term. */
function* countOf(id: number, snapshot: Snapshot): Work<Omit<TermCount, 'isFound'> | undefined> {
  const index = snapshot.fields.text;
  const documents = yield* index.documentFrequencies.of(index.docIdsOf(id), id, snapshot);
  const text = index.vocabulary.dictionary.textOf(id);
  if (documents === 0 || text === '') return undefined;
  snapshot.memory.take(CANDIDATE_BYTES + text.length);
  return { text, documents };
}
