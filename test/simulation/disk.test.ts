/** Directories: whose they are, what a power loss leaves of them, and what is noted of damage. */
import { expect } from 'chai';

import { Directory } from './disk.ts';
import { World } from './world.ts';

const KEY = Buffer.from('key');
const PUT = [{ kind: 'put', key: KEY, value: Buffer.from('v') }] as const;

describe('a directory', () => {
  it('has a copy of the same name; one that was wiped has a name that nobody had before', () => {
    const names = { given: 0 };
    const [one, two] = [new Directory(new World(1), names), new Directory(new World(1), names)];
    expect(one.copy().store).to.equal(one.store);
    expect([one.store, two.store]).to.not.include(one.copy().wiped().store);
  });

  it('that is held loses everything that it had not said', () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      const directory = new Directory(new World(seed), { given: 0 });
      const file = directory.data.volume.inodeOf('log.0');
      directory.data.volume.flushNames();
      file.write(KEY, 0);
      directory.isHeld = true;
      directory.crash();
      expect(file.size).to.equal(0);
      expect(directory.isHeld).to.equal(false);
    }
  });

  it('knows what was damaged, and so does its copy', () => {
    const directory = new Directory(new World(1), { given: 0 });
    for (const store of [directory.log, directory.tables]) {
      store.commit(PUT, () => undefined);
      store.completeNext();
    }
    directory.damage();
    expect(directory.damaged?.key).to.deep.equal(KEY);
    expect(directory.copy().damaged).to.equal(directory.damaged);
    expect(directory.wiped().damaged).to.equal(undefined);
  });

  it('keeps its stores waiting while flushes find no space', () => {
    const directory = new Directory(new World(1), { given: 0 });
    directory.fullUntil = 5_000;
    expect(directory.isFull).to.equal(true);
    expect(directory.metadataLogMs()).to.be.within(5_000, 5_100);
    expect(directory.isStuck).to.equal(false);
    directory.data.log.add(PUT);
    expect(directory.isStuck).to.equal(true);
  });

  it('keeps its tables waiting while they stall, and its log not', () => {
    const directory = new Directory(new World(1), { given: 0 });
    directory.tablesStallUntil = 5_000;
    expect(directory.flushMs('pages')).to.be.at.least(5_000);
    expect(directory.flushMs('log')).to.be.below(5);
  });
});
