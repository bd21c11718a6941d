/**
 * `piazza-client backup --exact` while clients write: each backup is of one instant of all slaves.
 *
 * A writer writes a number to one slave and, when that is answered, the same number to another slave. So at any instant the
 * second is as high as the first, or lower by one. `EXACT_BACKUPS=100` makes as many backups.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';

import { DumpReader } from '../../../src/redis/dumps/reader.ts';
import { key } from '../../../src/common/ids.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { decodeKeyRanges } from '../../../src/common/message/admin.ts';
import { slotOf } from '../../../src/common/slot.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { programFile } from '../../support/processes/program.ts';
import { runTool, type ToolEnd, toolOutput } from '../../support/processes/tools.ts';
import { archiveOutput, startArchiver, untilArchived } from '../../support/archive/programs.ts';

const BACKUPS = Number(process.env['EXACT_BACKUPS'] ?? 5);
const PAIRS = 48;
const TRIES = 10;
const MS_FOR_EACH = 20_000;

/** Half of them write through the gateway, and half directly. */
class Writers {
  #isOver = false;
  readonly #clients: readonly (Redis | Cluster)[];
  #running: readonly Promise<void>[] = [];
  written = 0;

  constructor({ ports, ids, location }: Pick<ClusterProcesses, 'ports' | 'ids' | 'location'>) {
    const slaves = ids.map((id) => ({ host: HOST, port: location(id).port }));
    this.#clients = [new Redis({ host: HOST, port: ports.port }), new Cluster(slaves)];
  }

  start(pairs: readonly (readonly [string, string])[]): void {
    this.#running = pairs.map((pair, place) => this.#write(pair, place));
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
    for (const client of this.#clients) client.disconnect();
  }

  async #write([first, second]: readonly [string, string], place: number): Promise<void> {
    const client = this.#clients[place % this.#clients.length];
    invariant(client !== undefined, 'there are clients');
    for (let number = 1; !this.#isOver; number += 1) {
      await client.set(first, number);
      await client.set(second, number);
      this.written += 2;
    }
  }
}

describe('an exact backup', function () {
  this.timeout(60_000 + BACKUPS * MS_FOR_EACH);
  let cluster: ClusterProcesses;
  let writers: Writers;
  let pairs: readonly (readonly [string, string])[];
  let dir: string;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-exact-'));
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '32'] });
    pairs = await pairsOf(cluster);
    writers = new Writers({ ports: cluster.ports, ids: cluster.ids, location: (id) => cluster.location(id) });
    writers.start(pairs);
  });

  after(async () => {
    await writers.stop();
    await cluster.end();
    rmSync(dir, { recursive: true, force: true });
  });

  /** On a machine that is busy with other tests, slaves may need longer than writes may wait. */
  const backup = async (file: string): Promise<ToolEnd> => {
    const args = ['--connect', `${HOST}:${cluster.ports.port}`, 'backup', '--exact', file];
    for (let tries = 1; ; tries += 1) {
      const end = await runTool(process.execPath, [programFile('piazza-client'), ...args]);
      if (tries === TRIES || !/^TRYAGAIN s\d (could not pause|resumed writes before)/.test(end.err))
        return end;
      expect([end.status, existsSync(file)]).to.deep.equal([1, false]);
    }
  };

  it('never has a write without the one that came before it at another slave', async () => {
    for (let made = 0; made < BACKUPS; made += 1) {
      const file = join(dir, `${made}.rdb`);
      const before = writers.written;
      const { status, err } = await backup(file);
      expect(status, err).to.equal(0);
      expect(writers.written, 'clients write meanwhile').to.be.above(before);
      const numbers = numbersIn(file);
      for (const [first, second] of pairs) {
        const [one = 0, other = 0] = [numbers.get(first), numbers.get(second)];
        expect(one - other, `${first} is ${one}, ${second} is ${other} in backup ${made}`).to.be.within(0, 1);
      }
    }
  });

  it('is made beside another one', async () => {
    const ends = await Promise.all(['a.rdb', 'b.rdb'].map((name) => backup(join(dir, name))));
    expect(
      ends.map(({ status }) => status),
      ends.map(({ err }) => err).join(),
    ).to.deep.equal([0, 0]);
    expect(readdirSync(dir)).to.include.members(['a.rdb', 'b.rdb']);
  });

  it("has no part of a transaction, nor has a plain backup or an archive's dump", async () => {
    await writers.stop();
    const address = `${HOST}:${cluster.ports.port}`;
    const [archive, spool, exact, plain, dump] = ['archive', 'spool', 'exact', 'plain', 'dump'].map((name) =>
      join(dir, name),
    );
    const redis = new Redis(address);
    const used = pairs.slice(0, 6);
    await redis.mset(used.flat().flatMap((name) => [name, 0]));
    const archiver = startArchiver('--connect', address, '--to', archive, '--dir', spool);
    const over = new AbortController();
    const running = Promise.all(used.map((pair) => incrementBoth(address, pair, over.signal)));
    try {
      await toolOutput(process.execPath, [
        programFile('piazza-client'),
        '--connect',
        address,
        'backup',
        plain,
      ]);
      expect(await backup(exact)).to.include({ status: 0 });
      await untilArchived(redis, archiver);
    } finally {
      redis.disconnect();
      await archiver.kill();
      over.abort();
      await running;
    }
    await archiveOutput('dump', dump, '--from', archive);
    for (const file of [plain, exact, dump]) {
      const numbers = numbersIn(file);
      for (const [first, second] of used)
        expect(numbers.get(first), file).to.be.a('number').and.equal(numbers.get(second));
    }
  });
});

/** Runs transactions in parts and on copies, by turns. A barrier on a busy machine may outlast a request's time. */
async function incrementBoth(
  address: string,
  [first, second]: readonly [string, string],
  over: AbortSignal,
): Promise<void> {
  const script = "redis.call('INCR', KEYS[1]) redis.call('INCR', KEYS[2])";
  const redis = new Redis(address);
  const unlessLate = (error: unknown): void => void expect(String(error)).to.match(/TRYAGAIN|UNCERTAIN/);
  try {
    while (!over.aborted) {
      await redis.multi().incr(first).incr(second).exec().catch(unlessLate);
      await redis.eval(script, 2, first, second).catch(unlessLate);
    }
  } finally {
    redis.disconnect();
  }
}

/** Keys, the second always at another slave than the first. */
async function pairsOf({ ids, ports }: ClusterProcesses): Promise<readonly (readonly [string, string])[]> {
  const gateway = new Redis({ host: HOST, port: ports.port });
  const ranges = decodeKeyRanges(String(await gateway.call('PIAZZA', 'KEYRANGE'))) ?? [];
  gateway.disconnect();
  const ownerOf = (name: string): string | undefined => {
    const slot = slotOf(key(Buffer.from(name)));
    return ranges.find(({ firstSlot, lastSlot }) => firstSlot <= slot && slot <= lastSlot)?.owner;
  };
  const names = Array.from({ length: 10 * PAIRS }, (_, index) => `k${index}`);
  const owned = ids.map((id) => names.filter((name) => ownerOf(name) === id));
  return Array.from({ length: PAIRS }, (_, index) => {
    const pair = [0, 1].map(
      (step) => owned[(index + step) % owned.length]?.[2 * Math.floor(index / 3) + step],
    );
    const [first, second] = pair;
    invariant(first !== undefined && second !== undefined, 'each slave owns enough keys');
    return [first, second] as const;
  });
}

function numbersIn(file: string): ReadonlyMap<string, number> {
  const reader = new DumpReader({ bytesMax: 1 << 20 });
  const numbers = new Map<string, number>();
  for (const record of reader.push(readFileSync(file)))
    numbers.set(record.key.toString('latin1'), Number(record.value));
  reader.end();
  return numbers;
}
