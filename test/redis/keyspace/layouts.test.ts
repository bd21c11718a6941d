import { expect } from 'chai';

import { type Layout, LayoutCache } from '../../../src/redis/keyspace/layouts.ts';

const layoutOf = (mebibytes: number): Layout => ({
  starts: new Uint32Array(1),
  outline: { weight: mebibytes << 20 },
});

describe('the cache of layouts', () => {
  it('keeps the newest layout, however large it is', () => {
    const [cache, huge] = [new LayoutCache(), layoutOf(100)];
    cache.set('small', layoutOf(1));
    cache.set('huge', huge);
    expect([cache.get('small'), cache.get('huge')]).to.deep.equal([undefined, huge]);
  });

  it("does not let one document's versions evict another document", () => {
    const [cache, other] = [new LayoutCache(), layoutOf(10)];
    cache.set('other', other);
    for (let version = 1; version <= 5; version += 1) cache.set(`${version}`, layoutOf(10), `${version - 1}`);
    expect(['other', '3', '4', '5'].filter((version) => cache.get(version))).to.deep.equal([
      'other',
      '4',
      '5',
    ]);
  });
});
