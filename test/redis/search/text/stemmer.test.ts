import { expect } from 'chai';

import { stemmerOf } from '../../../../src/redis/search/text/stemmer.ts';

const bytesOf = (words: string): string[] => Buffer.from(words).toString('latin1').split(' ');

describe('stems', () => {
  for (const [language, words, stems] of [
    ['russian', 'ёлка елки счёт счёта', 'елк елк счет счет'],
    ['french', 'aiguë aigu égoïste égoïsme haïr bonsaïs', 'aigu aigu égo égo haïr bonsaï'],
  ])
    it(`are those of Snowball 2 for ${language} letters with a diaeresis`, () => {
      expect(bytesOf(words).map(stemmerOf(language))).to.deep.equal(bytesOf(stems));
    });
});
