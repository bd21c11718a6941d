import { expect } from 'chai';

import { Interleaving } from '../../comparison/interleaving/interleaving.ts';
import { describeWith, valkey9 } from '../../support/processes/real-redis.ts';

describeWith(valkey9(), 'clients that take turns at three machines', () => {
  let interleaving: Interleaving;

  before(async () => void (interleaving = await Interleaving.start()));
  after(() => interleaving.end());

  for (const seed of [1, 2, 3, 4, 5, 6])
    it(`hear what they hear at Valkey, with seed ${seed}`, async () => {
      const { difference, compared } = await interleaving.compare(seed);
      expect(difference).to.equal(undefined);
      expect(compared).to.be.above(100);
    });
});
