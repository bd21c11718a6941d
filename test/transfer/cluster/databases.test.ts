import { expect } from 'chai';

import { findsKeys } from '../../../src/transfer/cluster/databases.ts';

describe('the search for any key', () => {
  it('needs few pages to pass many deleted keys', async () => {
    const deleted = 100_000;
    let pages = 0;
    const scan = (cursor: string, count: number) => {
      const next = Number(cursor) + count;
      pages += 1;
      return Promise.resolve({ cursor: `${next}`, records: next > deleted ? [{}] : [] });
    };
    expect(await findsKeys({ cluster: { scan }, call: {} } as never)).to.equal(true);
    expect(pages).to.be.below(50);
  });
});
