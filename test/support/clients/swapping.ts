/** What clients at any machines notice of SWAPDB and of many databases. The servers need `--databases 4096`. */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

import { until } from '../processes/program.ts';

/** `connect` gives a new connection to one of three places, which may be the same machine. */
export async function checkSwapping(connect: (place: number) => Redis): Promise<void> {
  const [live, spare, waiter, beside] = [0, 1, 2, 2].map(connect);
  try {
    expect(await live.call('SLAVEOF', 'NO', 'ONE')).to.equal('OK');
    await Promise.all([live.flushall(), spare.select(4_095)]);
    await Promise.all([live.set('data', 'old'), spare.set('data', 'new'), spare.rpush('jobs', 'job')]);
    expect(await live.get('data')).to.equal('old');
    const popped = waiter.blpop('jobs', 0);
    const isBlocked = async (): Promise<boolean> =>
      (await beside.info('clients')).includes('blocked_clients:1');
    await until('the client is blocked', isBlocked);
    expect(await spare.swapdb(0, 4_095)).to.equal('OK');
    expect(await popped).to.deep.equal(['jobs', 'job']);
    expect([await live.get('data'), await spare.get('data')]).to.deep.equal(['new', 'old']);
    await spare.set('more', 1);
    expect([await live.dbsize(), await spare.dbsize()]).to.deep.equal([1, 2]);
    expect(await live.call('PIAZZA', 'KEYSPACE')).to.deep.equal([0, 4_095]);
  } finally {
    for (const client of [live, spare, waiter, beside]) client.disconnect();
  }
}
