/** The commands on data against what every outcome promises. */
import fc from 'fast-check';

import { prng } from '../../src/common/util/prng.ts';
import { stamp } from '../../src/common/time.ts';
import { Model } from './datatypes/model.ts';
import { randomCommands } from './datatypes/random-commands.ts';

describe('the commands on data', () => {
  it('keep their promises at any time: the model checks each outcome', () => {
    fc.assert(
      fc.property(fc.nat(), fc.nat({ max: 5_000_000_000_000 }), (seed, nowMs) => {
        const random = randomCommands(prng(seed));
        const model = new Model();
        model.recordBytes = seed % 2 === 0 ? 0 : Infinity;
        for (let count = 0; count < 40; count += 1) {
          model.now = stamp(nowMs + count / 3);
          model.answer(random.next());
        }
      }),
    );
  });
});
