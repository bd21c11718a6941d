/** Libraries that need search work together at a machine that is not the master, while the master is killed again and again. */
import { createClient } from 'redis-4';

import { Conversation } from '../../../support/clients/conversation.ts';
import { agentJob, type Job, ordersJob, retrievalJob } from '../../../support/clients/search-jobs.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { pause, until } from '../../../support/processes/program.ts';

const JOBS = [agentJob, ordersJob, retrievalJob];
const KILLS = 3;

/** Between two rounds of a job, except around a kill. Each round reads all earlier documents. */
const REST_MS = 500;

describe('LangGraph, Redis OM and LangChain', () => {
  let servers: readonly PiazzaServer[] = [];
  const clients: ReturnType<typeof createClient>[] = [];
  const rounds = JOBS.map(() => 0);
  let restMs = REST_MS;
  let isOver = false;

  before(async () => {
    servers = await startPiazzaServers(3);
  });

  after(async () => {
    await Promise.allSettled(clients.map((client) => client.disconnect()));
    await removeAll(servers);
  });

  async function masterNow(): Promise<PiazzaServer | undefined> {
    const named = await servers[0].namedMaster();
    return servers.find(({ host, port }) => named === `${host}:${port}`);
  }

  /** Moves the master away from the clients' machine, if it is there. */
  async function masterBeside(home: PiazzaServer): Promise<PiazzaServer> {
    if ((await masterNow()) === home) {
      const sentinel = new Conversation({ host: home.host, port: home.sentinelPort });
      await sentinel.say('SENTINEL FAILOVER mymaster').finally(() => sentinel.close());
    }
    let master = home;
    await until('another is the master', async () => (master = (await masterNow()) ?? home) !== home);
    await untilHealthy(servers);
    return master;
  }

  function untilAllHaveWorked(): Promise<void> {
    const before = [...rounds];
    const haveWorked = (): boolean => isOver || rounds.every((count, at) => count >= before[at] + 2);
    return until('each job has done a whole round', haveWorked, { now: () => rounds.join() });
  }

  async function killMasters(home: PiazzaServer): Promise<void> {
    for (let kill = 0; kill < KILLS && !isOver; kill += 1) {
      const master = await masterBeside(home);
      restMs = 0;
      await untilAllHaveWorked();
      await master.kill();
      await untilAllHaveWorked();
      restMs = REST_MS;
      await master.start();
      await untilHealthy(servers);
    }
  }

  async function work(job: Job, at: number): Promise<void> {
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The rest only keeps the documents few; the kills wait for whole rounds.
    for (; !isOver; rounds[at] += 1) await job(rounds[at]).then(() => pause(restMs));
  }

  it('see no error, and find every acknowledged document, while masters are killed', async () => {
    const home = servers[(await masterNow()) === servers[0] ? 1 : 0];
    clients.push(...JOBS.map(() => createClient({ url: `redis://${home.host}:${home.port}` })));
    const jobs = await Promise.all(JOBS.map(async (jobOf, at) => jobOf(await clients[at].connect())));
    const all = [killMasters(home), ...jobs.map(work)].map((one) => one.finally(() => (isOver = true)));
    // After a failure, no server may start once the test has ended.
    await Promise.all(all).finally(() => Promise.allSettled(all));
  });
});
