/**
 * Copies of a ring, made without any option while clients write: each is of one instant. `COPIES=100` makes as many.
 *
 * One client sets 16 keys in turn to a rising number, and awaits each reply. So at any instant their values fall at most
 * once, by one. Other clients move amounts between accounts, whose sum stays 0.
 */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { recordsIn } from '../../../redis/rdb/dump-bytes.ts';
import {
  archiveOutput,
  runArchive,
  startArchiver,
  untilArchived,
} from '../../../support/archive/programs.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { Program, programFile, until } from '../../../support/processes/program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';

const COPIES = Number(process.env['COPIES'] ?? 3);
const STEPS = Array.from({ length: 16 }, (_, index) => `step ${index}`);
const ACCOUNTS = Array.from({ length: 10 }, (_, index) => `account ${index}`);

type Numbers = ReadonlyMap<string, number>;

class Writers {
  /** The last number that all steps have. */
  number = 0;
  transfers = 0;
  #isOver = false;
  readonly #running: readonly Promise<void>[];

  constructor(address: string) {
    const transfers = [1, 3, 7].map((stride) => (redis: Redis) => this.#transfer(redis, stride));
    this.#running = [(redis: Redis) => this.#step(redis), ...transfers].map(async (write) => {
      const redis = new Redis(address);
      try {
        while (!this.#isOver) await write(redis);
      } finally {
        redis.disconnect();
      }
    });
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
  }

  async #step(redis: Redis): Promise<void> {
    for (const name of STEPS) await redis.set(name, this.number + 1);
    this.number += 1;
  }

  async #transfer(redis: Redis, stride: number): Promise<void> {
    const [from, to] = [0, stride].map((more) => ACCOUNTS[(this.transfers + more) % ACCOUNTS.length]);
    await redis.multi().decrby(from, this.transfers).incrby(to, this.transfers).exec();
    this.transfers += 1;
  }
}

const numbersInDump = (file: string): Numbers =>
  new Map(recordsIn(readFileSync(file)).map(({ key, value }) => [key.toString(), Number(value)]));

function numbersInExport(text: string): Numbers {
  const lines = text.trim().split('\n');
  return new Map(lines.map((line) => JSON.parse(line)).map(({ key, value }) => [key, Number(value)]));
}

/** `least` is a number that all steps had before the copy's time. */
function expectOneInstant(numbers: Numbers, least: number): void {
  const steps = STEPS.map((name) => numbers.get(name));
  expect(steps).to.deep.equal(steps.toSorted((one, other) => other - one));
  expect(steps.at(-1), steps.join()).to.be.at.least(Math.max(least, steps[0] - 1));
  expect(ACCOUNTS.reduce((sum, name) => sum + numbers.get(name), 0)).to.equal(0);
}

describe('a copy of a ring is of one instant', () => {
  let cluster: ClusterProcesses, writers: Writers, redis: Redis, address: string;
  let archiver: Program | undefined;

  const at = (name: string): string => join(cluster.dir, name);
  const client = (...args: readonly string[]): Promise<string> =>
    toolOutput(process.execPath, [programFile('piazza-client'), '--connect', address, ...args]);
  const archiving = (): Program =>
    startArchiver('--connect', address, '--to', at('archive'), '--dir', at('spool'));

  /** Waits until the writers have gone on, and returns their number and the time. */
  async function moment(): Promise<{ least: number; time: number }> {
    const { number, transfers } = writers;
    await until('clients have written', () => writers.number > number + 1 && writers.transfers > transfers);
    return { least: writers.number, time: Date.now() };
  }

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '32'] });
    address = `${HOST}:${cluster.ports.port}`;
    redis = new Redis(address);
    await redis.mset(ACCOUNTS.flatMap((name) => [name, 0]));
    writers = new Writers(address);
  });

  afterEach(() => archiver?.kill());

  after(async () => {
    redis.disconnect();
    await writers.stop().finally(() => cluster.end());
  });

  it('as a backup, and as an export that is made beside it', async () => {
    for (let made = 0; made < COPIES; made += 1) {
      const { least } = await moment();
      const [exported] = await Promise.all([client('export', '-'), client('backup', at(`${made}.rdb`))]);
      expectOneInstant(numbersInExport(exported), least);
      expectOneInstant(numbersInDump(at(`${made}.rdb`)), least);
    }
  });

  it('as a dump of an archive, at any time', async () => {
    archiver = archiving();
    await untilArchived(redis, archiver);
    const moments = [];
    for (let made = 0; made < COPIES; made += 1) {
      moments.push(await moment());
      await untilArchived(redis, archiver);
    }
    const { least, time } = await moment();
    await untilArchived(redis, archiver, time + 1_000);
    await archiver.kill();
    await archiveOutput('dump', at('last.rdb'), '--from', at('archive'));
    expectOneInstant(numbersInDump(at('last.rdb')), least);
    for (const one of moments) {
      const late = new Date(one.time + 1_000).toISOString();
      const { status, err } = await runArchive(
        'dump',
        at(`${one.time}.rdb`),
        '--from',
        at('archive'),
        '--at',
        late,
      );
      // On a busy machine, a cut may come late.
      if (status !== 0) expect(err).to.include('lacks the writes just before');
      expectOneInstant(numbersInDump(at(`${one.time}.rdb`)), status === 0 ? one.least : 1);
    }
  });

  it('as a dump of a time at which the archiver was down, which says what it lacks', async () => {
    const { least, time } = await moment();
    await until('the time has passed', () => Date.now() > time + 1_500);
    archiver = archiving();
    await untilArchived(redis, archiver);
    const args = ['--from', at('archive'), '--at', new Date(time + 1_500).toISOString()];
    const { status, err } = await runArchive('dump', at('before.rdb'), ...args);
    expect(`${status} ${err}`).to.match(/^1 [^]*lacks the writes just before .* --by-clocks/);
    expectOneInstant(numbersInDump(at('before.rdb')), 1);
    await archiveOutput('dump', at('clocks.rdb'), '--by-clocks', ...args);
    const [before, clocks] = ['before.rdb', 'clocks.rdb'].map((name) =>
      numbersInDump(at(name)).get(STEPS[0]),
    );
    expect([before < least, clocks >= least]).to.deep.equal([true, true]);
  });

  it('as a backup during which a slave joins, without beginning again', async () => {
    for (let index = 0; index < 64; index += 1) await redis.set(`filler ${index}`, 'x'.repeat(100_000));
    const { least } = await moment();
    const backup = new Program('piazza-client', [
      '--connect',
      address,
      'backup',
      at('joined'),
      '--rate=1048576',
    ]);
    await until('it has its cut, and has written keys', () => statSync(at('joined.tmp')).size > 0);
    backup.signal('SIGSTOP');
    const most = writers.number + 1;
    await cluster.addSlave();
    await cluster.reach('healthy', ({ state }) => state === 'healthy');
    await moment();
    backup.signal('SIGCONT');
    expect((await backup.ended).status, backup.tail).to.equal(0);
    const numbers = numbersInDump(at('joined'));
    expectOneInstant(numbers, least);
    expect(numbers.get(STEPS[0])).to.be.at.most(most + 1);
  });
});
