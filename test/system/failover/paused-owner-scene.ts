/**
 * An owner is paused past its promises, the cluster goes on without it, and it wakes: it answers no read and takes
 * no write from before, neither what lay in its sockets meanwhile nor what comes right after.
 */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Replication } from '../../../src/common/replication.ts';
import { ClusterProcesses, HOST, type SlaveLocation } from '../../support/processes/cluster-processes.ts';
import { until } from '../../support/processes/program.ts';
import { isWhole } from '../../support/wholeness.ts';

const SLAVES = 3;

/** The sleeper is asked until it is back in the cluster, and at least so often. */
const READS_MIN = 200;

/** A reply, or the error in its place. */
const outcomeOf = (asked: Promise<unknown>): Promise<string> =>
  asked.then(String, (error: unknown) => (error instanceof Error ? error.message : String(error)));

/** The file that calls this must keep the default timings. */
export function describePausedOwner(replication: Replication): void {
  describe('an owner that slept', () => {
    let cluster: ClusterProcesses;
    let gateway: Redis;
    const clients: Redis[] = [];

    function connect(port: number): Redis {
      const client = new Redis({
        host: HOST,
        port,
        maxRetriesPerRequest: 0,
        autoResendUnfulfilledCommands: false,
      });
      clients.push(client.on('error', () => undefined));
      return client;
    }

    /** The first reply that is no error. On a busy machine, the default timings can cause a failover at any time. */
    async function replyTo<Reply>(ask: () => Promise<Reply>): Promise<Reply> {
      let reply: Reply;
      const isAnswered = async (): Promise<boolean> => {
        reply = await ask();
        return true;
      };
      await until('answered', isAnswered, { now: () => cluster.story });
      return reply;
    }

    async function askOwner(): Promise<{ owner: SlaveLocation; direct: Redis; colour: string | null }> {
      const { owner } = await cluster.where('{k}colour');
      const direct = connect(owner.port);
      return { owner, direct, colour: await direct.get('{k}colour') };
    }

    async function readUntilBack(first: Redis, port: number): Promise<readonly string[]> {
      const outcomes: string[] = [];
      let isOver = false;
      const back = cluster.reach('healthy, with the sleeper', isWhole(SLAVES)).finally(() => (isOver = true));
      const read = async (): Promise<void> => {
        for (let client = first; !isOver || outcomes.length < READS_MIN;) {
          if (client.status !== 'ready') client = connect(port);
          outcomes.push(await outcomeOf(client.get('{k}colour')));
        }
      };
      await Promise.all([back, read()]);
      return outcomes;
    }

    before(async () => {
      const coordination = ['--replication', replication, '--partitions', '16'];
      cluster = await ClusterProcesses.start({ slaves: SLAVES, coordination });
      gateway = connect(cluster.ports.port);
    });

    after(async () => {
      for (const client of clients) client.disconnect();
      await cluster?.end();
    });

    it(`never tells an old value and takes no write from before, with ${replication}`, async () => {
      await replyTo(() => gateway.set('{k}colour', 'old'));
      const { owner, direct, colour } = await replyTo(askOwner);
      expect(colour).to.equal('old');

      cluster.pause(owner.id);
      const asked = [outcomeOf(direct.get('{k}colour')), outcomeOf(direct.set('{k}late', 'taken'))];
      await replyTo(() => gateway.set('{k}colour', 'new'));
      expect((await replyTo(() => cluster.where('{k}colour'))).owner.id).not.to.equal(owner.id);
      asked.push(outcomeOf(direct.get('{k}colour')));

      cluster.resume(owner.id);
      const replies = await Promise.all(asked);
      expect(replies, cluster.story).not.to.include('old');
      expect(replies, cluster.story).not.to.include('OK');
      const stored = (): Promise<unknown> => replyTo(() => gateway.mget('{k}colour', '{k}late'));
      const [later, meanwhile] = await Promise.all([readUntilBack(direct, owner.port), stored()]);
      expect(later, cluster.story).not.to.include('old');
      for (const values of [meanwhile, await stored()]) expect(values, cluster.story).to.eql(['new', null]);
    });
  });
}
