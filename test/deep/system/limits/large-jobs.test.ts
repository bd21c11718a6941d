/** What was taken arrives, however large it is, also when its owner dies before it has answered. */
import { expect } from 'chai';

import { decodeReply } from '../../../../src/redis/resp/scanner.ts';
import { isList } from '../../../../src/common/reply.ts';
import { beginningOf, BulkClient, type Args } from '../../../support/clients/bulk-client.ts';
import { ClusterProcesses } from '../../../support/processes/cluster-processes.ts';

const KILLS = 10;
const JOBS_EACH = 10;
const WAYS: readonly Args[] = [
  ['LPOP', 'jobs'],
  ['BLPOP', 'jobs', '0.05'],
];

const jobOf = (number: number): Buffer => Buffer.alloc(1 << 20, `${number} `);

describe('jobs of 1 MiB', () => {
  let cluster: ClusterProcesses;
  let workers: readonly BulkClient[] = [];

  before(async () => {
    const coordination = ['--partitions', '1', '--request-timeout', '20000'];
    cluster = await ClusterProcesses.start({ slaves: 2, coordination });
    workers = Array.from({ length: 8 }, () => new BulkClient(cluster.ports.port));
  });

  after(async () => {
    for (const worker of workers) worker.close();
    await cluster?.end();
  });

  /** Takes jobs until there are none. */
  async function work(worker: BulkClient, way: Args, took: (number: number) => void): Promise<void> {
    for (;;) {
      const raw = await worker.ask(way);
      const reply = decodeReply(raw);
      if (reply === undefined) return;
      const job = isList(reply) ? reply[1] : reply;
      if (!Buffer.isBuffer(job)) throw new Error(`${beginningOf(raw)}\n${cluster.story}`);
      const number = Number.parseInt(job.toString('latin1', 0, 4));
      expect(job.equals(jobOf(number)), `job ${number} is whole`).to.equal(true);
      took(number);
    }
  }

  it('each arrive once through ten kills of their owner', async () => {
    const arrived: number[] = [];
    for (let kill = 0; kill < KILLS; kill += 1) {
      const jobs = Array.from({ length: JOBS_EACH }, (_, index) => jobOf(kill * JOBS_EACH + index));
      expect(await workers[0]?.tell(['RPUSH', 'jobs', ...jobs])).to.equal(`:${JOBS_EACH}`);
      const { owner } = await cluster.where('jobs');
      // When the first job is here, the replies to the other workers are on their way.
      let killed: Promise<void> | undefined;
      const took = (number: number): void => {
        killed ??= cluster.kill(owner.id);
        arrived.push(number);
      };
      await Promise.all(workers.map((worker, index) => work(worker, WAYS[index % 2] ?? [], took)));
      await killed;
      await cluster.startSlave(owner.id);
      await cluster.reach('it has its copy again', ({ state }) => state === 'healthy');
    }
    expect(arrived.sort((a, b) => a - b)).to.deep.equal([...Array(KILLS * JOBS_EACH).keys()]);
  });
});
