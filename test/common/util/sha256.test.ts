import { createHash } from 'node:crypto';

import { expect } from 'chai';

import { sha256 as standIn } from '../../../build/sha256.ts';
import { sha256 } from '../../../src/common/util/sha256.ts';

describe('SHA-256', () => {
  it('is that of Node in servers and in the laboratory, around the ends of blocks and for the longest key', () => {
    for (const length of [...Array.from({ length: 200 }, (_, index) => index), 65_536]) {
      const bytes = Buffer.from(Array.from({ length }, (_, index) => (index * 151 + length) % 256));
      const digest = createHash('sha256').update(bytes).digest();
      expect([sha256(bytes), standIn(bytes)], `${length} bytes`).to.deep.equal([digest, digest]);
    }
  });
});
