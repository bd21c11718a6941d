/** `--pipeline-order connection` at a real ring, one of whose owners stands still. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { PATIENCE_MS } from '../../support/processes/program.ts';

describe('a gateway that orders pipelines by connection', () => {
  let cluster: ClusterProcesses;
  let clients: readonly Redis[] = [];

  before(async () => {
    const options = `--pipeline-order connection --replicas 1 --failure-timeout 10000 --request-timeout ${PATIENCE_MS}`;
    cluster = await ClusterProcesses.start({ slaves: 2, coordination: options.split(' ') });
    clients = [0, 1].map(() => new Redis({ host: HOST, port: cluster.ports.port }));
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await cluster?.end();
  });

  it('lets no worker pop a job before the write in front of its LPUSH', async () => {
    const [producer, worker] = clients;
    const ownerOf = async (name: string): Promise<string> => (await cluster.where(name)).owner.id;
    const owner = await ownerOf('job');
    let queue = 'queue';
    while ((await ownerOf(queue)) === owner) queue += '+';
    cluster.pause(owner);
    const sent = producer.pipeline().hset('job', 'to', 'a').lpush(queue, 'job').exec();
    const early = await worker.brpop(queue, 0.5);
    cluster.resume(owner);
    expect(early).to.equal(null);
    expect(await worker.brpop(queue, 0)).to.deep.equal([queue, 'job']);
    expect(await worker.hget('job', 'to')).to.equal('a');
    expect((await sent).flat()).to.deep.equal([null, 1, null, 1]);
  });
});
