/** Words in any mixture of cases. */
import { expect } from 'chai';

import { isWord } from '../../../../src/redis/resp/parse/word.ts';

describe('isWord', () => {
  it('compares letters only without their case', () => {
    expect(isWord(Buffer.from('KeepTTL'), 'keepttl')).to.equal(true);
    expect(
      [Buffer.from('keepttl '), Buffer.from('@'), Buffer.from('')].map((word) => isWord(word, '`')),
    ).to.deep.equal([false, false, false]);
  });
});
