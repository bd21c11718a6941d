/** Backups and exports of a ring, which are of one cut (A12). */
import { expect } from 'chai';

import { RefusedError } from '../../../src/client/errors.ts';
import { GONE, Slaves, worldOf } from '../../cli/commands/backup-world.ts';
import { told } from '../../cli/string-world.ts';

describe('the snapshots of a ring', () => {
  let slaves: Slaves;

  beforeEach(() => {
    slaves = new Slaves();
    for (const name of 'abcdefgh') slaves.put(name, 'old');
  });

  const steps = (): string => slaves.said.flatMap((line) => /OPEN|CUT|TAKE|CLOSE/.exec(line) ?? []).join(' ');
  const ONCE = 'OPEN OPEN CUT TAKE TAKE CLOSE CLOSE';
  const valuesIn = (files: Map<string, Buffer>) => String(files.get('f private')).match(/old|new/g);
  const renewAll = (): void => slaves.data.forEach((_, name) => slaves.put(name, 'new'));

  for (const command of ['backup', 'export']) {
    it(`are of one cut, and are read by turns: ${command}`, async () => {
      slaves.onOpen = () => slaves.said.includes('OPEN 1') && renewAll();
      const { world, files } = worldOf(slaves);
      expect(await told(world, command, 'f')).to.include({ status: 0 });
      expect([steps(), valuesIn(files)]).to.deep.equal([ONCE, Array(8).fill('new')]);
      expect(slaves.said.filter((line) => line.startsWith('READ')).slice(0, 2)).to.deep.equal([
        'READ 0',
        'READ 1',
      ]);
    });

    it(`are all taken again if the cut fails, or a slave has fixed another: ${command}`, async () => {
      slaves.refusals.set('CUT 1', new RefusedError('TRYAGAIN', 'a slave is silent')).set('TAKE 2', GONE);
      expect(await told(worldOf(slaves).world, command, 'pipe')).to.include({ status: 0 });
      expect(steps()).to.equal(`OPEN OPEN CUT CLOSE CLOSE ${ONCE} ${ONCE}`);
    });

    it(`are all read again if one is lost: ${command}`, async () => {
      slaves.instead.set(3, GONE);
      slaves.onOpen = () => slaves.said.includes('CLOSE 0') && renewAll();
      const { world, files } = worldOf(slaves);
      expect(await told(world, command, 'f')).to.include({ status: 0 });
      expect([steps(), valuesIn(files)]).to.deep.equal([`${ONCE} ${ONCE}`, Array(8).fill('new')]);
    });

    it(`give no file if no cut succeeds: ${command}`, async () => {
      for (let count = 1; count < 200; count += 1)
        slaves.refusals.set(`CUT ${count}`, new RefusedError('CLUSTERDOWN', 's2 is silent'));
      const { world, files } = worldOf(slaves);
      let nowMs = 0;
      Object.assign(world, { monotonicMs: () => nowMs, sleep: async (ms) => void (nowMs += ms) });
      expect([(await told(world, command, 'f')).err, files.size]).to.deep.equal([
        ['TRYAGAIN the ring could not be read at one instant for 30 seconds: s2 is silent'],
        0,
      ]);
    });
  }

  it('are the same with --exact', async () => {
    expect(await told(worldOf(slaves).world, 'backup', '--exact', 'f')).to.include({ status: 0 });
    expect(steps()).to.equal(ONCE);
  });

  it('are taken one by one with --salvage, which says so', async () => {
    const { status, err } = await told(worldOf(slaves).world, 'backup', '--salvage', 'f');
    expect([status, steps()]).to.deep.equal([1, 'OPEN CLOSE OPEN CLOSE OPEN CLOSE OPEN CLOSE']);
    expect(err.join()).to.include('is not of one instant');
  });
});
