import { expect } from 'chai';

import type { RedisVersion } from '../../../src/common/redis-version.ts';
import {
  isLoadingRedis8,
  type VersionOptions,
  withRedisVersion,
} from '../../../src/coordination/settings/redis-version.ts';

const versionAfter = (
  stored: RedisVersion | undefined,
  options: VersionOptions,
  start: 'new' | 'edited' | 'unchanged',
): RedisVersion | undefined =>
  withRedisVersion({ version: 3, lines: [], redisVersion: stored }, options, {
    isNewCluster: start === 'new',
    areOptionsNew: start === 'edited',
  })?.redisVersion;

describe("a cluster's version of Redis", () => {
  const OF_8 = { redis8Origin: 'dump.rdb' };

  it('follows the files of a Redis 8 only in a new cluster without the option', () => {
    expect(versionAfter(undefined, OF_8, 'new')).to.equal('8.4');
    expect(versionAfter(undefined, { ...OF_8, redisVersion: '7.4' }, 'new')).to.equal('7.4');
    expect(versionAfter(undefined, OF_8, 'edited')).to.equal(undefined);
  });

  it('is changed by an edited option, and not by a mere change of leader', () => {
    expect(versionAfter('8.4', { redisVersion: '7.4' }, 'edited')).to.equal('7.4');
    expect(versionAfter('8.4', { redisVersion: '7.4' }, 'unchanged')).to.equal('8.4');
    expect(versionAfter('8.4', {}, 'edited')).to.equal('8.4');
  });

  it('returns if a leader of an earlier version has dropped it', () => {
    expect(versionAfter(undefined, { redisVersion: '8.4' }, 'unchanged')).to.equal('8.4');
  });

  it('raises the version of the record only by a change', () => {
    const start = { isNewCluster: true, areOptionsNew: true };
    expect(withRedisVersion(undefined, {}, start)).to.equal(undefined);
    expect(withRedisVersion({ version: 3, lines: [] }, OF_8, start)?.version).to.equal(4);
  });

  it('follows the files that are loaded, and not those that are only offered', () => {
    const age = { savedAt: 1, changedAt: 1, print: 1 };
    const offers = [
      { by: 'a', age },
      { by: 'b', age: { ...age, isOfRedis8: true } },
    ];
    expect(isLoadingRedis8({ by: 'b', stage: 'loading', offers })).to.equal(true);
    expect(isLoadingRedis8({ by: 'a', stage: 'loading', offers })).to.equal(false);
    expect(isLoadingRedis8({ by: 'b', stage: 'claimed', offers })).to.equal(false);
  });
});
