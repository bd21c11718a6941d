/** Patterns are found by their literal beginning. */
import { expect } from 'chai';
import fc from 'fast-check';

import { matchesExactly } from '../../../src/common/glob/glob.ts';
import { PatternMap } from '../../../src/common/glob/pattern-map.ts';

const textOf = (...letters: readonly string[]) =>
  fc.string({ unit: fc.constantFrom(...letters), maxLength: 4 });
const patterns = fc.array(textOf('a', 'a', 'b', '*', '?', '[', ']', '\\'), { maxLength: 40, size: 'max' });

describe('a map of patterns', () => {
  it('finds exactly those that match, after any were deleted', () => {
    fc.assert(
      fc.property(patterns, patterns, textOf('a', 'b', '['), (added, deleted, channel) => {
        const map = new PatternMap<number>();
        for (const pattern of added) map.set(pattern, 1);
        for (const pattern of deleted) map.delete(pattern);
        const left = [...new Set(added)].filter((one) => !deleted.includes(one));
        expect(map.matching(channel).map(([pattern]) => pattern)).to.have.members(
          left.filter((one) => matchesExactly(one, channel)),
        );
      }),
    );
  });

  it('tells patterns apart whose beginnings are alike for longer than is indexed', () => {
    const [map, start] = [new PatternMap<number>(), 'x'.repeat(500)];
    map.set(`${start}a*`, 1);
    map.set(`${start}b*`, 2);
    expect(map.matching(`${start}bc`)).to.deep.equal([[`${start}b*`, 2]]);
  });
});
