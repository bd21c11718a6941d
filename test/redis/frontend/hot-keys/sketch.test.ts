import { expect } from 'chai';

import { below, prng } from '../../../../src/common/util/prng.ts';
import { KeySketch, sketchBytesMax } from '../../../../src/redis/frontend/hot-keys/sketch.ts';

describe('the sketch of hot keys', () => {
  it('is exact for few keys', () => {
    const sketch = new KeySketch();
    for (const key of 'abacab') sketch.add(key, 2);
    expect(sketch.heaviest(2)).to.deep.equal([
      { key: 'a', weight: 6 },
      { key: 'b', weight: 4 },
    ]);
  });

  it('finds keys that become hot late among many others, and never overstates', () => {
    const [sketch, random, sums] = [new KeySketch(), prng(1), new Map<string, number>()];
    for (let step = 0; step < 60_000; step += 1) {
      const isHot = step > 30_000 && below(random, 50) === 0;
      const key = isHot ? `hot${below(random, 3)}` : `cold${below(random, 20_000)}`;
      const weight = 1 + below(random, 100);
      sketch.add(key, weight);
      sums.set(key, (sums.get(key) ?? 0) + weight);
    }
    const kept = sketch.heaviest(Infinity);
    expect(kept.length).to.be.at.most(4_096);
    expect(kept.filter(({ key, weight }) => weight > (sums.get(key) ?? 0))).to.deep.equal([]);
    expect(kept.slice(0, 3).map(({ key }) => key)).to.have.members(['hot0', 'hot1', 'hot2']);
    for (const { key, weight } of kept.slice(0, 3)) expect(weight).to.be.above(0.95 * (sums.get(key) ?? 0));
  });

  it('keeps to its memory with the longest keys', () => {
    const sketch = new KeySketch();
    for (let index = 0; index < 200; index += 1) {
      sketch.add(`${index}`.padStart(65_536, 'k'), index === 0 ? 1_000 : 1);
      expect(sketch.bytes).to.be.at.most(sketchBytesMax());
    }
    expect(sketch.heaviest(1)[0]?.weight).to.equal(1_000);
  });
});
