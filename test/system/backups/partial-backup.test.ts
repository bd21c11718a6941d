/** A ring that has lost partitions, the conductor's among them, cannot be cut. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { key } from '../../../src/common/ids.ts';
import { partitionOf, slotOf } from '../../../src/common/slot.ts';
import { recordsIn } from '../../redis/rdb/dump-bytes.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { programFile } from '../../support/processes/program.ts';
import { runTool } from '../../support/processes/tools.ts';

const NAMES = Array.from({ length: 100 }, (_, index) => `k${index}`);
const partitionOfName = (name: string): number => partitionOf(slotOf(key(Buffer.from(name))), 4);

describe('a backup of a ring with lost partitions', () => {
  let cluster: ClusterProcesses;

  before(async () => {
    const coordination = ['--partitions', '4', '--replicas', '1'];
    cluster = await ClusterProcesses.start({ slaves: 2, coordination });
  });

  after(() => cluster.end());

  it('has the others with --without-lost, and says that it is not of one instant', async () => {
    const address = `${HOST}:${cluster.ports.port}`;
    const redis = new Redis(address);
    for (const name of NAMES) await redis.set(name, 'v');
    redis.disconnect();
    const { owner } = await cluster.where(NAMES.find((name) => partitionOfName(name) === 0));
    await cluster.kill(owner.id);
    await cluster.reach('lost', ({ lost = [] }) => lost.length > 0);
    const lost = (await cluster.status()).lost.map(({ partition }) => partition);
    const file = join(cluster.dir, 'backup.rdb');
    const backup = (...more: readonly string[]) =>
      runTool(process.execPath, [
        programFile('piazza-client'),
        '--connect',
        address,
        'backup',
        file,
        ...more,
      ]);

    const refused = await backup();
    expect([refused.status, existsSync(file)]).to.deep.equal([1, false]);
    expect(refused.err).to.match(/^CLUSTERDOWN partition 0 is lost.*--without-lost/);
    const { status, err } = await backup('--without-lost');
    expect(`${status} ${err}`).to.match(/^1 [^]*lost partition[^]*not of one instant/);
    const saved = recordsIn(readFileSync(file)).map((record) => record.key.toString());
    expect(saved).to.have.members(NAMES.filter((name) => !lost.includes(partitionOfName(name))));
    expect(saved.length).to.be.within(1, NAMES.length - 1);
  });
});
