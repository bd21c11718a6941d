/** Fuzzy words, against the schema of the Levenshtein distance. */
import { expect } from 'chai';
import fc from 'fast-check';

import { Dictionary } from '../../../../src/redis/search/structures/dictionary.ts';
import { expandFuzzy } from '../../../../src/redis/search/text/fuzzy.ts';
import { latin1Of } from '../matching/corpus.ts';
import { accountOf, finished } from '../structures/scopes.ts';

function isNear(a: string, b: string, edits: number): boolean {
  if (edits < 0 || a === '' || b === '') return a.length + b.length <= edits;
  if (a[0] === b[0]) return isNear(a.slice(1), b.slice(1), edits);
  return (
    isNear(a.slice(1), b, edits - 1) ||
    isNear(a, b.slice(1), edits - 1) ||
    isNear(a.slice(1), b.slice(1), edits - 1)
  );
}

const words = fc.string({ unit: fc.constantFrom('a', 'b', 'ä', 'ö', '€'), maxLength: 6 });

describe('a fuzzy word', () => {
  it('expands to the terms within its distance, in their order', () => {
    const lists = fc.uniqueArray(words, { minLength: 40 });
    const property = fc.property(lists, words, fc.integer({ min: 1, max: 3 }), (terms, word, distance) => {
      const dictionary = new Dictionary(accountOf());
      for (const term of terms) dictionary.add(latin1Of(term));
      const { ids } = finished(
        expandFuzzy(dictionary, { text: latin1Of(word), distance }, Infinity, () => true),
      );
      expect(ids.map((id) => terms[id])).to.eql(terms.filter((term) => isNear(term, word, distance)).sort());
    });
    fc.assert(property, { seed: 7, numRuns: 60 });
  });
});
