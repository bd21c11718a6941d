import { expect } from 'chai';

import { prng } from '../../../../src/common/util/prng.ts';
import { pageKey, StoredPages } from '../../../../src/redis/keyspace/pages/write-set-pages.ts';

describe('a new page', () => {
  it('gets no id that another one has, also if chance repeats itself', () => {
    const entry = { value: Buffer.alloc(0), isCollection: false, expiresAt: 0 };
    const fresh = (taken?: string): string =>
      new StoredPages({
        random: prng(1),
        find: (key) => (taken !== undefined && key === pageKey(taken) ? entry : undefined),
        add: () => undefined,
      }).fresh();
    const first = fresh();
    expect(fresh()).to.equal(first);
    expect(fresh(first)).not.to.equal(first);
  });
});
