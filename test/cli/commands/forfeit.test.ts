import { expect } from 'chai';

import { RefusedError, UnreachableError } from '../../../src/client/errors.ts';
import type { Status } from '../../../src/common/message/admin.ts';
import { mapCluster, status, stringWorld, told } from '../string-world.ts';

const lost: Status = { ...status, state: 'unavailable', lost: [{ partition: 17, slaves: ['s2', 's4'] }] };

describe('forfeit', () => {
  it('does nothing without the flag, and says what would be lost and what to type', async () => {
    const cluster = mapCluster({
      status: () => Promise.resolve(lost),
      forfeit: () => Promise.reject(new Error('it was given up')),
    });
    const { status: ended, err } = await told(stringWorld(cluster), 'forfeit', '17', '18', '900');
    expect(ended).to.equal(2);
    expect(err).to.deep.equal([
      'piazza-client: nothing was done yet: forfeit gives up all data of these partitions for good',
      '  partition 17: every key in slots 1088 to 1151; s2, s4 could bring it back',
      '  partition 18: not lost, so it cannot be forfeited',
      '  partition 900: does not exist; the last one is 255',
      '  transactions that have used them keep their writes in other partitions',
      'to do it, run: piazza-client forfeit 17 18 900 --yes-lose-data',
    ]);
  });

  for (const [replication, isKept] of [
    ['raft', true],
    ['two-phase', false],
    ['of-a-later-version', false],
  ] as const)
    it(`says ${isKept ? '' : 'nothing of '}what live slaves keep, with ${replication}`, async () => {
      const cluster = mapCluster({ status: () => Promise.resolve({ ...lost, replication }) });
      const { err } = await told(stringWorld(cluster), 'forfeit', '17');
      expect(err.includes('  what live slaves hold of them is kept')).to.equal(isKept);
    });

  it('says what to type also when nobody can be asked', async () => {
    const cluster = mapCluster({ status: () => Promise.reject(new UnreachableError('nobody there')) });
    const { status: ended, err } = await told(stringWorld(cluster), 'forfeit', '17');
    expect(ended).to.equal(2);
    expect(err[1]).to.equal('  the cluster cannot say what they hold: UNREACHABLE nobody there');
  });

  it('gives each partition up once, with the flag', async () => {
    const asked: (readonly number[])[] = [];
    const cluster = mapCluster({
      forfeit: (partitions) => {
        asked.push(partitions);
        return Promise.resolve();
      },
    });
    const world = stringWorld(cluster);
    expect(await told(world, 'forfeit', '17', '18', '17', '--yes-lose-data')).to.include({ status: 0 });
    expect(asked).to.deep.equal([[17, 18]]);
  });

  for (const arg of ['x', '-1', '1.5', '16384', '', '1e2']) {
    it(`takes ${JSON.stringify(arg)} for no partition`, async () => {
      const { status: ended, err } = await told(
        stringWorld(mapCluster()),
        'forfeit',
        '1',
        arg,
        '--yes-lose-data',
      );
      expect(ended).to.equal(2);
      expect(err[0]).to.contain('a partition is a number from 0 to 16383');
    });
  }
});

describe('forget', () => {
  it('says that it is done, or why not', async () => {
    expect(await told(stringWorld(mapCluster()), 'forget', 's2')).to.include({
      status: 0,
      out: 'forgotten\n',
    });
    const cluster = mapCluster({ forget: () => Promise.reject(new RefusedError('ERR', 's2 is alive')) });
    expect(await told(stringWorld(cluster), 'forget', 's2')).to.deep.equal({
      status: 1,
      out: '',
      err: ['ERR s2 is alive'],
    });
  });
});
