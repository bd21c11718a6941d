import { expect } from 'chai';

import { setBitsInBytes } from '../../../src/common/util/bit-count.ts';
import { below, prng } from '../../../src/common/util/prng.ts';

describe('counting the set bits of bytes', () => {
  it('agrees with counting them one by one, at each alignment and length', () => {
    const random = prng(1);
    for (const draw of [() => below(random, 256), () => 255]) {
      const all = Uint8Array.from({ length: 400 }, draw);
      for (let from = 0; from < 5; from += 1)
        for (let to = from, count = 0; to < all.length; to += 1) {
          expect(setBitsInBytes(all.subarray(from, to))).to.equal(count);
          count += all[to].toString(2).replaceAll('0', '').length;
        }
    }
  });
});
