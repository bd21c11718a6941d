/** A slave that holds many partitions of a cluster under load is stopped, and hands over all of them while clients write. */
import { expect } from 'chai';
import { afterEach } from 'mocha';

import { ClusterProcesses } from '../../../support/processes/cluster-processes.ts';
import { Load } from '../../../support/clients/load.ts';
import { PATIENCE_MS } from '../../../support/processes/program.ts';
import { isWhole } from '../../../support/wholeness.ts';

const KEYS = 5_000;
/** How long the drain takes is tried in the simulated world, where nothing else is busy. */
const DRAIN_TIMEOUT_MS = PATIENCE_MS;

describe('a slave that is stopped under load', () => {
  let cluster: ClusterProcesses | undefined;
  let load: Load | undefined;
  afterEach(async () => {
    load?.end();
    await cluster?.end();
  });

  it('leaves with more than a hundred partitions within its drain timeout, and no write fails', async () => {
    cluster = await ClusterProcesses.start({
      slaves: 4,
      coordination: ['--partitions', '256'],
      slave: ['--drain-timeout', `${DRAIN_TIMEOUT_MS}`],
    });
    load = new Load({ port: cluster.ports.port, keys: KEYS });
    await load.fill();
    load.start();
    await load.goOn();
    const held = (await cluster.status()).slaves.find(({ id }) => id === 's4');
    expect((held?.own.partitions ?? 0) + (held?.previous.partitions ?? 0)).to.be.above(100);
    const leaving = cluster.slave('s4');
    leaving.signal('SIGTERM');
    expect(await leaving.ended).to.include({ status: 0 });
    const { slaves } = await cluster.status();
    expect(
      slaves.map(({ id }) => id),
      leaving.tail,
    ).to.deep.equal(['s1', 's2', 's3']);
    await cluster.reach('healthy with three', isWhole(3));
    await load.stop();
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
    expect(load.troublesOf('gateway'), load.summary).to.deep.equal([]);
  });
});
