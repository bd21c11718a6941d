/**
 * A cluster under load is upgraded server by server, goes back, and is upgraded for good. A release that skips a version is
 * turned away, and at last the earlier one, too.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { after, afterEach, before } from 'mocha';

import { uncertainCauses } from '../../../src/common/fault.ts';
import { FEATURE_VERSION } from '../../../src/common/feature-version.ts';
import { PiazzaClient } from '../../../src/client/index.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import {
  buildOf,
  describeWithRelease,
  PRESENT_BUILD,
  RELEASE_0_1,
  useBuild,
} from '../../support/processes/earlier-builds.ts';
import { laterRelease } from '../../support/processes/other-releases.ts';
import { Load } from '../../support/clients/load.ts';
import { Program, until } from '../../support/processes/program.ts';
import { isWhole } from '../../support/wholeness.ts';

/** Few, because each of them changes hands at every step. */
const PARTITIONS = 8;
const KEYS = 400;
/** What is tried is whether servers understand each other, and not how much they can do. */
const THINK_MS = 25;

describeWithRelease(RELEASE_0_1, 'a cluster of several versions', function () {
  this.timeout(120_000);
  let dir: string;
  let earlier: string;
  let cluster: ClusterProcesses;
  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-release-'));
    earlier = await buildOf(RELEASE_0_1);
    useBuild(earlier);
    cluster = await ClusterProcesses.start({
      slaves: 2,
      coordination: ['--partitions', `${PARTITIONS}`],
      slave: ['--drain-timeout', '30000'],
    });
  });
  afterEach(() => useBuild(PRESENT_BUILD));
  after(async () => {
    await cluster.end();
    rmSync(dir, { recursive: true });
  });

  it('takes no slave that has skipped a version, and both sides say who is too old', async () => {
    useBuild(await laterRelease(join(dir, 'later-2'), 2));
    const place = ['--dir', join(dir, 's3'), '--coordination', `${HOST}:${cluster.ports.peerPort}`];
    const newcomer = new Program('slave-server', ['--id', 's3', ...place]);
    try {
      const text = 'the coordination server is too old for s3 (version later-2): upgrade all servers';
      const isSaid = ({ errors }: Program): boolean => errors.some((line) => line.includes(text));
      await until('refused in both logs', () => [cluster.coordination, newcomer].every(isSaid), {
        now: () => `${cluster.story}\n${newcomer.tail}`,
      });
      expect((await cluster.status()).slaves.map(({ id }) => id)).to.deep.equal(['s1', 's2']);
    } finally {
      await newcomer.kill();
    }
  });

  it('is upgraded under load, one server after the other, goes back, and loses nothing', async () => {
    const load = new Load({ port: cluster.ports.port, keys: KEYS, thinkMs: THINK_MS });
    const queue = new Queue(await PiazzaClient.connect({ addresses: [`${HOST}:${cluster.ports.port}`] }));
    try {
      await load.fill();
      load.start();
      queue.start();
      useBuild(await laterRelease(join(dir, 'later-1'), 1));
      const away = [await restartCoordination(cluster)];
      for (const id of cluster.ids) await restartSlave(cluster, id);
      expect(await versionsIn(cluster)).to.deep.equal(['later-1']);
      useBuild(earlier);
      for (const id of cluster.ids) await restartSlave(cluster, id);
      away.push(await restartCoordination(cluster));
      await load.stop();
      expect(await queue.stop()).to.be.greaterThan(BACKLOG);
      await load.readAll();
      expect(load.ledger.violations, load.summary).to.deep.equal([]);
      // Clients of the gateway notice only that it was away. And the gateway does not repeat a read of a slave that stops
      // if its client has sent more behind it (`UNCERTAIN`, see docs/troubleshooting.md).
      const troubles = load.troubles.filter(
        ({ way, atMs, text }) =>
          way === 'cluster' ||
          !(
            text.endsWith(uncertainCauses.overtaken) || away.some(([from, to]) => from <= atMs && atMs <= to)
          ),
      );
      expect(troubles, load.summary).to.deep.equal([]);
    } finally {
      load.end();
    }
  });

  it('uses what is new when all are upgraded and an operator says so, and takes no earlier version then', async () => {
    useBuild(PRESENT_BUILD);
    await restartCoordination(cluster);
    for (const id of cluster.ids) await restartSlave(cluster, id);
    await cluster.reach('healthy', isWhole(cluster.ids.length));
    expect(await cluster.status()).to.deep.include({ level: RELEASE_0_1.featureVersion, upgrading: [] });
    const client = await PiazzaClient.connect({ addresses: [`${HOST}:${cluster.ports.port}`] });
    // Only the second change is logged as a patch.
    const long = 'x'.repeat(2_000);
    await client.command(['SET', 'long', long]);
    await client.command(['APPEND', 'long', 'a']);
    await client.finishUpgrade();
    await client.command(['APPEND', 'long', 'b']);
    expect(String(await client.command(['GET', 'long']))).to.equal(`${long}ab`);
    await client.close();
    expect(await cluster.status())
      .to.include({ level: FEATURE_VERSION })
      .and.not.to.have.property('upgrading');
    useBuild(earlier);
    await cluster.kill('s2');
    const place = [
      '--dir',
      cluster.location('s2').dir,
      '--coordination',
      `${HOST}:${cluster.ports.peerPort}`,
    ];
    const slave = new Program('slave-server', ['--id', 's2', ...place]);
    await expectLaterFormat(slave);
    cluster.coordination.signal('SIGTERM');
    await cluster.coordination.ended;
    const server = new Program('coordination-server', ['--dir', join(cluster.dir, 'coordination')]);
    await expectLaterFormat(server);
  });
});

async function expectLaterFormat(program: Program): Promise<void> {
  await until('ended', () => program.isOver, { now: () => program.tail });
  expect((await program.ended).status).to.equal(1);
  expect(program.errors.at(-1)).to.include('was written by a later version of Piazza');
}

/** So many jobs wait: too many for one record, from the level on that knows pages. */
const BACKLOG = 300;

/** Jobs that wait in a list, each for the same time. They come out in the order in which they went in. */
class Queue {
  readonly #client: PiazzaClient;
  #isStopped = false;
  #done: Promise<number> | undefined;

  constructor(client: PiazzaClient) {
    this.#client = client;
  }

  start(): void {
    this.#done = this.#run();
  }

  /** Takes out what still waits. Resolves with how many jobs there were. */
  async stop(): Promise<number> {
    this.#isStopped = true;
    const count = await this.#done;
    await this.#client.close();
    return count ?? 0;
  }

  async #run(): Promise<number> {
    let pushed = 0;
    let taken = 0;
    for (; !this.#isStopped; pushed += 1) {
      await this.#client.command(['RPUSH', 'queue', `job ${pushed}`.padEnd(20)], { timeoutMs: 30_000 });
      if (pushed >= BACKLOG) await this.#take(taken++);
    }
    while (taken < pushed) await this.#take(taken++);
    return pushed;
  }

  async #take(job: number): Promise<void> {
    const taken = await this.#client.command(['LPOP', 'queue'], { timeoutMs: 30_000 });
    expect(String(taken as Buffer).trim()).to.equal(`job ${job}`);
  }
}

/** Returns from when until when the gateway was away. */
async function restartCoordination(cluster: ClusterProcesses): Promise<readonly [number, number]> {
  await cluster.reach('healthy', isWhole(cluster.ids.length));
  const from = performance.now();
  cluster.coordination.signal('SIGTERM');
  await cluster.coordination.ended;
  await cluster.startCoordination();
  return [from, performance.now()];
}

async function restartSlave(cluster: ClusterProcesses, id: string): Promise<void> {
  await cluster.reach('healthy', isWhole(cluster.ids.length));
  cluster.slave(id).signal('SIGTERM');
  expect(await cluster.slave(id).ended).to.include({ status: 0 });
  await cluster.startSlave(id);
}

async function versionsIn(cluster: ClusterProcesses): Promise<readonly unknown[]> {
  const { slaves, coordination } = await cluster.status();
  return [...new Set([coordination, ...slaves].map((server) => server?.version))];
}
