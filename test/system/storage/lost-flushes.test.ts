/** The store on a disk that is full now and then and forgets what it could not flush, with kills and power failures. */
import { expect } from 'chai';

import { attackStore } from '../../support/store-attack.ts';

const SEEDS = 12;

describe('a store on a disk that forgets what it had no space for', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    it(`has all that it called done, without a gap (seed ${seed})`, async () => {
      expect(await attackStore(seed)).to.equal(undefined);
    });
  }
});
