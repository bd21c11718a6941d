import { expect } from 'chai';

import { sha1 as standIn } from '../../../build/sha1.ts';
import { sha1 } from '../../../src/common/util/sha1.ts';

describe('SHA-1', () => {
  it('is the same in servers and in the laboratory', () => {
    for (const length of [0, 1, 55, 56, 64, 1_000, (4 << 20) + 1]) {
      const bytes = Buffer.alloc(length, 'return 1');
      expect(standIn(bytes), `${length} bytes`).to.equal(sha1(bytes));
    }
  });
});
