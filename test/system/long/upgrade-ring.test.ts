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
    operator = await Operator.of(await startRing().finally(() => useBuild(PRESENT_BUILD)));
    redis = new Redis(`redis://${operator.deployment.addresses[0]}`, { lazyConnect: true });
  });

  after(async () => {
    redis.disconnect();
    await operator.end();
  });

  it('takes keys of different partitions together once its upgrade is finished', async () => {
    const { client, load, deployment } = operator;
    await operator.roll(await deployment.servers(), 'SIGTERM');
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
