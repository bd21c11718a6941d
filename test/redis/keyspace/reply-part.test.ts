import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import { listed, partFrom } from '../../../src/redis/keyspace/reply-part.ts';

const texts = (count: number, bytes = 1): Buffer[] =>
  Array.from({ length: count }, (_, index) => Buffer.from(`${index}`.padEnd(bytes, '.')));

describe('the elements with which a command answers', () => {
  it('are the same whether they are read at once or in parts', () => {
    const random = prng(7);
    for (let round = 0; round < 500; round += 1) {
      const items = texts(below(random, 60), 1 + below(random, 9));
      const [from, to] = [below(random, items.length + 1), below(random, items.length + 1)];
      const places = { from, to, isReversed: below(random, 2) === 1 };
      const limits = { elements: 1 + below(random, 40), bytes: 1 + below(random, 200) };
      const found: Buffer[] = [];
      for (let next = 0, total = 1; next < total;) {
        const part = partFrom(next, limits);
        const some = listed(items, part, places);
        expect(some.length).to.be.at.most(limits.elements);
        expect(some.slice(0, -1).reduce((sum, { length }) => sum + length, 0)).to.be.below(limits.bytes);
        found.push(...some);
        ({ next, total } = part);
      }
      expect(found).to.deep.equal(listed(items, undefined, places));
    }
  });

  it('come alone if they are large', () => {
    const items = texts(3, 1_000);
    const part = partFrom(1, { elements: 10, bytes: 10 });
    expect(listed(items, part)).to.deep.equal([items[1]]);
    expect(part).to.include({ next: 2, total: 3 });
  });
});
