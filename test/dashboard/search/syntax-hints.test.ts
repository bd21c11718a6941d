import { expect } from 'chai';

import { syntaxHintsFor } from '../../../src/dashboard/search/syntax-hints.ts';

describe('the advice for a syntax error', () => {
  for (const [query, advice] of [
    ['@genre:{sci-fi}', '{sci\\-fi}'],
    ['@mail:{a\\@b.c | größe*}', '{a\\@b\\.c | größe*}'],
    ['@year:[1800', 'Close the ['],
    ['("dragon)', 'a second "'],
    ['@genre:{drama', 'Close the {'],
    ['(a | (b) @year:[(1 2]', 'Close the ('],
    ['a)', 'has no ('],
  ])
    it(`names what is wrong in ${query}`, () => {
      expect(syntaxHintsFor(query)).to.have.length(1);
      expect(syntaxHintsFor(query)[0]).to.include(advice);
    });

  it('is none where signs are escaped, quoted or in their place', () => {
    for (const query of ['\\" \\[ "a [ (b"', '@g:{sci\\-fi} @y:[(1 2]', '(a)=>{$weight: 0.5}', '@g:{"a-b"}'])
      expect(syntaxHintsFor(query), query).to.eql([]);
  });
});
