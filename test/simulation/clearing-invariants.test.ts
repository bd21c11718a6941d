/** The seeds' clients never flush, so this test scripts a flush that replaces a table. */
import { expect } from 'chai';

import { invariant } from '../../src/common/invariant.ts';
import { PAGE_KEYS } from '../../src/redis/commands/scatter-gather.ts';
import { clearLeftovers } from '../../src/slave/replication/leftovers.ts';
import { OneRedis } from './one-redis.ts';

function flushed() {
  const redis = new OneRedis();
  const [owner] = redis.members;
  const replica = owner?.state.replicas[0];
  invariant(owner !== undefined && replica !== undefined, 'the partition has an owner');
  const client = redis.clientAt(owner);
  // Fewer keys would be deleted one by one.
  client.say(`MSET ${Array.from({ length: PAGE_KEYS + 1 }, (_, index) => `k${index} v`).join(' ')}`);
  redis.until(() => replica.table.checkpointed.seq === replica.committed);
  client.say('FLUSHALL');
  expect(replica.table.leftovers).to.have.length(1);
  return { redis, replica, host: owner.state.host };
}

describe('the invariant of cleared tables', () => {
  it('holds while a flushed table is replaced', () => {
    const { redis, replica } = flushed();
    redis.until(() => replica.table.leftovers.length === 0);
  });

  it('notices a flushed table that is cleared before the next is stored', () => {
    const { redis, replica, host } = flushed();
    clearLeftovers(replica, replica.table.leftovers, host);
    expect(() => redis.wait(1_000)).to.throw('I17');
  });
});
