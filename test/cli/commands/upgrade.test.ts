import { expect } from 'chai';

import { mapCluster, status, stringWorld, told } from '../string-world.ts';

describe('upgrade --finish at a leader of the earlier version', () => {
  for (const [other, ended, printed] of [
    ['0.1.0', 0, 'upgraded\n'],
    ['0.2.0', 1, ''],
  ] as const)
    it(`ends with status ${ended} if another server runs ${other}`, async () => {
      const slaves = ['0.1.0', other].map((version) => ({ ...status.slaves[0], id: version, version }));
      const cluster = mapCluster({
        finishUpgrade: () => Promise.resolve(),
        status: () => Promise.resolve({ ...status, level: 5, machines: undefined, slaves }),
      });
      const said = await told(stringWorld(cluster), 'upgrade', '--finish');
      expect([said.status, said.out]).to.deep.equal([ended, printed]);
    });
});
