/** `--min-copies 3`: a chain of three takes writes while there are three, and no longer. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { until } from '../../../support/processes/program.ts';

describe('a cluster that wants three copies of every write', () => {
  let cluster: ClusterProcesses | undefined;
  let client: Redis | undefined;

  afterEach(async () => {
    client?.disconnect();
    await cluster?.end();
  });

  it('takes none before there are three slaves, none when one of them is gone, and goes on reading', async () => {
    const coordination = ['--replication', 'chain', '--replicas', '3', '--min-copies', '3'];
    cluster = await ClusterProcesses.start({ slaves: 2, coordination, startsAs: 'degraded' });
    const gateway = (client = new Redis({ host: HOST, port: cluster.ports.port }));
    const write = (value: string): Promise<string> =>
      gateway.set('key', value).then(String, (error: unknown) => String(error));
    expect(await write('early')).to.match(/NOREPLICAS/);

    const third = await cluster.addSlave();
    await cluster.reach('healthy with three', ({ state }) => state === 'healthy');
    expect(await write('taken')).to.equal('OK');

    await cluster.kill(third);
    await cluster.reach('degraded', ({ state }) => state === 'degraded');
    await until('refused', async () => /NOREPLICAS/.test(await write('late')));
    expect(await gateway.get('key')).to.equal('taken');
  });
});
