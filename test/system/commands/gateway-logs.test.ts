/** A ring's gateway parses only the name and key of most commands, and must report them in full all the same. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';

describe("the logs of a ring's gateway", () => {
  let ring: ClusterProcesses, redis: Redis;

  before(async () => {
    ring = await ClusterProcesses.start({ slaves: 2 });
    redis = new Redis(ring.ports.port, HOST);
  });

  after(async () => {
    redis.disconnect();
    await ring.end();
  });

  it('have all arguments of a slow command, and of a large one', async () => {
    await redis.config('SET', 'slowlog-log-slower-than', '0', 'commandlog-request-larger-than', '40');
    await redis.call('SeT', 'slow', 'value', 'EX', '100');
    for (const log of ['slow', 'large-request']) {
      const entries = await redis.call('COMMANDLOG', 'GET', '-1', log);
      expect(
        entries.map((entry) => entry[3].join(' ')),
        log,
      ).to.include('SeT slow value EX 100');
    }
  });

  it('count a command that fails at its owner as failed, and a malformed one as rejected', async () => {
    await redis.set('text', 'x');
    await redis.pipeline().incr('text').incr('number').call('INCR').exec();
    expect(await redis.info('commandstats')).to.match(
      /cmdstat_incr:calls=2,.*rejected_calls=1,failed_calls=1/,
    );
  });
});
