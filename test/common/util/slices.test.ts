/** What is done in slices comes out as if it were done at once. */
import { crc32 } from 'node:zlib';

import { expect } from 'chai';

import { checksum } from '../../../src/common/util/checksum.ts';
import { copyOfPart } from '../../../src/common/util/short-copy.ts';
import { joined, SLICE_BYTES } from '../../../src/common/util/slices.ts';

describe('long buffers', () => {
  const bytes = Buffer.alloc(2 * SLICE_BYTES + 5, 'seven b');

  it('have the checksum of zlib', () => {
    expect(checksum(bytes, 7)).to.equal(crc32(bytes, 7));
  });

  it('are joined and copied whole', () => {
    const pieces = [Buffer.from('a'), bytes, Buffer.of(), Buffer.from('z')];
    expect(joined(pieces).equals(Buffer.concat(pieces))).to.equal(true);
    expect(copyOfPart(bytes, 1, bytes.length - 1).equals(bytes.subarray(1, -1))).to.equal(true);
  });
});
