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
});
