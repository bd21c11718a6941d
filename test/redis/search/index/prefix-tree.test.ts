import { expect } from 'chai';

import { below, prng } from '../../../../src/common/util/prng.ts';
import { covers, PrefixTree } from '../../../../src/redis/search/index/prefix-tree.ts';

describe('the tree of prefixes', () => {
  it('finds exactly the indexes that cover a key, while indexes come and go', () => {
    const random = prng(1);
    const word = (): string =>
      Array.from({ length: below(random, 7) }, () => 'ab\xff'[below(random, 3)]).join('');
    const tree = new PrefixTree();
    const indexes = [];
    for (let turn = 0; turn < 3_000; turn += 1) {
      if (indexes.length > below(random, 30))
        tree.delete(indexes.splice(below(random, indexes.length), 1)[0]);
      else {
        indexes.push({ schema: { prefixes: [word(), word()] } });
        tree.add(indexes.at(-1));
      }
      const key = word();
      const found = tree.candidatesFor(Buffer.from(`a${key}aa`, 'latin1'), 1, key.length + 1);
      expect(found).to.have.members(indexes.filter(({ schema }) => covers(schema, key)));
    }
  });
});
