/**
 * Clusters of the real version 0.5.0, whose protocol is an earlier one, are upgraded by a stop of all servers. An
 * attempt to upgrade one server at a time does no harm. All the while, an application writes with the library of 0.5.0.
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';

import {
  buildOf,
  describeWithRelease,
  PRESENT_BUILD,
  RELEASE_0_5,
  useBuild,
} from '../../../support/processes/earlier-builds.ts';
import { askOnce } from '../../../support/clients/asking.ts';
import { programFile, until } from '../../../support/processes/program.ts';
import { runTool, type ToolEnd, toolOutput } from '../../../support/processes/tools.ts';
import {
  type Deployment,
  startRing,
  startRingWithStandby,
  startThreeMachines,
} from '../../../support/upgrading/deployments.ts';
import { launch, Operator } from '../../../support/upgrading/operator.ts';
import { expectReplies } from '../../../system/upgrades/released-replies.ts';

/**
 * A server that refuses a directory has taken LMDB's locks, and removed the mark of its last stop. Its logs have got a
 * count of its start, or the empty commit with which a store is closed.
 */
const TOUCHED = /\/(lock\.mdb|stopped|log\.\d|flushed)$/;

/** The name and the digest of each other file. */
const filesIn = (dir: string): readonly string[] =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .map((name) => join(dir, name))
    .filter((path) => statSync(path).isFile() && !TOUCHED.test(path))
    .map((path) => `${path} ${createHash('sha256').update(readFileSync(path)).digest('hex')}`);

describeWithRelease(RELEASE_0_5, 'a cluster of version 0.5.0 under load', () => {
  // Each test goes on from the one before.
  let earlier: string, dir: string, operator: Operator;

  before(async () => {
    earlier = await buildOf(RELEASE_0_5);
    dir = mkdtempSync(join(tmpdir(), 'piazza-backup-'));
    await toolOutput('tar', ['-xzf', 'test/fixtures/backup-0.5.0.tar.gz', '-C', dir]);
  });

  after(() => {
    useBuild(PRESENT_BUILD);
    rmSync(dir, { recursive: true });
  });

  function runClient(build: string, address: string, ...args: readonly string[]): Promise<ToolEnd> {
    useBuild(build);
    return runTool(process.execPath, [programFile('piazza-client'), '--connect', address, ...args]);
  }

  function withCluster(start: () => Promise<Deployment>, fill?: (address: string) => Promise<void>): void {
    before(async () => {
      useBuild(earlier);
      const deployment = await start();
      await fill?.(deployment.addresses[0]);
      const library = await import(join(earlier, 'client/index.js'));
      operator = await Operator.of(deployment, library.PiazzaClient);
    });
    after(() => operator.end());
  }

  /** Every type, users, functions and search indexes. */
  async function restore(address: string): Promise<void> {
    const { status, out, err } = await runClient(
      earlier,
      address,
      'restore',
      '--users',
      join(dir, 'backup.rdb'),
    );
    expect(status, out + err).to.equal(0);
  }

  function itOutlivesAnAttemptAt(what: string, at: number): void {
    it(`goes on serving when ${what} is upgraded, and takes it back`, async () => {
      await operator.attempt(PRESENT_BUILD, operator.servers[at]);
      await operator.load.goOn();
      await operator.goBack(earlier, operator.servers[at]);
    });
  }

  function itIsUpgraded(): void {
    it('is refused by the present piazza-client', async () => {
      const { status, out, err } = await runClient(PRESENT_BUILD, operator.addresses[0], 'status');
      expect(status, out).not.to.equal(0);
      expect(err).to.contain('0.5.0');
    });

    it('is upgraded by a stop of all servers, and has every acknowledged write once', async () => {
      useBuild(earlier);
      await operator.startArchiver();
      await operator.stopArchiver();
      await operator.stopAll();
      await operator.startAll(PRESENT_BUILD);
      await operator.load.goOn();
      await operator.startArchiver();
      await operator.expectNothingLost();
    });

    it('has the same writes in an archive without a gap', () => operator.expectAllArchived());

    it('has every type, its users and its search indexes', async () => {
      const redis = new Redis(`redis://${operator.addresses[0]}`, { protocol: 2 });
      await expectReplies(redis, join(dir, 'replies.json')).finally(() => redis.disconnect());
    });

    it('has directories that version 0.5.0 refuses, and whose data it leaves untouched', async () => {
      await operator.stopAll();
      useBuild(earlier);
      for (const server of operator.servers) {
        const files = filesIn(server.dir);
        launch(server);
        const program = server.program();
        await until('ended', () => program.isOver, { now: () => program.tail });
        expect(await program.ended, program.tail).to.include({ status: 1 });
        expect(program.errors.join('\n')).to.contain('was written by a later version of Piazza');
        expect(filesIn(server.dir)).to.have.members(files);
      }
      await operator.startAll(PRESENT_BUILD);
      await operator.expectNothingLost();
    });
  }

  function itCompletesAnAttempt(): void {
    it('is upgraded when the other servers are stopped during an attempt, and loses nothing', async () => {
      const [first, ...others] = operator.servers;
      await operator.attempt(PRESENT_BUILD, first);
      await operator.load.goOn();
      await operator.stopAll(others);
      await operator.startAll(PRESENT_BUILD);
      await operator.load.goOn();
      await operator.expectNothingLost();
    });
  }

  describe('on three machines', () => {
    withCluster(startThreeMachines, restore);
    itOutlivesAnAttemptAt('the machine of the master', 1);
    itIsUpgraded();
  });

  describe('as a ring', () => {
    withCluster(startRing, restore);
    itOutlivesAnAttemptAt('a slave', 1);

    it('goes on serving at its slaves when its only coordination server is upgraded, and takes it back', async () => {
      const [coordination] = operator.servers;
      const slaves = new Cluster([`redis://${operator.addresses[0]}`]);
      try {
        await slaves.set('direct', 'before');
        await operator.attempt(PRESENT_BUILD, coordination);
        expect(await slaves.getset('direct', 'meanwhile')).to.equal('before');
        await operator.goBack(earlier, coordination);
        expect(await slaves.getdel('direct')).to.equal('meanwhile');
      } finally {
        slaves.disconnect();
      }
    });

    itIsUpgraded();
  });

  describe('on three other machines', () => {
    withCluster(startThreeMachines);
    itCompletesAnAttempt();
  });

  describe('as a ring with two coordination servers', () => {
    withCluster(startRingWithStandby);
    itOutlivesAnAttemptAt('the standby', 3);

    it('takes no write from the gateway of an upgraded standby, which has stored a view', async () => {
      const standby = operator.servers[3];
      await operator.attempt(PRESENT_BUILD, standby);
      const [host, port] = operator.addresses[1].split(':');
      expect(await askOnce({ host, port: Number(port) }, 'SET stray 1')).to.match(/^-/);
      await operator.goBack(earlier, standby);
      expect(await operator.client.get('stray')).to.equal(undefined);
    });

    itCompletesAnAttempt();
  });
});
