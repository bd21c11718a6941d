/** Words in any mixture of cases. */
import { expect } from 'chai';

import { isKeyword } from '../../../../src/redis/resp/parse/keyword.ts';

describe('isKeyword', () => {
  it('compares letters only without their case', () => {
    expect(isKeyword(Buffer.from('KeepTTL'), 'keepttl')).to.equal(true);
    expect(
      [Buffer.from('keepttl '), Buffer.from('@'), Buffer.from('')].map((arg) => isKeyword(arg, '`')),
    ).to.deep.equal([false, false, false]);
  });
});
