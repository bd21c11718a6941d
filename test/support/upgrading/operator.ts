/** What an operator does to a cluster under load when another release is to be installed. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { PiazzaClient } from '../../../src/client/index.ts';
import { archiveOutput, intervalsOf, startArchiver, untilArchived } from '../archive/programs.ts';
import { useBuild } from '../processes/earlier-builds.ts';
import { piazzaServers } from '../processes/piazza-servers.ts';
import { PATIENCE_MS, type Program, STATUS_POLL_MS, until } from '../processes/program.ts';
import { isWhole } from '../wholeness.ts';
import type { Deployment, Server } from './deployments.ts';
import { GrowingKeys } from './growing-keys.ts';

/** What a server says when it meets one of another protocol. */
const ADVICE = /stop all servers/;

/** The same, or what version 0.5.0 says when it is called in another protocol. */
const REFUSAL = /stop all servers|not a message of this version/;

export class Operator {
  readonly addresses: readonly string[];
  readonly servers: readonly Server[];
  readonly client: PiazzaClient;
  readonly load: GrowingKeys;
  readonly #deployment: Deployment;
  readonly #dir = mkdtempSync(join(tmpdir(), 'piazza-upgrade-'));
  readonly #archive = join(this.#dir, 'archive');
  #archiver: Program | undefined;

  private constructor(deployment: Deployment, servers: readonly Server[], client: PiazzaClient) {
    this.#deployment = deployment;
    this.addresses = deployment.addresses;
    this.servers = servers;
    this.client = client;
    this.load = new GrowingKeys(client);
  }

  /** `library`: the one that the application uses. */
  static async of(deployment: Deployment, library = PiazzaClient): Promise<Operator> {
    const { addresses } = deployment;
    // A write must outlast a stop of all servers, and their start.
    const timeoutMs = PATIENCE_MS;
    return new Operator(
      deployment,
      await deployment.servers(),
      await library.connect({ addresses, timeoutMs }),
    );
  }

  /** Ends the server with this signal, and starts it with the build. */
  async restart(build: string, server: Server, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.load.goOn();
    await stop(server.program(), signal);
    useBuild(build);
    await server.start();
    await this.#untilWhole();
    await this.load.goOn();
  }

  /** Restarts one server with a build of another protocol, and waits until both sides have said so. */
  async attempt(build: string, server: Server): Promise<void> {
    await this.load.goOn();
    await stop(server.program(), 'SIGTERM');
    const others = this.servers.filter((other) => other !== server).map((other) => other.program());
    const refusals = (): number =>
      others.flatMap(({ errors }) => errors).filter((line) => REFUSAL.test(line)).length;
    const before = refusals();
    useBuild(build);
    launch(server);
    await until(
      'refused in the logs of both sides',
      () => server.program().errors.some((line) => ADVICE.test(line)) && refusals() > before,
      { now: () => this.#story },
    );
  }

  /** Ends an attempt, in which the server must not have become ready. */
  async goBack(build: string, server: Server): Promise<void> {
    expect(await server.isReady(), server.program().tail).to.equal(false);
    await stop(server.program(), 'SIGTERM');
    useBuild(build);
    await server.start();
    await this.#untilWhole();
    await this.load.goOn();
  }

  async stopAll(servers = this.servers): Promise<void> {
    await Promise.all(servers.map((server) => stop(server.program(), 'SIGTERM')));
  }

  /** Starts the servers that do not run, and waits for all. */
  async startAll(build: string): Promise<void> {
    useBuild(build);
    await Promise.all(
      this.servers.map((server) =>
        server.program().isOver ? server.start() : server.program().line('ready '),
      ),
    );
    await this.#untilWhole();
  }

  async expectNothingLost(): Promise<void> {
    await this.load.stop();
    await this.load.expectAllAt(this.client);
  }

  async startArchiver(): Promise<void> {
    const places = ['--to', this.#archive, '--dir', join(this.#dir, 'spool')];
    this.#archiver = startArchiver('--connect', this.addresses.join(), ...places);
    await this.#untilArchived();
  }

  async stopArchiver(): Promise<void> {
    await stop(await this.#untilArchived(), 'SIGTERM');
  }

  async expectAllArchived(): Promise<void> {
    const archiver = await this.#untilArchived();
    const from = ['--from', this.#archive];
    expect(await intervalsOf(from), archiver.tail).to.have.length(1);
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
    await this.#deployment.end();
    rmSync(this.#dir, { recursive: true });
  }

  get #story(): string {
    return this.servers.map((server) => server.program().tail).join('\n');
  }

  #read(...args: readonly string[]): Promise<unknown> {
    return this.client.command(args, { purpose: 'read' });
  }

  async #untilWhole(): Promise<void> {
    // A library reads only the status of its own protocol, so this takes the text.
    const isHealthy = async (): Promise<boolean> =>
      isWhole(this.#deployment.slaves)(JSON.parse(String(await this.#read('PIAZZA', 'STATUS'))));
    await until('healthy', isHealthy, { pollMs: STATUS_POLL_MS, now: () => this.#story });
    // Replicas would hide that a build cannot read the directory of the other.
    for (const server of this.servers)
      expect(server.program().errors.join('\n')).not.to.match(/damaged|aside/);
  }

  async #untilArchived(): Promise<Program> {
    if (this.#archiver === undefined) throw new Error('no archiver was started');
    await untilArchived({ call: (...args) => this.#read(...args) }, this.#archiver);
    return this.#archiver;
  }
}

/** Starts a server that is not expected to become ready. Its program tells what becomes of it. */
export function launch(server: Server): void {
  server.start().catch(() => undefined);
}

async function stop(program: Program, signal: NodeJS.Signals): Promise<void> {
  program.signal(signal);
  expect(await program.ended, program.tail).to.include(signal === 'SIGKILL' ? { signal } : { status: 0 });
}
