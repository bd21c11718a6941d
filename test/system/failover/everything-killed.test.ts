/** Every process is killed at once under load, as when the power goes: after a restart everything acknowledged is there. */
import { expect } from 'chai';

import { loadedCluster } from '../../support/processes/loaded-cluster.ts';
import { keepDefaultTimings } from '../../support/processes/patient.ts';

keepDefaultTimings();

describe('a cluster whose processes are all killed at once', () => {
  const start = loadedCluster();

  it('has everything that it acknowledged when it is started again', async () => {
    const { cluster, load } = await start();
    load.start();
    await load.goOn(1_000);
    await cluster.killAll();
    await cluster.startAll();
    await Promise.all([load.goOn(500, ['gateway']), load.goOn(500, ['cluster'])]);
    await load.stop();
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
  });
});
