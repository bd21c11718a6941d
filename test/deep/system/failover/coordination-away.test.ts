/** The coordination server is killed under load: cluster clients do not notice, and it comes back to a healthy cluster. */
import { expect } from 'chai';

import { PiazzaClient } from '../../../../src/client/index.ts';
import { loadedCluster } from '../../../support/processes/loaded-cluster.ts';
import { pause } from '../../../support/processes/program.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

const AWAY_MS = 6_000;
const STEADY_MS = 1_000;

describe('without its coordination server a cluster', () => {
  const start = loadedCluster();

  it('serves cluster clients without an error, and is healthy as soon as it is back', async () => {
    const { cluster, load } = await start();
    const { epoch: before } = await cluster.status();
    load.start();
    await pause(STEADY_MS);
    await cluster.killCoordination();
    const { acknowledged } = load.ledger.counts;
    await pause(AWAY_MS);
    expect(load.ledger.counts.acknowledged - acknowledged, load.summary).to.be.above(100);
    await cluster.startCoordination();
    await cluster.reach('healthy again', ({ state, slaves }) => {
      return state === 'healthy' && slaves.every((slave) => slave.state === 'alive');
    });
    await pause(STEADY_MS);
    await load.stop();
    expect(load.troublesOf('cluster'), cluster.story).to.deep.equal([]);
    expect((await cluster.status()).epoch, 'nobody had to be fenced').to.equal(before);
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
  });

  it('tells each of sixty clients that count the next number, once it has died, if they number their writes', async () => {
    const { cluster } = await start();
    const addresses = [cluster.ports.port, ...cluster.ids.map((id) => cluster.location(id).port)];
    const client = await PiazzaClient.connect({
      addresses: addresses.map((port) => `127.0.0.1:${port}`),
      timeoutMs: 20_000,
    });
    let isOver = false;
    const counters = Array.from({ length: 60 }, async (_, number) => {
      let count = 0;
      while (!isOver) {
        const reply = await client.command(['INCR', `counter:${number}`]);
        expect(reply, `of counter ${number}`).to.equal((count += 1));
      }
      return count;
    });
    await pause(STEADY_MS);
    await cluster.killCoordination();
    await pause(STEADY_MS);
    isOver = true;
    expect(Math.min(...(await Promise.all(counters)))).to.be.above(0);
    await client.close();
  });
});
