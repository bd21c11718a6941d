/** Damaged data is moved out of the way, and its slave joins with an empty store (I15). */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import {
  deleteSetAside,
  finishSettingAside,
  isDamage,
  setAside,
} from '../../../src/storage/integrity/io/set-aside.ts';
import { openingFailureOf } from '../../../src/storage/store-failures.ts';
import { BrokenStore, LaterFormat } from '../../../src/common/store/sealed.ts';
import { flipAt, openAt, placeOf } from '../../support/damaged-stores.ts';
import { slaveScene } from '../programs/slave-scene.ts';

describe('setting data aside', () => {
  const scene = slaveScene();
  const namesIn = (...path: readonly string[]): string =>
    readdirSync(join(scene.folder, ...path))
      .sort()
      .join(' ');

  it('moves only the files of the store, and goes on where a crash has cut it short', async () => {
    const dir = scene.folder;
    await openAt(dir).close();
    writeFileSync(join(dir, 'notes'), '');
    mkdirSync(join(dir, 'damaged.new'));
    renameSync(join(dir, 'log.0'), join(dir, 'damaged.new', 'log.0'));
    finishSettingAside(dir);
    expect([namesIn(), namesIn('damaged.1')]).to.deep.equal([
      'damaged.1 notes',
      'data.mdb flushed lock.mdb log.0',
    ]);
  });

  it('deletes nothing by itself, and ends after five times', async () => {
    for (let count = 0; count < 5; count += 1) setAside(scene.folder);
    expect(() => setAside(scene.folder)).to.throw('replace the disk');
    await deleteSetAside(scene.folder, 1);
    expect(namesIn()).to.equal('damaged.5');
  });

  it('is only for damage that a check has found', () => {
    const causes = [new BrokenStore('a page'), new LaterFormat('is new'), new RangeError('no memory')];
    expect(causes.map((cause) => isDamage(openingFailureOf(cause, 'dir')))).to.deep.equal([
      true,
      false,
      false,
    ]);
  });

  it('leaves a directory alone that a process has open', async () => {
    await scene.lonely();
    writeFileSync(join(scene.folder, 's1', 'FAILED'), 'a test\n');
    const second = scene.start('s1');
    expect(await second.ended).to.deep.equal({ status: 1, signal: undefined });
    expect(second.errors.at(-1)).to.contain('in use by process');
    expect(namesIn('s1')).not.to.contain('damaged');
  });

  it('makes a stranger of a slave with a damaged log, which keeps its vote, and then the other way round', async () => {
    const { slave, port } = await scene.lonely('--durability', 'fsync');
    await scene.wire(port).ask('SET key acknowledged');
    const first = scene.coordination.registration('s1');
    slave.kill('SIGKILL');
    await slave.ended;
    flipAt(...placeOf(join(scene.folder, 's1'), 'log.0', 'acknowledged'));
    const again = scene.start('s1');
    await scene.ready(again);
    const second = scene.coordination.registration('s1');
    expect([second.store === first.store, second.voter?.store === first.voter?.store]).to.deep.equal([
      false,
      true,
    ]);
    expect(existsSync(join(scene.folder, 's1', 'damaged.1', 'data.mdb'))).to.equal(true);
    again.kill('SIGKILL');
    await again.ended;
    rmSync(join(scene.folder, 's1', 'journal', 'log.1'));
    await scene.ready(scene.start('s1'));
    const third = scene.coordination.registration('s1');
    expect([third.store === second.store, third.voter?.store === first.voter?.store]).to.deep.equal([
      true,
      false,
    ]);
  });
});
