/** The cluster's own data fills the disk. The store's file stays as large, and yet deleting keys makes room. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { filled, FILLING_VALUE, isTaken } from '../../../support/processes/filling.ts';
import { until } from '../../../support/processes/program.ts';
import { SmallDisk } from '../../../support/processes/small-disk.ts';

const DISK_MIB = 400;

describe('a disk that the data has filled', function () {
  let dir: string;
  let disk: SmallDisk | undefined;
  let cluster: ClusterProcesses | undefined;
  let redis: Redis | undefined;

  afterEach(async () => {
    redis?.disconnect();
    await cluster?.end();
    disk?.unmount();
    rmSync(dir, { recursive: true, force: true });
  });

  it('takes writes again when half the keys are deleted', async function () {
    dir = mkdtempSync(join(tmpdir(), 'piazza-disk-'));
    disk = SmallDisk.mount(join(dir, 'data'), DISK_MIB);
    if (disk === undefined) return this.skip();
    const coordination = ['--partitions', '1', '--replicas', '1'];
    cluster = await ClusterProcesses.start({ slaves: 1, coordination, dir: disk.dir });
    const client = (redis = new Redis(cluster.ports.port, HOST));
    const names = await filled(client, 'old');
    await client.del(names.filter((_, index) => index % 2 === 0));
    await until('a write is taken', () => isTaken(client, 'first'));
    const more = await filled(client, 'new');
    expect(more.length, 'most of the space is used again').to.be.above(names.length / 4);
    expect(await client.getBuffer('old:1')).to.deep.equal(FILLING_VALUE);
  });
});
