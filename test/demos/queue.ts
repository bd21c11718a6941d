/**
 * BullMQ through failovers: workers in three processes do numbered jobs, while the master of three machines is killed every few seconds.
 *
 *   npm run demo -- queue [--jobs 10000] [--workers 5] [--kills 10] [--replication chain]
 *
 * BullMQ finds the master through Sentinel, as with Redis. `--workers` is the concurrency of each process. Without `--kills`, machines
 * die until every job is done. A job that is lost, failed or done twice ends the program with status 1.
 */
import { parseArgs } from 'node:util';

import { crash, masterOf } from './failovers.ts';
import { workOffJobs } from './jobs.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    jobs: { type: 'string', default: '10000' },
    workers: { type: 'string', default: '5' },
    kills: { type: 'string', default: 'Infinity' },
    replication: { type: 'string' },
  },
});

await workOffJobs({
  jobs: Number(values.jobs),
  workers: Number(values.workers),
  options: values.replication === undefined ? [] : ['--replication', values.replication],
  faults: { name: 'kills', countMax: Number(values.kills) },
  strike: async (servers, progress) => {
    const master = await masterOf(servers);
    tell(`the master ${master.host} is killed; ${progress}`);
    await crash(master, servers);
  },
});
