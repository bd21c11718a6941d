/** The search indexes in the directories of `released-data.test.ts`. */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

/** The documents of the indexes, which cover only database 0. */
export const INDEXED = ['stored:1', 'stored:2', 'logged:1', 'logged:2'];

/** The index `stored` has hashes, and `logged` JSON. Only the log says that `changed` was altered, and `dropped` dropped. */
export async function checkIndexes(redis: Redis): Promise<void> {
  await redis.select(0);
  const keysOf = async (...args: readonly (string | Buffer)[]): Promise<unknown> =>
    JSON.stringify(await redis.call('FT.SEARCH', ...args, 'NOCONTENT')).match(/\w+:\d/g);
  const vector = Buffer.from(Float32Array.of(0, 1).buffer);
  for (const name of ['stored', 'logged']) {
    const query = 'invoice @owner:{ada} @price:[1 1] @place:[13 52 1 km]';
    expect(await keysOf(name, query)).to.deep.equal([`${name}:1`]);
    // KNN needs the stored setting DEFAULT_DIALECT 2.
    expect(await keysOf(`${name}-alias`, '*=>[KNN 1 @v $q]', 'PARAMS', '2', 'q', vector)).to.deep.equal([
      `${name}:2`,
    ]);
  }
  expect(await keysOf('changed', '@price:[2 2]')).to.deep.equal(['stored:2']);
}

/** Indexes without serial numbers are the oldest, in the order of their names. */
export const checkIndexOrder =
  (...numberedNames: readonly string[]) =>
  async (redis: Redis): Promise<void> => {
    const names = ['changed', 'logged', 'stored', ...numberedNames];
    expect(await redis.call('FT._LIST')).to.have.members(names);
    const commands = (await redis.call('FT._CATALOG')) as string[][];
    expect(commands.filter(([arg]) => arg === 'FT.CREATE').map(([, name]) => name)).to.deep.equal(names);
  };
