/** The coordination server is killed under load: cluster clients do not notice, and it comes back to a healthy cluster. */
import { expect } from 'chai';

import { PiazzaClient } from '../../../../src/client/index.ts';
import { loadedCluster } from '../../../support/processes/loaded-cluster.ts';
import { PATIENCE_MS, pause, until } from '../../../support/processes/program.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

/** Ten failure timeouts, and more leases. */
const AWAY_MS = 6_000;

describe('without its coordination server a cluster', () => {
  const start = loadedCluster();

  it('serves cluster clients without an error, and is healthy as soon as it is back', async () => {
    const { cluster, load } = await start();
    const { epoch: before } = await cluster.status();
    load.start();
    await load.goOn();
    await cluster.killCoordination();
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The absence must outlast the slaves' timers.
    await pause(AWAY_MS);
    await load.goOn();
    await cluster.startCoordination();
    await cluster.reach('healthy again', ({ state, slaves }) => {
      return state === 'healthy' && slaves.every((slave) => slave.state === 'alive');
    });
    await load.goOn();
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
      timeoutMs: PATIENCE_MS,
    });
    let isOver = false;
    const counts = Array.from({ length: 60 }, () => 0);
    const counting = Promise.all(
      counts.map(async (_, number) => {
        while (!isOver) {
          const reply = await client.command(['INCR', `counter:${number}`]);
          expect(reply, `of counter ${number}`).to.equal((counts[number] += 1));
        }
      }),
    );
    const everyCounterMoves = (): Promise<unknown> => {
      const before = [...counts];
      const haveMoved = (): boolean => counts.every((count, number) => count > before[number] + 10);
      return Promise.race([counting, until('every counter moves', haveMoved)]);
    };
    await everyCounterMoves();
    await cluster.killCoordination();
    await everyCounterMoves();
    isOver = true;
    await counting;
    await client.close();
  });
});
