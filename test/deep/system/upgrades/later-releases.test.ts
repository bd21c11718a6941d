/**
 * A later release of the same protocol is installed one server at a time, under load and beside an archiver, and is
 * taken back. A later release of another protocol is refused.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { Load } from '../../../support/clients/load.ts';
import { PRESENT_BUILD, useBuild } from '../../../support/processes/earlier-builds.ts';
import { laterRelease } from '../../../support/processes/other-releases.ts';
import { type Deployment, startRing, startThreeMachines } from '../../../support/upgrading/deployments.ts';
import { Operator } from '../../../support/upgrading/operator.ts';
import { WaitingClients } from '../../../support/upgrading/waiting-clients.ts';

/** What is tried is whether servers understand each other, and not how much they can do. */
const LOAD = { keys: 400, thinkMs: 25 };

describe('a cluster under load', () => {
  // Each test goes on from the one before.
  let dir: string, sameProtocol: string, otherProtocol: string, operator: Operator;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-release-'));
    sameProtocol = await laterRelease(join(dir, 'later-0'), 0);
    otherProtocol = await laterRelease(join(dir, 'later-1'), 1);
  });

  after(() => {
    useBuild(PRESENT_BUILD);
    rmSync(dir, { recursive: true });
  });

  async function expectLaterVersion(): Promise<void> {
    const { slaves, coordination } = await operator.client.status();
    for (const server of [coordination, ...slaves]) expect(server).to.include({ version: 'later-0' });
  }

  function describeMode(mode: string, start: () => Promise<Deployment>, upgrade: () => void): void {
    describe(mode, () => {
      before(async () => {
        useBuild(PRESENT_BUILD);
        operator = await Operator.of(await start());
        await operator.startArchiver();
      });
      after(() => operator.end());

      it('refuses a server of a later protocol, and takes it back', async () => {
        await operator.attempt(otherProtocol, operator.servers[1]);
        await operator.load.goOn();
        await operator.goBack(PRESENT_BUILD, operator.servers[1]);
      });

      upgrade();

      it('is rolled back, though a server is killed in the middle, and has every acknowledged write once', async () => {
        await operator.stopArchiver();
        await operator.startArchiver();
        for (const [at, server] of operator.servers.toReversed().entries())
          await operator.restart(PRESENT_BUILD, server, at === 1 ? 'SIGKILL' : 'SIGTERM');
        await operator.expectNothingLost();
      });

      it('has the same writes in an archive without a gap', () => operator.expectAllArchived());
    });
  }

  describeMode('on three machines', startThreeMachines, () =>
    it('is upgraded while clients block and watch, which get each job once and lose no increment', async () => {
      const clients = new WaitingClients(operator.addresses);
      try {
        for (const server of operator.servers) {
          await clients.goOn();
          await operator.restart(sameProtocol, server);
        }
        await expectLaterVersion();
        await clients.goOn();
        await clients.expectNothingLost();
        await clients.expectServedInOrder();
      } finally {
        clients.end();
      }
    }),
  );

  describeMode('as a ring', startRing, () =>
    it('is upgraded, and its clients notice only that the gateway was away', async () => {
      const [coordination, ...slaves] = operator.servers;
      const load = new Load({ ...LOAD, port: Number(operator.addresses[0].split(':')[1]) });
      try {
        await load.fill();
        load.start();
        await operator.restart(sameProtocol, coordination);
        const whileAway = load.troubles.length;
        for (const slave of slaves) await operator.restart(sameProtocol, slave);
        await expectLaterVersion();
        await load.stop();
        await load.readAll();
        expect(load.ledger.violations, load.summary).to.deep.equal([]);
        const troubles = load.troubles.filter(({ way }, at) => way === 'cluster' || at >= whileAway);
        expect(troubles, load.summary).to.deep.equal([]);
      } finally {
        load.end();
      }
    }),
  );
});
