/** Rolling upgrades of a ring from the real earlier builds. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  buildOf,
  describeWithRelease,
  PRESENT_BUILD,
  RELEASE_0_1,
  RELEASE_0_2,
  RELEASE_0_4,
  useBuild,
} from '../../support/processes/earlier-builds.ts';
import { startRing } from '../../support/upgrading/deployments.ts';
import { describeRollingUpgrade, Operator } from '../../support/upgrading/rolling-upgrade.ts';

for (const release of [RELEASE_0_1, RELEASE_0_2]) describeRollingUpgrade('a ring', release, startRing);

describeWithRelease(RELEASE_0_4, `a ring of commit ${RELEASE_0_4.commit} under load`, function () {
  this.timeout(120_000);
  let operator: Operator, redis: Redis;

  before(async () => {
    useBuild(await buildOf(RELEASE_0_4));
    operator = await Operator.of(await startRing(64).finally(() => useBuild(PRESENT_BUILD)));
    redis = new Redis(`redis://${operator.deployment.addresses[0]}`, { lazyConnect: true });
  });

  after(async () => {
    redis.disconnect();
    await operator.end();
  });

  it('loses no write to scripts whose first key is random, while its upgrade is unfinished', async () => {
    await operator.roll(await operator.deployment.servers(), 'SIGTERM');
    // Most such calls are refused, since each run names another key.
    const random = "return redis.call('SET', 'random:' .. math.random(1e9), 1)";
    for (let call = 0; call < 100; call += 1) await redis.eval(random, 0).catch(String);
    const keys = Array.from({ length: 2_000 }, (_, at) => `after:${at}`);
    expect(new Set(await Promise.all(keys.map((key) => redis.set(key, 1))))).to.deep.equal(new Set(['OK']));
    expect(await redis.del(keys)).to.equal(keys.length);
  });

  it('runs scripts without declared keys meanwhile, also those of the library', async () => {
    const counting = "return {redis.call('INCR', ARGV[1]), false}";
    expect(await redis.eval(counting, 0, 'counter')).to.deep.equal([1, null]);
    expect(await operator.client.command(['EVAL', counting, '0', 'counter'])).to.deep.equal([2, undefined]);
    const failing = "redis.call('DEL', 'counter') return redis.error_reply('MINE no')";
    expect(await redis.eval(failing, 0).catch(String)).to.equal('ReplyError: MINE no');
  });

  it('takes keys of different partitions together once its upgrade is finished', async () => {
    const { client, load } = operator;
    expect((await client.where('a')).partition).not.to.equal((await client.where('b')).partition);
    expect(await redis.mset('a', 1, 'b', 2).catch(String)).to.match(/CROSSSLOT/);
    expect(await redis.mget('a', 'b')).to.deep.equal([null, null]);
    await client.finishUpgrade();
    expect(await redis.mset('a', 1, 'b', 2)).to.equal('OK');
    expect(await redis.mget('a', 'b')).to.deep.equal(['1', '2']);
    await load.goOn();
    await load.stop();
    await load.expectAllAt(client);
  });
});
