/** Slaves are killed under load: whatever was acknowledged is there, and the copies come back by themselves. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { loadedCluster } from '../../support/processes/loaded-cluster.ts';
import { until } from '../../support/processes/program.ts';
import { isWhole } from '../../support/wholeness.ts';
import { keepDefaultTimings } from '../../support/processes/patient.ts';

keepDefaultTimings();

// The other protocols are tested in three-copies.test.ts.
describe('a cluster of four slaves under load', () => {
  // No command may fail, however long the failover takes on this machine.
  const start = loadedCluster({ coordination: ['--request-timeout', '60000'] });

  it('loses nothing that it acknowledged when a slave is killed, heals, and stands the next kill', async () => {
    const { cluster, load } = await start();
    const jobs = new Jobs(cluster.ports.port);
    let living = 4;
    for (const victim of ['s2', 's3']) {
      load.start();
      await load.goOn();
      await cluster.kill(victim);
      living -= 1;
      await cluster.reach(`healthy without ${victim}`, isWhole(living));
      await load.goOn();
      await load.stop();
      await load.readAll();
      expect(load.ledger.violations, load.summary).to.deep.equal([]);
    }
    await until('many jobs are taken', () => jobs.taken > 100);
    expect(await jobs.end(), `of ${jobs.taken} jobs`).to.deep.equal([]);

    // The gateway asks again until it knows what became of a write.
    const uncertain = load.troublesOf('gateway').filter((text) => text.includes('UNCERTAIN'));
    expect(uncertain, load.summary).to.deep.equal([]);
  });
});

describe('a cluster of four slaves of which two are dead', () => {
  const start = loadedCluster();

  it('says which keys it has lost while two are dead, never "absent", and has them when these return', async () => {
    const { cluster, load } = await start();
    const { owner, copies } = await cluster.where('any');
    const neighbours = [owner, ...copies].map(({ id }) => id);
    await Promise.all(neighbours.map((id) => cluster.kill(id)));
    await cluster.reach('unavailable', ({ state }) => state === 'unavailable');
    const { lost = [] } = await cluster.status();
    expect(lost.length).to.be.above(0);
    for (const { slaves } of lost) expect(slaves).to.have.members(neighbours);
    const { errors } = await load.readEach();
    expect(errors.length).to.be.above(0);
    for (const error of errors) expect(error).to.match(/^CLUSTERDOWN .*is lost/);
    expect(await replyOf(cluster, 'DBSIZE')).to.match(/^CLUSTERDOWN /);
    expect(load.ledger.violations, load.summary).to.deep.equal([]);

    await cluster.startAll();
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
  });
});

/** Workers that take jobs of 2 and 60 KiB with GETDEL: what the reply does not bring is gone. */
class Jobs {
  taken = 0;
  readonly #gateway: Redis;
  readonly #workers: readonly Promise<void>[];
  readonly #lost: string[] = [];
  #isOver = false;

  constructor(port: number) {
    this.#gateway = new Redis({ host: HOST, port });
    this.#workers = Array.from({ length: 16 }, (_, worker) => this.#work(worker));
  }

  /** Returns what became of the jobs that did not arrive. */
  async end(): Promise<readonly string[]> {
    this.#isOver = true;
    await Promise.all(this.#workers);
    this.#gateway.disconnect();
    return this.#lost;
  }

  async #work(worker: number): Promise<void> {
    for (let number = 0; !this.#isOver; number += 1) {
      const name = `job:${worker}:${number}`;
      const job = name.padEnd(worker % 2 === 0 ? 2_048 : 60 << 10, '.');
      try {
        await this.#gateway.set(name, job);
        const taken = await this.#gateway.getdel(name);
        if (taken === job) this.taken += 1;
        else this.#lost.push(`${name}: ${taken?.slice(0, 40) ?? 'nobody got it'}`);
      } catch (error) {
        this.#lost.push(`${name}: ${String(error)}`);
      }
    }
  }
}

async function replyOf({ ports }: ClusterProcesses, command: string): Promise<string> {
  const gateway = new Redis({ host: HOST, port: ports.port });
  try {
    return await gateway
      .call(command)
      .then(String, (error: unknown) => (error instanceof Error ? error.message : ''));
  } finally {
    gateway.disconnect();
  }
}
