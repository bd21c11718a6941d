/** Another program fills the disk to the last byte. A full disk is not a broken one: nothing is thrown away. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { Load } from '../../../support/clients/load.ts';
import { until } from '../../../support/processes/program.ts';
import { SmallDisk } from '../../../support/processes/small-disk.ts';
import { isWhole } from '../../../support/wholeness.ts';

const KEYS = 200;
const DISK_MIB = 600;

describe('on a disk that others have filled', function () {
  let dir: string;
  let disk: SmallDisk;
  let thin: SmallDisk | undefined;
  let cluster: ClusterProcesses | undefined;
  let load: Load | undefined;
  let redis: Redis | undefined;

  // The metadata log of a cluster in `dir` lies on it, and all of a cluster in `disk.dir`.
  beforeEach(function () {
    dir = mkdtempSync(join(tmpdir(), 'piazza-disk-'));
    const mounted = SmallDisk.mount(join(dir, 'coordination'), DISK_MIB);
    if (mounted === undefined) return this.skip();
    disk = mounted;
  });

  afterEach(async () => {
    redis?.disconnect();
    load?.end();
    await cluster?.end();
    disk?.unmount();
    thin?.unmount();
    thin = undefined;
    rmSync(dir, { recursive: true, force: true });
  });

  async function startIn(place: string): Promise<readonly [ClusterProcesses, Load]> {
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '16'], dir: place });
    load = new Load({ port: cluster.ports.port, keys: KEYS });
    await load.fill();
    return [cluster, load];
  }

  const story = (): string => cluster?.story ?? '';

  /** How many slaves have said this. */
  const said = (text: string): number =>
    (cluster?.ids ?? []).filter((id) => cluster?.slave(id).errors.some((line) => line.includes(text))).length;

  it('a cluster has all that it acknowledged, and takes writes again when there is space', async () => {
    await startIn(disk.dir);
    redis = new Redis(cluster?.ports.port ?? 0, HOST);
    const extra = Array.from({ length: KEYS }, (_, number) => `extra-${number}`);
    for (const key of extra) await redis.set(key, 'value');
    load?.start();
    disk.fill();
    await until('all see it', () => said('is nearly full') === 3, { now: story });
    const storeWaits = (): boolean => {
      // Deleting takes space, too.
      const key = extra.pop();
      if (key !== undefined) void redis?.del(key).catch(() => undefined);
      return said('is full: writes wait') > 0;
    };
    await until('a store waits', storeWaits, { now: story });
    disk.free();
    await until('all have space', () => said('has enough space again') === 3, {
      now: story,
    });
    await cluster?.reach('whole', isWhole(3));
    await load?.stop();
    await load?.readAll();
    expect(load?.ledger.violations, load?.summary).to.deep.equal([]);
    await load?.fill();
  });

  it('a cluster has all that it acknowledged if only a flush says that there is no space', async function () {
    thin = SmallDisk.mountThin(join(dir, 'thin'), DISK_MIB);
    if (thin === undefined) return this.skip();
    const [running, clients] = await startIn(thin.dir);
    const expectAll = async (): Promise<void> => {
      await clients.readAll();
      expect(clients.ledger.violations, clients.summary).to.deep.equal([]);
    };
    clients.start();
    thin.fill();
    // The load's clients soon hang at the first full store, and the others notice nothing until they need a new block.
    const writers: Redis[] = [];
    const allWait = (): boolean => {
      const writer = new Redis(running.ports.port, HOST);
      void writer.set(`extra-${writers.push(writer)}`, Buffer.alloc(16_384)).catch(() => undefined);
      return said('is full: writes wait') === 3;
    };
    await until('all stores wait', allWait, { now: story, pollMs: 250 }).finally(() => {
      for (const writer of writers) writer.disconnect();
    });
    thin.free();
    await until('all go on', () => said('has space again') === 3, { now: story });
    await running.reach('whole', isWhole(3));
    await clients.stop();
    await expectAll();
    await clients.fill();
    await running.killAll();
    await running.startAll();
    await expectAll();
  });

  it('a coordination server heals its cluster', async () => {
    await startIn(dir);
    disk.fill();
    await cluster?.kill('s1');
    await cluster?.reach(
      'healed without it',
      ({ state, slaves }) => state === 'healthy' && slaves.some((slave) => slave.state === 'dead'),
    );
    await load?.readAll();
    expect(load?.ledger.violations, load?.summary).to.deep.equal([]);
  });
});
