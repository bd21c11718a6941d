/** The size of a file system, and what is free of it. */

import { expect } from 'chai';

import { spaceOf } from '../../src/common/disk-space.ts';

const MIB = 1_048_576;

describe('the space of a file system', () => {
  it('is counted in its own blocks, not in those of a transfer', () => {
    const shared = { blocks: 51_200, bavail: 25_600, bsize: MIB, frsize: 4_096 };
    expect(spaceOf(shared)).to.deep.equal({ totalBytes: 200 * MIB, freeBytes: 100 * MIB });
  });

  it('is counted in those of a transfer where Node names no others', () => {
    const known = { blocks: 51_200, bavail: 25_600, bsize: 4_096 };
    expect(spaceOf(known)).to.deep.equal({ totalBytes: 200 * MIB, freeBytes: 100 * MIB });
  });
});
