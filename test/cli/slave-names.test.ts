import { expect } from 'chai';

import { mapCluster, stringWorld, told } from './string-world.ts';

describe('an order for a slave', () => {
  for (const [word, id] of [
    ['s1', 's1'],
    ['127.0.0.1:7002', 's2'],
    ['127.0.0.1:9', '127.0.0.1:9'],
  ])
    it(`named ${word} goes to the server for ${id}`, async () => {
      const forgotten: string[] = [];
      const forget = (slave: string) => Promise.resolve(void forgotten.push(slave));
      await told(stringWorld(mapCluster({ forget })), 'forget', word);
      expect(forgotten).to.deep.equal([id]);
    });

  it('says that a machine is forgotten already, if only --servers names it', async () => {
    const machines = [{ address: 'm3.pz.test:6379', servers: [], slaves: [] }];
    const status = { ...(await mapCluster().status()), machines };
    const cluster = mapCluster({ status: () => Promise.resolve(status) });
    const { err, status: exit } = await told(stringWorld(cluster), 'forget', 'm3.pz.test:6379');
    expect([exit, err.join()]).to.match(/^1,ERR m3.pz.test:6379 is forgotten already/);
  });
});
