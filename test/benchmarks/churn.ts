/**
 * Whether memory and disk stay flat while BullMQ adds, works and removes jobs on three `piazza-server`.
 *
 *   npm run bench -- churn [--minutes 120] [--jobs 50]
 *
 * `--jobs`: in a second. Some are delayed, some fail once, and connections come and go. Each row has the most that any machine had.
 */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

import { Queue, Worker } from 'bullmq';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { pause } from '../support/processes/program.ts';
import { lastWordsOf } from './large-store.ts';

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '120' }, jobs: { type: 'string', default: '50' } },
});

const ROWS = 12;
const KEPT = { count: 1_000 };

/** Without the mapped pages of the store, which the kernel can drop. */
const memoryOf = ({ program }: PiazzaServer): number =>
  1_024 * Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${program.pid}/status`, 'utf8'))?.[1]);

const servers = await startPiazzaServers(3);
const connection = {
  name: 'mymaster',
  sentinels: servers.map(({ host, sentinelPort: port }) => ({ host, port })),
};
let [added, done] = [0, 0];
const worker = new Worker(
  'churn',
  async (job) => {
    if (job.data.number % 20 === 0 && job.attemptsMade === 0) throw new Error('once');
    await job.updateProgress(50);
    return 'r'.repeat(200);
  },
  { connection, concurrency: 20, removeOnComplete: KEPT, removeOnFail: KEPT },
).on('completed', () => (done += 1));

async function addForASecond(): Promise<void> {
  const second = pause(1_000);
  const queue = new Queue('churn', { connection });
  for (let left = Number(values.jobs); left > 0; left -= 1) {
    const options = { attempts: 2, delay: left % 10 === 0 ? 2_000 : 0 };
    await queue.add('job', { number: (added += 1), text: 'x'.repeat(300) }, options);
  }
  await Promise.all([queue.close(), second]);
}

try {
  const [began, rowMs] = [performance.now(), (60_000 * Number(values.minutes)) / ROWS];
  process.stdout.write('| minute | jobs done | memory, MiB | disk, MiB |\n| --- | --- | --- | --- |\n');
  for (let row = 1; row <= ROWS; row += 1) {
    let most = [0, 0];
    while (performance.now() < began + row * rowMs) {
      await addForASecond();
      const now = [servers.map(memoryOf), servers.map(({ diskBytes }) => diskBytes)];
      most = most.map((bytes, at) => Math.max(bytes, ...now[at]));
    }
    const cells = [(row * rowMs) / 60_000, done, ...most.map((bytes) => bytes / 2 ** 20)];
    process.stdout.write(`| ${cells.map((cell) => cell.toFixed(0)).join(' | ')} |\n`);
  }
} catch (error) {
  process.stdout.write(`${await lastWordsOf(servers)}\n`);
  throw error;
} finally {
  await worker.close();
  await removeAll(servers);
}
