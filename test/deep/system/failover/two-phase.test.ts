/** Two-phase replication as its users meet it: any server takes any command, and one that objects is named. */
import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';

import { itCountsEverythingOnce } from '../../../support/clients/all-nodes.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { until } from '../../../support/processes/program.ts';
import { runTool } from '../../../support/processes/tools.ts';

describe('a cluster with two-phase replication', () => {
  let cluster: ClusterProcesses;
  let slaves: readonly Redis[] = [];
  const ports = (): readonly number[] => ['s1', 's2', 's3'].map((id) => cluster.location(id).port);

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--replication', 'two-phase'] });
    slaves = ports().map((port) => new Redis({ host: HOST, port }));
  });

  after(async () => {
    for (const slave of slaves) slave.disconnect();
    await cluster.end();
  });

  it('takes any command at any slave, and each answers what another has just written', async () => {
    for (const [index, slave] of slaves.entries()) {
      for (let number = 0; number < 30; number += 1) {
        await slave.set(`key${number}`, `${index}`);
        const read = await Promise.all(slaves.map((other) => other.get(`key${number}`)));
        expect(read).to.deep.equal([`${index}`, `${index}`, `${index}`]);
      }
      expect(await slave.dbsize()).to.equal(30);
      const results = await slave.multi().incr(`count${index}`).incr(`count${index}`).exec();
      expect(results?.map(([, value]) => value)).to.deep.equal([1, 2]);
      await slave.del(`count${index}`);
    }
  });

  it('serves cluster clients', async () => {
    const client = new Cluster(ports().map((port) => ({ host: HOST, port })));
    try {
      for (let number = 0; number < 30; number += 1) {
        await client.set(`of-cluster${number}`, 'x');
        expect(await client.get(`of-cluster${number}`)).to.equal('x');
      }
    } finally {
      client.disconnect();
    }
  });

  describe("for a cluster client that begins at a slave's gateway", () =>
    itCountsEverythingOnce(() => ({ host: HOST, port: cluster.location('s1').port })));

  it('passes published messages on to the clients of every server, once', async () => {
    const doors = [cluster.ports.port, ...ports(), cluster.location('s1').readPort];
    const listeners = doors.map((port) => new Redis({ host: HOST, port }));
    const heard = listeners.map((listener) => {
      const messages: string[] = [];
      listener.on('message', (_, message: string) => messages.push(message));
      return messages;
    });
    const all = doors.map((port) => `from ${port}`);
    try {
      await Promise.all(listeners.map((listener) => listener.subscribe('news')));
      for (const port of doors) {
        const speaker = new Redis({ host: HOST, port });
        await speaker.publish('news', `from ${port}`);
        speaker.disconnect();
        await until('heard by all', () => heard.every((messages) => messages.includes(`from ${port}`)), {
          now: () => JSON.stringify(heard),
        });
      }
      for (const messages of heard) expect(messages).to.deep.equal(all);
    } finally {
      for (const listener of listeners) listener.disconnect();
    }
  });

  it('takes no writes while one of them vetoes, and says which', async () => {
    const gateway = new Redis({ host: HOST, port: cluster.ports.port });
    const replyTo = (args: readonly string[]): Promise<unknown> =>
      gateway.call('PIAZZA', ...args).catch((error: unknown) => (error as Error).message);
    try {
      expect(await replyTo(['VETO', 's2', 'ON'])).to.equal('OK');
      for (const slave of slaves) {
        const refusal = await slave.set('frozen', 'x').catch((error: unknown) => (error as Error).message);
        expect(refusal).to.equal('ABORTED s2 vetoes all writes; nothing was done');
        expect(await slave.exists('frozen')).to.equal(0);
      }
      expect(await replyTo(['VETO', 's2', 'OFF'])).to.equal('OK');
      expect(await slaves[0]?.set('thawed', 'x')).to.equal('OK');
      expect(await replyTo(['VETO', 's9', 'ON'])).to.match(/there is no slave s9/);
      expect(await replyTo(['VETO', 's2', 'maybe'])).to.match(/a veto is ON or OFF/);
    } finally {
      gateway.disconnect();
    }
  });

  it('is shown by the demonstration', async () => {
    const demo = ['--import', 'tsx', 'test/demos/two-phase.ts', '--quick'];
    const { status, out, err } = await runTool(process.execPath, demo);
    expect(status, `${out}${err}`).to.equal(0);
    expect(out).to.match(/ABORTED s5 vetoes all writes/);
  });
});
