/** A ring on one machine, with no option set. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Status } from '../../../../src/common/message/admin.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

/** What a slave holds, as the owner or as a follower. */
const heldBy = ({ slaves }: Status): Readonly<Record<string, number>> =>
  Object.fromEntries(slaves.map(({ id, own, previous }) => [id, own.partitions + previous.partitions]));

/** As the slaves have last reported them. */
const copiesIn = ({ slaves }: Status): number =>
  slaves.reduce((sum, { own, previous }) => sum + own.keys + previous.keys, 0);

const isDead = ({ slaves }: Status): boolean => slaves.some(({ state }) => state === 'dead');

describe('a ring with default settings', () => {
  let cluster: ClusterProcesses;
  let client: Redis;
  let before: ReturnType<typeof heldBy>;

  /** A slave that registers after the first owners are chosen gets such copies, too. */
  const fullSyncs = (): string[] => cluster.story.split('\n').filter((line) => /full (re)?sync/.test(line));

  /** Starts s2 again. Until it has all its replicas, the others must not be given any more. */
  async function returnWithoutCopies(fullSyncsBefore: readonly string[]): Promise<void> {
    const seen: Status[] = [];
    const starting = cluster.startSlave('s2');
    await cluster.reach('whole again', (status) => {
      seen.push(status);
      return (
        !isDead(status) &&
        status.slaves.every(({ state }) => state === 'alive') &&
        heldBy(status)['s2'] === before['s2']
      );
    });
    await starting;
    for (const { s1, s3 } of seen.map(heldBy)) expect([s1, s3]).to.deep.equal([before['s1'], before['s3']]);
    expect(fullSyncsBefore, cluster.story).to.include.members(fullSyncs());
  }

  beforeEach(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '16'] });
    client = new Redis({ host: HOST, port: cluster.ports.port });
    before = heldBy(await cluster.status());
  });

  afterEach(async () => {
    client.disconnect();
    await cluster.end();
  });

  it('flushes the selected database', async () => {
    await client.set('a', '0');
    await client.select(3);
    await client.set('a', '1');
    expect([await client.flushdb(), await client.get('a')]).to.deep.equal(['OK', null]);
    await client.select(0);
    expect(await client.get('a')).to.equal('0');
  });

  it('takes writes without a slave that is killed or stopped, and copies nothing for its restart', async () => {
    const value = Buffer.alloc(1 << 20, 'v');
    for (let index = 0; index < 200; index += 1) await client.set(`k${index}`, value);
    const keys = Array.from({ length: 50 }, (_, index) => `small${index}`);
    const fullSyncsBefore = fullSyncs();
    for (const [signal, count] of [
      ['SIGKILL', 200],
      ['SIGTERM', 250],
    ] as const) {
      // A slave is awaited by the size in its last report.
      await cluster.reach('counted', (status) => copiesIn(status) === 2 * count);
      cluster.slave('s2').signal(signal);
      await cluster.slave('s2').ended;
      await cluster.reach('failed over', (status) => isDead(status) && heldBy(status)['s2'] === 0);
      await Promise.all(keys.map((key) => client.set(key, signal)));
      await returnWithoutCopies(fullSyncsBefore);
    }
    expect(await client.mget(keys)).to.deep.equal(keys.map(() => 'SIGTERM'));
  });
});
