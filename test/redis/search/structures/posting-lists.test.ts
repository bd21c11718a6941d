import { expect } from 'chai';

import { PostingLists } from '../../../../src/redis/search/structures/posting-lists.ts';
import { accountOf, forSeeds, upTo } from './scopes.ts';

describe('lists', () => {
  it('equal arrays, and leave earlier views as they were', () => {
    forSeeds(5, (draw) => {
      const lists = new PostingLists(accountOf());
      const model: number[][] = [];
      const views: [Uint32Array, string][] = [];
      for (const value of upTo(5_000)) {
        const list = draw([3, 50, 40_000][draw(3)]);
        if (value % 50 === 0) views.push([lists.of(list), model[list]?.join() ?? '']);
        lists.push(list, value);
        (model[list] ??= []).push(value);
      }
      model.forEach((values, list) => views.push([lists.of(list), values.join()]));
      expect(views.filter(([view, text]) => view.join() !== text)).to.deep.equal([]);
    });
  });
});
