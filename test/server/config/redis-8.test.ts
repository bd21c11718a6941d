import { expect } from 'chai';

import { redis8OriginOf } from '../../../src/server/config/redis-8.ts';

function originOf(text: string): string | undefined {
  const [name = '', ...args] = text.split(' ');
  return redis8OriginOf([{ name, args: args.map((arg) => Buffer.from(arg)), line: 'redis.conf:2' }]);
}

describe('the configuration of a Redis 8', () => {
  it('is recognized by the lines that only a Redis 8 has', () => {
    for (const line of [
      'array-slice-size 4096',
      'search-workers 4',
      'ts-retention-policy 0',
      'repl-rdb-channel yes',
      'loadmodule /usr/lib/redis/modules/redisbloom.so',
      'loadmodule /usr/local/lib/redis/modules//redistimeseries.so',
      'loadmodule ./modules/redisbloom/redisbloom.so',
    ])
      expect(originOf(line)).to.equal(`redis.conf:2: ${line.split(' ')[0]}`);
    for (const line of [
      'loadmodule /opt/redis-stack/lib/redisbloom.so',
      'loadmodule /usr/lib/redis/modules/redisearch.so MINPREFIX 1',
      'search.reader-threads 2',
      'cluster-slot-migration-log-max-len 5',
    ])
      expect(originOf(line), line).to.equal(undefined);
  });
});
