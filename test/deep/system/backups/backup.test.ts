/**
 * `piazza-client backup` on a real cluster, while clients write numbers that only rise. A real Redis loads the file: each
 * key has a number that it had between the start and the end, with everything that was acknowledged before.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { programFile } from '../../../support/processes/program.ts';
import { startRedis } from '../../../support/processes/real-redis.ts';
import { hasTool, runTool, type ToolEnd } from '../../../support/processes/tools.ts';

const KEYS = 600;
const WRITERS = 8;
const name = 'a backup';
const hasRedis = hasTool('redis-server');

/** Writes the next number to one key after the other. Two keys of a slot always get the same one together. */
class Writers {
  /** By key: the last number that was sent, and the last that was acknowledged. */
  readonly sent = Array.from({ length: KEYS }, () => 0);
  readonly acknowledged = Array.from({ length: KEYS }, () => 0);
  readonly #clients: readonly Redis[];
  #isOver = false;
  #running: readonly Promise<void>[] = [];

  constructor(port: number) {
    this.#clients = Array.from({ length: WRITERS }, () => new Redis({ host: HOST, port }));
  }

  start(): void {
    this.#running = this.#clients.map((client, place) => this.#write(client, place));
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
    for (const client of this.#clients) client.disconnect();
  }

  async #write(client: Redis, place: number): Promise<void> {
    for (let index = place; !this.#isOver; index = index + WRITERS < KEYS ? index + WRITERS : place) {
      const number = (this.sent[index] ?? 0) + 1;
      this.sent[index] = number;
      const replies = await client.multi().set(`{${index}}a`, number).set(`{${index}}b`, number).exec();
      if (replies?.every(([error]) => error === null) === true) this.acknowledged[index] = number;
    }
  }
}

(hasRedis ? describe : describe.skip)(
  hasRedis ? name : `${name} (redis-server is not installed)`,
  function () {
    let cluster: ClusterProcesses;
    let writers: Writers;
    let dir: string;

    before(async () => {
      dir = mkdtempSync(join(tmpdir(), 'piazza-backup-'));
      const slave = ['--durability', 'os'];
      cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '16'], slave });
      writers = new Writers(cluster.ports.port);
      writers.start();
    });

    after(async () => {
      await writers.stop();
      await cluster.end();
      rmSync(dir, { recursive: true, force: true });
    });

    const backup = (...args: readonly string[]): Promise<ToolEnd> => {
      const gateway = ['--connect', `${HOST}:${cluster.ports.port}`];
      return runTool(process.execPath, [programFile('piazza-client'), ...gateway, 'backup', ...args]);
    };

    async function valuesIn(file: string): Promise<readonly (readonly (string | null)[])[]> {
      const redis = await startRedis('--dir', dir, '--dbfilename', file);
      const client = new Redis({ host: HOST, port: redis.port });
      try {
        const keys = Array.from({ length: KEYS }, (_, index) => [`{${index}}a`, `{${index}}b`]);
        return await Promise.all(keys.map((pair) => client.mget(pair)));
      } finally {
        client.disconnect();
        redis.stop();
      }
    }

    /** Makes a backup during `meanwhile`, and checks every key. */
    async function check(file: string, meanwhile: () => Promise<unknown>): Promise<void> {
      const before = [...writers.acknowledged];
      const [made] = await Promise.all([backup(join(dir, file), '--json'), meanwhile()]);
      const after = [...writers.sent];
      expect(made, made.err).to.include({ status: 0, err: '' });
      const { keys, bytes } = JSON.parse(made.out) as { keys: number; bytes: number };
      expect([bytes, statSync(join(dir, file)).mode & 0o777]).to.deep.equal([
        statSync(join(dir, file)).size,
        0o600,
      ]);
      const values = await valuesIn(file);
      expect(keys).to.equal(values.flat().filter((value) => value !== null).length);
      for (const [index, [first, second]] of values.entries()) {
        expect(second, `a transaction on {${index}} is whole`).to.equal(first);
        expect(Number(first), `{${index}}`).to.be.within(before[index] ?? 0, after[index] ?? 0);
      }
    }

    it('has each partition as it was at one instant, while clients write', async () => {
      await check('calm.rdb', () => Promise.resolve());
    });

    it('has it, too, while partitions move to another slave', async () => {
      await check('moving.rdb', () => cluster.addSlave());
    });

    it('leaves no file if a partition is lost', async () => {
      await writers.stop();
      const before = readdirSync(dir);
      await Promise.all(cluster.ids.map((id) => cluster.kill(id)));
      await cluster.reach('unavailable', ({ state }) => state === 'unavailable');
      const made = await backup(join(dir, 'lost.rdb'), '--timeout', '10000');
      expect(made.status).to.not.equal(0);
      expect(made.err).to.match(/^CLUSTERDOWN .*partition/);
      expect(readdirSync(dir)).to.deep.equal(before);
    });
  },
);
