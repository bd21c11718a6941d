/** The slot rules, open transactions and open rounds in the directories of `released-data.test.ts`. */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

import { slotOf } from '../../../src/common/slot.ts';
import { until } from '../../support/processes/program.ts';

/** The ring has the default pattern, and a rule for database 1. */
export async function checkSlotRules(redis: Redis): Promise<void> {
  const names = ['stored', 'logged'].flatMap((queue) =>
    Array.from({ length: 10 }, (_, index) => `bull:${queue}:${index + 1}`),
  );
  for (const [database, tag] of Object.entries({ 1: 'db1', 2: 'bull:stored:' })) {
    await redis.select(database);
    expect(await redis.cluster('KEYSLOT', 'bull:stored:1')).to.equal(slotOf(tag));
    expect(await redis.mget(names)).to.deep.equal(names.map(() => database));
    expect(await redis.keys('*')).to.have.members(names);
  }
}

/** A transfer and an LMOVE on a copy were decided, but not finished. A third transaction had only its lock. */
export async function checkOpenTransactions(redis: Redis): Promise<void> {
  await redis.select(4);
  await until('the locks have ended', async () => (await redis.exists('payee', 'target', 'undecided')) === 3);
  expect(await redis.mget('payer', 'payee', 'undecided')).to.deep.equal(['70', '130', '100']);
  expect(await redis.lrange('source', 0, -1)).to.deep.equal(['a']);
  expect(await redis.lrange('target', 0, -1)).to.deep.equal(['b', 'c']);
}

/**
 * Two rounds were decided, but not finished: one with a RENAME of a list on pages, an LMOVE and a DEL, and a later one
 * with a transfer. An MSET of `one` and `other` had only its seals. The last write looks up the gateway's stored answer.
 */
export async function checkOpenRounds(redis: Redis): Promise<void> {
  await redis.select(5);
  expect(await redis.mget('payer', 'payee', 'one', 'other')).to.deep.equal(['70', '130', '100', '100']);
  expect(await redis.pexpiretime('payee')).to.equal(4_102_444_800_000);
  expect(await redis.exists('long', 'gone')).to.equal(0);
  const jobs = Array.from({ length: 3_000 }, (_, index) => `job ${index}`);
  expect(await redis.lrange('renamed', 0, -1)).to.deep.equal(jobs);
  expect(await redis.lrange('source', 0, -1)).to.deep.equal(['a']);
  expect(await redis.lrange('target', 0, -1)).to.deep.equal(['b', 'c']);
  expect(await redis.del('one', 'other', 'done', 'too')).to.equal(4);
}
