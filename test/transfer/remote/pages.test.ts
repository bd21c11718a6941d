import { expect } from 'chai';

import { pagesOf } from '../../../src/transfer/remote/pages.ts';

describe('the pages of a hash', () => {
  it('leave out a field that has expired between HSCAN and HPEXPIRETIME', async () => {
    const texts = 'gone 1 timed 2 lasting 3'.split(' ').map((text) => Buffer.from(text));
    const database = {
      abilities: { hasFieldTimes: true },
      demand: (arg) => Promise.resolve(arg === 'HLEN' ? 3 : [Buffer.from('0'), texts]),
      serverOf: () => ({ demand: () => Promise.resolve([-2, 77, -1]) }),
    };
    const pages: unknown[] = [];
    for await (const page of pagesOf({ database, key: 'k', type: 'hash', bytes: 100 }))
      pages.push([page.texts.join(' '), page.scores]);
    expect(pages).to.deep.equal([['timed 2 lasting 3', [77, 0]]]);
  });
});
