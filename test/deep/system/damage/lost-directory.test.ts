/** The directory of the coordination server is lost: the same command goes on with the same cluster. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { PARTITIONS_PRESET } from '../../../../src/common/partition-count.ts';
import { ClusterProcesses } from '../../../support/processes/cluster-processes.ts';
import { loadedCluster } from '../../../support/processes/loaded-cluster.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

// With long leases and timeouts, clients would not notice a gap in the service.
keepDefaultTimings();

const isKept = ({ journal, slaves }) => journal?.away === 0 && journal.keepers.length === slaves.length + 1;
const isWell = ({ state, slaves }) => state === 'healthy' && slaves.every((slave) => slave.state === 'alive');

describe('a cluster whose coordination server loses its directory', () => {
  const start = loadedCluster();

  async function withVoters() {
    const started = await start();
    await started.cluster.reach('kept by everybody', isKept);
    return started;
  }

  const lose = (cluster) => rmSync(join(cluster.dir, 'coordination'), { recursive: true });

  it('under load is served all the time, and loses no write', async () => {
    const { cluster, load } = await withVoters();
    load.start();
    await load.goOn();
    await cluster.killCoordination();
    lose(cluster);
    await cluster.startCoordination();
    await cluster.reach('healthy again', isWell);
    await cluster.reach('kept by everybody again', isKept);
    await load.goOn();
    await load.stop();
    expect(load.troublesOf('cluster'), cluster.story).to.deep.equal([]);
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
  });

  it('together with all its processes has every key again', async () => {
    const { cluster, load } = await withVoters();
    load.start();
    await load.goOn();
    await load.stop();
    await cluster.killAll();
    lose(cluster);
    await cluster.startAll();
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
  });
});

describe('a cluster whose slaves have all lost their directories', () => {
  let cluster;
  afterEach(() => cluster?.end());

  it('goes on, empty, when an operator says that they are gone for good', async () => {
    cluster = await ClusterProcesses.start({ slaves: 3 });
    await cluster.reach('kept by everybody', isKept);
    await Promise.all(cluster.ids.map((id) => cluster.kill(id)));
    for (const id of cluster.ids) rmSync(cluster.location(id).dir, { recursive: true });
    await cluster.reach('in trouble', ({ journal }) => journal.trouble?.includes('2 of 5 votes'));
    const gateway = new Redis({ port: cluster.ports.port });
    const refusal = await gateway.call('PIAZZA', 'RESCUE').catch(({ message }) => message);
    expect(refusal).to.include('YES-THE-OTHERS-ARE-GONE');
    expect(await gateway.call('PIAZZA', 'RESCUE', 'YES-THE-OTHERS-ARE-GONE')).to.equal('OK');
    await Promise.all(cluster.ids.map((id) => cluster.startSlave(id)));
    await cluster.reach('lost', ({ lost, slaves }) => {
      return lost?.length === PARTITIONS_PRESET && slaves.every((slave) => slave.state !== 'dead');
    });
    const partitions = Array.from({ length: PARTITIONS_PRESET }, (_, number) => `${number}`);
    await gateway.call('PIAZZA', 'FORFEIT', ...partitions, 'YES-LOSE-DATA');
    await cluster.reach('healthy again', isWell);
    expect(await gateway.set('key', 'value')).to.equal('OK');
    gateway.disconnect();
  });
});
