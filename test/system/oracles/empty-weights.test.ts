/** Random scenes seldom sort numbers beside an empty element, so this does it in each way. */
import { expect } from 'chai';

import { Comparison } from '../../comparison/comparison.ts';
import { Scene } from '../../comparison/scene.ts';
import { describeWith, valkey9 } from '../../support/processes/real-redis.ts';

const COMMANDS = [
  ['RPUSH', 'list', '2', '0', '', '-1', '0.5', ''],
  ['SORT', 'list'],
  ['SORT_RO', 'list', 'DESC', 'LIMIT', '0', '2', 'GET', '#', 'GET', 'none:*'],
  ['SORT', 'list', 'STORE', 'list'],
  ['LRANGE', 'list', '0', '-1'],
  ['RPUSH', 'list', 'no number'],
  ['SORT', 'list'],
  ['DEL', 'list'],
];

describeWith(valkey9(), 'SORT with an empty element', () => {
  let comparison: Comparison;
  before(async () => (comparison = await Comparison.start()));
  after(() => comparison.end());

  for (const [seed, way] of (['pipeline', 'transaction', 'script'] as const).entries())
    it(`answers in a ${way} as Valkey does for a weight of 0`, async () => {
      const scene = new Scene(seed, { type: 'list', sizeMax: 600 });
      const { difference } = await comparison.compare(scene, (_, pair) => pair[way](COMMANDS));
      expect(difference).to.equal(undefined);
    });
});
