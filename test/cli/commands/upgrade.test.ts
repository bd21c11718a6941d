import { expect } from 'chai';

import { mapCluster, stringWorld, told } from '../string-world.ts';

describe('upgrade', () => {
  const world = () => stringWorld(mapCluster({ finishUpgrade: () => Promise.resolve() }));

  it('says that nothing is left to do, with or without --finish', async () => {
    for (const options of [['--finish'], []]) {
      const { status, out } = await told(world(), 'upgrade', ...options);
      expect([status, out.split(':')[0]]).to.deep.equal([0, 'nothing is left to do']);
    }
  });

  it('tells a script that the cluster is upgraded', async () => {
    expect((await told(world(), 'upgrade', '--finish', '--json')).out).to.equal('{"upgraded":true}\n');
  });
});
