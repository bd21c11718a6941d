/**
 * A transaction moves an amount from the first slot of a partition to the last while a backup is between them, and then the owner
 * is killed. The backup has all of the transaction or none of it.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { slotOf } from '../../../src/common/slot.ts';
import { recordsIn } from '../../redis/rdb/dump-bytes.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { PATIENCE_MS, Program, until } from '../../support/processes/program.ts';

const FILLERS = 60;
const FILLER = 'x'.repeat(100_000);

const accounts = Array.from({ length: 1_000 }, (_, index) => `account ${index}`);
const bySlot = accounts.sort((one, other) => slotOf(one) - slotOf(other));
const [first = '', last = ''] = [bySlot.at(0), bySlot.at(-1)];

describe('a backup whose partition changes hands', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;
  let dir: string;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-torn-'));
    const slave = ['--durability', 'os'];
    cluster = await ClusterProcesses.start({ slaves: 2, coordination: ['--partitions', '1'], slave });
    redis = new Redis({ host: HOST, port: cluster.ports.port });
  });

  after(async () => {
    redis.disconnect();
    await cluster.end();
    rmSync(dir, { recursive: true, force: true });
  });

  it('has a transaction over several slots as a whole', async () => {
    for (let index = 0; index < FILLERS; index += 1) await redis.set(`filler ${index}`, FILLER);
    await redis.mset(first, 1_000, last, 0);
    const { owner } = await cluster.where(first);
    const file = join(dir, 'backup.rdb');
    const args = [
      '--connect',
      `${HOST}:${cluster.ports.port}`,
      'backup',
      file,
      '--rate',
      '1048576',
      '--timeout',
      `${PATIENCE_MS}`,
    ];
    const backup = new Program('piazza-client', args);
    const isBegun = (): boolean => existsSync(`${file}.tmp`) && statSync(`${file}.tmp`).size > FILLER.length;
    await until('the first slots are written', isBegun);
    // However long the next two steps take, the backup does not reach the last slot before them.
    backup.signal('SIGSTOP');
    const moved = await redis.multi().decrby(first, 300).incrby(last, 300).exec();
    await cluster.kill(owner.id);
    backup.signal('SIGCONT');
    expect(moved?.flat()).to.deep.equal([null, 700, null, 300]);
    expect((await backup.ended).status, backup.tail).to.equal(0);
    const records = recordsIn(readFileSync(file));
    const amountOf = (name: string): number =>
      Number(records.find(({ key }) => key.toString() === name)?.value?.toString());
    expect([records.length, amountOf(first), amountOf(last)]).to.deep.equal([FILLERS + 2, 700, 300]);
  });
});
