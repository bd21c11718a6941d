/** Backups and exports of a ring with cross-partition transactions (Y9). */
import { expect } from 'chai';

import { GONE, Slaves, worldOf } from '../../cli/commands/backup-world.ts';
import { told } from '../../cli/string-world.ts';

describe('the snapshots of a ring with transactions', () => {
  let slaves: Slaves;

  beforeEach(() => {
    slaves = new Slaves();
    slaves.hasParticipated = true;
    for (const name of 'abcdefgh') slaves.put(name, 'old');
  });

  const steps = (): string =>
    slaves.said.flatMap((line) => /QUIESCE|CAPTURE|RELEASE|HOLD|TAKE/.exec(line) ?? []).join(' ');
  const ONCE = 'QUIESCE QUIESCE CAPTURE CAPTURE RELEASE RELEASE';

  for (const command of ['backup', 'export']) {
    it(`are taken when all slaves are quiet, and released when all are taken: ${command}`, async () => {
      slaves.refusals.set('QUIESCE 1', 'WAIT').set('CAPTURE 2', 'WAIT');
      expect(await told(worldOf(slaves).world, command, 'pipe')).to.include({ status: 0 });
      expect(steps()).to.equal('QUIESCE QUIESCE QUIESCE CAPTURE CAPTURE CAPTURE RELEASE RELEASE');
    });

    it(`are all taken again if a barrier breaks, or one is lost: ${command}`, async () => {
      slaves.refusals.set('RELEASE 2', 'NO s2 was late');
      slaves.instead.set(3, GONE);
      const { world, files } = worldOf(slaves);
      expect(await told(world, command, 'f')).to.include({ status: 0 });
      expect(steps()).to.equal(`${ONCE} ${ONCE} ${ONCE}`);
      expect(String(files.get('f private')).match(/old/g)).to.have.length(8);
    });

    it(`replace those from before the ring's first transaction: ${command}`, async () => {
      slaves.hasParticipated = false;
      slaves.onOpen = () => {
        if (!slaves.said.includes('CLOSE 0')) return;
        slaves.hasParticipated = true;
        for (const name of slaves.data.keys()) slaves.put(name, 'new');
      };
      const { world, files } = worldOf(slaves);
      expect(await told(world, command, 'f')).to.include({ status: 0 });
      expect(String(files.get('f private')).match(/old|new/g)).to.deep.equal(Array(8).fill('new'));
    });

    it(`give no file if every barrier breaks: ${command}`, async () => {
      for (const count of [1, 3, 5]) slaves.refusals.set(`QUIESCE ${count}`, 'NO s1 was late');
      const { world, files } = worldOf(slaves);
      expect([(await told(world, command, 'f')).err, files.size]).to.deep.equal([
        ['TRYAGAIN s1 was late'],
        0,
      ]);
    });
  }

  it('wait for the locks before an exact backup pauses writes', async () => {
    expect(await told(worldOf(slaves).world, 'backup', '--exact', 'f')).to.include({ status: 0 });
    expect(steps()).to.equal('QUIESCE QUIESCE HOLD HOLD TAKE TAKE');
  });

  it('are taken one by one with --salvage, which says so', async () => {
    const { status, err } = await told(worldOf(slaves).world, 'backup', '--salvage', 'f');
    expect([status, steps()]).to.deep.equal([1, '']);
    expect(err.join()).to.include('only a part of a transaction');
  });
});
