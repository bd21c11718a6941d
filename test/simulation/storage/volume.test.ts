/** The simulated disk is as unkind as a real one may be, and no more. */
import { expect } from 'chai';

import { World } from '../world.ts';
import type { Inode } from './inode.ts';
import { Volume } from './volume.ts';

/** What many power losses leave of a file of two sectors, as the first byte of each. It was flushed as `aa`, and then got `bb`. */
function outcomesOf(then: (inode: Inode, volume: Volume) => void): readonly string[] {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 200; seed += 1) {
    const volume = new Volume(new World(seed));
    const inode = volume.inodeOf('file');
    const bytes = Buffer.alloc(2 * volume.sectorBytes, 'a');
    inode.flush(inode.write(bytes, 0), bytes.length);
    inode.write(bytes.fill('b'), 0);
    then(inode, volume);
    volume.losePower();
    const isThere = volume.names.get('file')?.read(bytes, 0) === bytes.length;
    outcomes.add(isThere ? String.fromCharCode(bytes[0], bytes[volume.sectorBytes]) : 'gone');
  }
  return [...outcomes].sort();
}

const flush = (inode: Inode): void => inode.flush(inode.dirtySectors, inode.size);

describe('a power loss on a simulated disk', () => {
  it('keeps what was flushed, but may take a file whose name was not', () => {
    expect(outcomesOf(flush)).to.deep.equal(['bb', 'gone']);
  });

  it('tears and reorders what was not flushed', () => {
    expect(outcomesOf((_, volume) => volume.flushNames())).to.deep.equal(['aa', 'ab', 'ba', 'bb']);
  });

  it('may take what a failed flush has dropped, although the next one succeeded', () => {
    const outcomes = outcomesOf((inode, volume) => {
      volume.flushNames();
      inode.failFlush();
      flush(inode);
    });
    expect(outcomes).to.deep.equal(['aa', 'ab', 'ba', 'bb']);
  });
});
