import { expect } from 'chai';

import { Dictionary } from '../../../../src/redis/search/structures/dictionary.ts';
import { accountOf, type Draw, forSeeds, upTo } from './scopes.ts';

const textOf = (draw: Draw): string =>
  'key:'.repeat(10 * draw(3)) +
  upTo(draw(8))
    .map(() => '\0ab\xff'[draw(4)])
    .join('');

describe('a dictionary', () => {
  it('numbers and orders texts as a map and a sort do', () => {
    forSeeds(3, (draw) => {
      const dictionary = new Dictionary(accountOf());
      const model = new Map<string, number>();
      const wrong = upTo(4_000).filter(() => {
        const text = textOf(draw);
        if (dictionary.idOf(text) !== model.get(text)) return true;
        if (!model.has(text)) model.set(text, model.size);
        return dictionary.add(text) !== model.get(text);
      });
      expect(wrong).to.deep.equal([]);
      const start = textOf(draw);
      const walked = Array.from(dictionary.from(start), (id) => dictionary.textOf(id));
      expect(walked).to.deep.equal([...model.keys()].filter((text) => text >= start).sort());
    });
  });

  it('gives each earlier text once, though texts are added during the walk', () => {
    forSeeds(3, (draw) => {
      const dictionary = new Dictionary(accountOf());
      const earlier = new Set(upTo(1_500).map(() => textOf(draw)));
      for (const text of earlier) dictionary.add(text);
      const walked = Array.from(dictionary.from(''), (id) => {
        dictionary.add(textOf(draw));
        return dictionary.textOf(id);
      });
      expect(walked.filter((text) => earlier.has(text))).to.deep.equal([...earlier].sort());
    });
  });

  it('refuses a text for which its account has no room', () => {
    expect(() => new Dictionary(accountOf(10_000)).add('x'.repeat(10_000))).to.throw('LIMIT');
  });
});
