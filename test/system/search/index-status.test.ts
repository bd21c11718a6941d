/** What operators see of search indexes at a `piazza-server`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

describe('a search index that outgrows --index-memory', () => {
  let server: PiazzaServer;
  let redis: Redis;

  const untilMetric = (line: RegExp): Promise<unknown> =>
    until(line.source, async () => line.test((await server.get('/metrics')).text));

  before(async () => {
    [server] = await startPiazzaServers(1, ['--index-memory', '500000']);
    redis = new Redis({ host: server.host, port: server.port });
  });

  after(async () => {
    redis?.disconnect();
    if (server) await removeAll([server]);
  });

  it('is in the metrics, the status and the findings until it is dropped', async () => {
    await redis.call('FT.CREATE', 'jobs', 'SCHEMA', 'tags', 'TAG');
    await redis.hset('small', 'tags', 'a');
    await untilMetric(/^piazza_index_documents\{.*index="jobs"\} 1$/m);
    await redis.hset('large', 'tags', Array.from({ length: 50_000 }, (_, at) => at).join());
    await untilMetric(/^piazza_indexes\{.*state="over-limit"\} 1$/m);
    expect(await server.statusText())
      .to.include('no room for index jobs')
      .and.include('over --index-memory at');
    await redis.call('FT.DROPINDEX', 'jobs');
    await untilMetric(/^piazza_indexes\{.*state="over-limit"\} 0$/m);
  });
});
