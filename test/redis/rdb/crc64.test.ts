import { expect } from 'chai';

import { Crc64 } from '../../../src/redis/rdb/crc64.ts';
import { below, prng } from '../../../src/common/util/prng.ts';

describe('the checksum of a dump', () => {
  it('is the one that Redis states for "123456789"', () => {
    expect(new Crc64().update(Buffer.from('123456789')).bytes.readBigUInt64LE()).to.equal(
      0xe9c6d914c4b8d9can,
    );
    expect(new Crc64().bytes.readBigUInt64LE()).to.equal(0n);
  });

  it('does not depend on how the bytes come', () => {
    const random = prng(5);
    const bytes = Buffer.from(Array.from({ length: 5_000 }, () => below(random, 256)));
    const parts = new Crc64();
    for (let at = 0, size = 0; at < bytes.length; at += size) {
      size = 1 + below(random, 40);
      parts.update(bytes.subarray(at, at + size));
    }
    expect(parts.bytes).to.deep.equal(new Crc64().update(bytes).bytes);
  });
});
