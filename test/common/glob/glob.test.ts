/** Redis' glob patterns. */
import { expect } from 'chai';
import fc from 'fast-check';

import { CompiledGlob } from '../../../src/common/glob/compiled-glob.ts';
import { matcherOf, matchesExactly, matchesGlob } from '../../../src/common/glob/glob.ts';
import { referenceMsOf } from '../../support/largest/pace.ts';

describe('matchesGlob', () => {
  it('keeps to the patterns of Redis', () => {
    const table: readonly (readonly [pattern: string, matching: string, other: string])[] = [
      ['get*', 'getrange', 'forget'],

      ['*et', 'set', 'sets'],
      ['*a*b*', 'xxaxxbxx', 'xxbxxaxx'],
      ['?et', 'set', 'et'],
      ['[gs]et', 'get', 'let'],
      ['[^gs]et', 'let', 'set'],
      ['[a-g]et', 'get', 'set'],
      ['[g-a]et', 'get', 'set'],
      ['\\*', '*', 'a'],
      ['[\\]a]', ']', 'b'],
      ['s[e', 'se', 's['],
      ['SAVE', 'save', 'saves'],
      ['a\\', 'a\\', 'a'],
    ];
    for (const [pattern, matching, other] of table) {
      expect(matchesGlob(pattern, matching), `${pattern} ${matching}`).to.equal(true);
      expect(matchesGlob(pattern, other), `${pattern} ${other}`).to.equal(false);
    }
  });

  it('stays quick on a pattern made to be slow', () => {
    expect(matchesGlob(`${'*a'.repeat(200)}b`, 'a'.repeat(2_000))).to.equal(false);
  });
});

describe('a match that takes many steps', () => {
  const many = 'a'.repeat(500_000);
  const text = 'a'.repeat(2_000_000);

  it('has the result of a short one', () => {
    const textOf = (signs: string): fc.Arbitrary<string> =>
      fc.string({ unit: fc.constantFrom(...signs.split('')), maxLength: 9, size: 'max' });
    fc.assert(
      fc.property(textOf('aaabb****??[]^-\\'), textOf('aaaaabbb]-\\'), (pattern, short) => {
        expect(new CompiledGlob(pattern).matches(short)).to.equal(matchesExactly(pattern, short));
      }),
      { numRuns: 50_000 },
    );
  });

  // Each would take hours if it cost pattern × text.
  for (const [name, pattern] of [
    ['a long end', `*${many}b`],
    ['a long end of wildcards', `*${'?'.repeat(500_000)}b`],
    ['a long part between stars', `*${many}b*`],
    ['a long class', `*[${'b'.repeat(500_000)}]*`],
    ['the most wildcards between stars', `*${'[ac]?'.repeat(255)}ab*`],
    ['many parts', `${'*a'.repeat(250_000)}*b*`],
  ] as const)
    it(`is linear with ${name}`, () => {
      const ms = referenceMsOf(() => {
        expect(matchesExactly(pattern, text)).to.equal(false);
        expect(matchesExactly(pattern, `${text}b`)).to.equal(true);
      });
      expect(ms).to.be.below(30_000);
    });

  it('finds a part that begins inside a failed attempt', () => {
    expect(matchesExactly('*aabaaac*', `${text}aabaaabaaacx`)).to.equal(true);
    expect(matchesExactly(`*b${'?'.repeat(40)}c*`, `${text}bb${'a'.repeat(40)}cx`)).to.equal(true);
    expect(matchesExactly(`*b${'?'.repeat(40)}c*`, `${text}bb${'a'.repeat(41)}cx`)).to.equal(false);
  });

  it('reads a long pattern once for many names', () => {
    for (const pattern of [`${'*'.repeat(1_000_000)}7`, `*[${'7'.repeat(1_000_000)}]`]) {
      const names = Array.from({ length: 100_000 }, (_, number) => `${number}`);
      const ms = referenceMsOf(() => expect(names.filter(matcherOf(pattern))).to.have.length(10_000));
      expect(ms).to.be.below(30_000);
    }
  });
});
