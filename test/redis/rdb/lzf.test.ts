import { expect } from 'chai';
import fc from 'fast-check';

import { expanded } from '../../../src/redis/rdb/lzf.ts';

const unpacked = (bytes: readonly number[], length: number): string | undefined =>
  expanded(Buffer.from(bytes), length)?.toString();

describe('what LZF has compressed', () => {
  it('consists of plain bytes and of repetitions', () => {
    const abc = [2, 0x61, 0x62, 0x63];
    expect(unpacked(abc, 3)).to.equal('abc');
    expect(unpacked([...abc, 0x20, 2], 6)).to.equal('abcabc');
    expect(unpacked([...abc, 0x40, 0], 7)).to.equal('abccccc');
    expect(unpacked([...abc, 0xe0, 1, 2], 13)).to.equal('abcabcabcabca');
  });

  it('is refused if it does not give exactly the length that it should', () => {
    const abc = [2, 0x61, 0x62, 0x63];
    expect([unpacked(abc, 2), unpacked(abc, 4)]).to.deep.equal([undefined, undefined]);
    expect(unpacked([...abc, 0x20, 3], 6), 'repeats what is before the start').to.equal(undefined);
    expect(unpacked([...abc, 0xe0, 1], 13), 'is cut off').to.equal(undefined);
    expect(unpacked([...abc, 0x20, 2], 5), 'is too long').to.equal(undefined);
  });

  it('gives that length or nothing for any bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), fc.nat(100), (bytes, length) => {
        expect(expanded(Buffer.from(bytes), length)?.length ?? length).to.equal(length);
      }),
    );
  });
});
