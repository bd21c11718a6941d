/** Why was a write UNCERTAIN? The word in the error leads to the log of the slave that said it, and to the metrics. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import { after, before } from 'mocha';

import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { pageAt } from '../../support/clients/page.ts';
import { PATIENCE_MS, until } from '../../support/processes/program.ts';

const KEY = 'color';

describe('a write that loses its copy while nobody can replace it', () => {
  let cluster: ClusterProcesses;

  before(async () => {
    cluster = await ClusterProcesses.start({
      // The third keeps the owner from believing that it is cut off from everybody.
      slaves: 3,
      coordination: ['--partitions', '8', '--request-timeout', '3000'],
    });
  });
  after(() => cluster.end());

  it('has the same cause in the error, in the log and INFO of its slave, and in /metrics', async () => {
    const { owner, copies } = await cluster.where(KEY);
    const client = new Redis({ host: HOST, port: owner.port, maxRetriesPerRequest: 0 });
    try {
      await client.set(KEY, 'ochre');
      cluster.coordination.signal('SIGSTOP');
      const killed = Promise.all(copies.map(({ id }) => cluster.kill(id)));
      const error = await client.set(KEY, 'red').then(String, String);
      await killed;
      const [, cause = ''] = /UNCERTAIN ([a-z-]+) the outcome/.exec(error) ?? [];
      expect(cause, error).to.equal('copy-silent');

      const isNamed = (line: string): boolean => line.includes(`UNCERTAIN ${cause}, partition `);
      await until('logged', () => cluster.slave(owner.id).errors.some(isNamed), { now: () => cluster.story });
      expect(cluster.slave(owner.id).errors.filter(isNamed), cluster.story).to.have.length(1);
      expect(await client.info('piazza')).to.include(`uncertain_${cause}:1`);

      cluster.coordination.signal('SIGCONT');
      const counted = `piazza_slave_uncertain_total{slave="${owner.id}",cause="${cause}"} 1`;
      const place = `${HOST}:${cluster.ports.httpPort}/metrics`;
      const metrics = (): Promise<string> => pageAt(place, { isSecure: false, timeoutMs: PATIENCE_MS });
      await until('counted', async () => (await metrics()).includes(counted), { now: () => cluster.story });
    } finally {
      client.disconnect();
    }
  });
});
