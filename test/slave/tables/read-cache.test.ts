import { expect } from 'chai';

import { ReadCache, NONE } from '../../../src/slave/tables/read-cache.ts';

const table = { cacheTag: 1, partition: 0 };
const stored = { value: Buffer.alloc(1_000), isCollection: false, expiresAt: 0 };
const MIB = 1 << 20;

/** Asks for each key in turn. Returns how many were missing, and the furthest place of the ring that was written. */
function ask(cache, keys: number, nameOf = (at: number) => `key:${at}`) {
  let [misses, furthest] = [0, 0];
  for (let at = 0; at < keys; at += 1) {
    const name = Buffer.from(nameOf(at));
    const found = cache.find(name, 0, name.length, 0);
    if (found !== NONE) continue;
    misses += 1;
    furthest = Math.max(furthest, cache.keep(table, nameOf(at), stored));
  }
  return { misses, furthest };
}

describe('the ring of the read cache', () => {
  it('stays small under keys that are asked for once, beside a few popular ones', () => {
    const { furthest } = ask(new ReadCache(), 50_000, (at) => (at % 2 ? `job:${at}` : `hot:${at % 100}`));
    expect(furthest).to.be.within(3 * MIB, 4 * MIB);
  });

  it('stays small under keys that change between their reads', () => {
    const cache = new ReadCache();
    const changed = (at: number) => (cache.forget(`key:${at % 10_000}`), `key:${at % 10_000}`);
    expect(ask(cache, 50_000, changed).furthest).to.be.below(4 * MIB);
  });

  it('grows until it holds the keys that come again', () => {
    const cache = new ReadCache();
    const misses = [1, 2, 3, 4].map(() => ask(cache, 20_000).misses);
    expect(misses[0]).to.equal(20_000);
    expect(misses[3]).to.be.below(200);
  });

  it('does not grow beyond its size', () => {
    const cache = new ReadCache(8 * MIB);
    for (const round of [1, 2, 3]) expect(ask(cache, 20_000).furthest, `${round}`).to.be.below(8 * MIB);
  });
});
