/** Stepwise runs of the language's corpus. What a server adds is in `test/redis/frontend/scripting/stepwise.test.ts`. */
import { expect } from 'chai';

import { prng } from '../../../src/common/util/prng.ts';
import { scriptMeterOf } from '../../../src/redis/lua/limits.ts';
import replies from './answers.json' with { type: 'json' };
import { endless } from './endless.ts';
import { RandomScripts } from './random-scripts.ts';
import { limits, stepwiseWireOf, wireOf } from './scene.ts';

describe('a stepwise run', () => {
  it('answers as a real Valkey does', () => {
    const mine = Object.fromEntries(Object.keys(replies).map((text) => [text, stepwiseWireOf(text)]));
    expect(mine).to.deep.equal(replies);
  });

  it('answers a random script as an ordinary run does', () => {
    const random = new RandomScripts(prng(2));
    for (const text of Array.from({ length: 200 }, () => random.next()))
      expect(stepwiseWireOf(text), text).to.equal(wireOf(text));
  });

  it('ends every endless script', () => {
    for (const text of endless) {
      const meter = scriptMeterOf({ ...limits, steps: 6_000 });
      expect(stepwiseWireOf(text, { meter, call: () => 1 }), text).to.contain('the script takes too much');
    }
  });
});
