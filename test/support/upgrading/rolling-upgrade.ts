/** A cluster of a real earlier build is upgraded under load, rolled back, and upgraded for good, beside an archiver. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { PiazzaClient } from '../../../src/client/index.ts';
import { FEATURE_VERSION } from '../../../src/common/feature-version.ts';
import { archiveOutput, intervalsOf, startArchiver, untilArchived } from '../archive/programs.ts';
import {
  buildOf,
  describeWithRelease,
  PRESENT_BUILD,
  type Release,
  useBuild,
} from '../processes/earlier-builds.ts';
import { piazzaServers } from '../processes/piazza-servers.ts';
import { PATIENCE_MS, type Program, STATUS_POLL_MS, until } from '../processes/program.ts';
import { slowness } from '../slowness.ts';
import { isWhole } from '../wholeness.ts';
import type { Deployment, Server } from './deployments.ts';
import { GrowingKeys } from './growing-keys.ts';

export function describeRollingUpgrade(
  mode: string,
  release: Release,
  start: () => Promise<Deployment>,
): void {
  describeWithRelease(release, `${mode} of commit ${release.commit} under load`, function () {
    this.timeout(120_000);
    // Each test goes on from the one before.
    let earlier: string, operator: Operator;

    before(async () => {
      earlier = await buildOf(release);
      useBuild(earlier);
      operator = await Operator.of(await start());
      if (release.hasArchiver) await operator.restartArchiver();
    });

    after(async () => {
      useBuild(PRESENT_BUILD);
      await operator.end();
    });

    it('is upgraded, though an owner is killed in the middle', async () => {
      useBuild(PRESENT_BUILD);
      await operator.roll(await operator.deployment.servers(), 'SIGKILL');
      if (release.hasArchiver) await operator.restartArchiver();
      expect(await operator.client.status()).to.include({ level: release.featureVersion });
    });

    it('is rolled back, though an owner is killed in the middle', async () => {
      useBuild(earlier);
      await operator.roll([...(await operator.deployment.servers())].reverse(), 'SIGKILL');
      if (release.hasArchiver) await operator.restartArchiver();
    });

    it('is upgraded for good, and has every acknowledged write once', async () => {
      const { client, load, deployment } = operator;
      useBuild(PRESENT_BUILD);
      await operator.roll(await deployment.servers(), 'SIGTERM');
      await operator.restartArchiver();
      await client.finishUpgrade();
      expect(await client.status()).to.include({ level: FEATURE_VERSION });
      await load.goOn();
      await load.stop();
      await load.expectAllAt(client);
    });

    it('has the same writes in an archive without a gap', () => operator.expectAllArchived());
  });
}

export class Operator {
  readonly deployment: Deployment;
  readonly client: PiazzaClient;
  readonly load: GrowingKeys;
  readonly #dir = mkdtempSync(join(tmpdir(), 'piazza-upgrade-'));
  readonly #archive = join(this.#dir, 'archive');
  #archiver: Program | undefined;

  private constructor(deployment: Deployment, client: PiazzaClient) {
    this.deployment = deployment;
    this.client = client;
    this.load = new GrowingKeys(client);
  }

  static async of(deployment: Deployment): Promise<Operator> {
    const { addresses } = deployment;
    // A write must outlast the start of a ring's only gateway, so both have the same bound.
    const timeoutMs = Math.ceil(PATIENCE_MS * slowness());
    return new Operator(deployment, await PiazzaClient.connect({ addresses, timeoutMs }));
  }

  /** Restarts the servers with the build in use. The second is ended by `middle`, and the others stop gracefully. */
  async roll(servers: readonly Server[], middle: NodeJS.Signals): Promise<void> {
    const now = (): string => servers.map((server) => server.program().tail).join('\n');
    for (const [at, server] of servers.entries()) {
      await this.load.goOn();
      await stop(server.program(), at === 1 ? middle : 'SIGTERM');
      await server.start();
      await until('healthy', async () => isWhole(this.deployment.slaves)(await this.client.status()), {
        pollMs: STATUS_POLL_MS,
        now,
      });
      // Replicas would hide that a build cannot read the directory of the other.
      expect(server.program().errors.join('\n')).not.to.match(/damaged|aside/);
    }
    await this.load.goOn();
  }

  async restartArchiver(): Promise<void> {
    if (this.#archiver !== undefined) {
      await this.#untilArchived();
      await stop(this.#archiver, 'SIGTERM');
    }
    const places = ['--to', this.#archive, '--dir', join(this.#dir, 'spool')];
    this.#archiver = startArchiver('--connect', this.deployment.addresses.join(), ...places);
    await this.#untilArchived();
  }

  async expectAllArchived(): Promise<void> {
    await this.#untilArchived();
    const from = ['--from', this.#archive];
    expect(await intervalsOf(from), this.#archiver?.tail).to.have.length(1);
    const [server] = piazzaServers(1);
    try {
      await archiveOutput('dump', join(server.dir, 'dump.rdb'), ...from);
      await server.start();
      const client = await PiazzaClient.connect({ addresses: [`${server.host}:${server.port}`] });
      await this.load.expectAllAt(client).finally(() => client.close());
    } finally {
      await server.remove();
    }
  }

  async end(): Promise<void> {
    await Promise.all([this.load.stop(), this.client.close(), this.#archiver?.kill()]);
    await this.deployment.end();
    rmSync(this.#dir, { recursive: true });
  }

  #untilArchived(): Promise<void> {
    if (this.#archiver === undefined) throw new Error('no archiver was started');
    return untilArchived(
      { call: (...args) => this.client.command(args, { purpose: 'read' }) },
      this.#archiver,
    );
  }
}

async function stop(program: Program, signal: NodeJS.Signals): Promise<void> {
  program.signal(signal);
  expect(await program.ended, program.tail).to.include(signal === 'SIGKILL' ? { signal } : { status: 0 });
}
