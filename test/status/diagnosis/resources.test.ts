import { expect } from 'chai';

import { GIB, linesOf } from './scenes.ts';

describe('a disk with free space', () => {
  const said = (freeInodes: number): string =>
    linesOf({ b: { usage: { disk: { totalBytes: 100 * GIB, freeBytes: 50 * GIB, freeInodes } } } }).join(
      '\n',
    );

  it('is named if it has few inodes left, or none', () => {
    expect(said(0)).to.match(/^error disk: the disk of machine b:6379 has no inodes left.* → .*df -i.*$/);
    expect(said(9)).to.match(/^warning disk: the disk of machine b:6379 has only 9 inodes left/);
    expect(said(1_000)).to.equal('');
  });
});
