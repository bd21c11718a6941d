/**
 * A cluster of real processes on this machine: one coordination server, and slaves that are started separately.
 *
 *     coordination-server ◄── s1, s2, s3, …       each a process, on a port and in a directory of its own
 *
 * Everybody keeps port and directory through kills and restarts. Whatever fails, `end` leaves no process and no
 * file behind; call it in an `afterEach` or `after`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import packageJson from '../../../package.json' with { type: 'json' };
import {
  type ClusterState,
  decodeStatus,
  decodeWhere,
  type SlaveStatus,
  type Status,
} from '../../../src/common/message/admin.ts';
import { pageAt } from '../clients/page.ts';
import { freePort } from './free-port.ts';
import { PATIENCE_MS, Program, STATUS_POLL_MS, until } from './program.ts';

export interface ClusterOptions {
  readonly slaves: number;
  /** Further options of the coordination server. */
  readonly coordination?: readonly string[];
  /** Further options of each slave. */
  readonly slave?: readonly string[];
  /** Further variables in the environment of each slave. */
  readonly slaveEnv?: NodeJS.ProcessEnv;
  /** A command that runs each program, such as `smallMachine`. */
  readonly prefix?: readonly string[];
  /** Further options of this slave alone. */
  readonly slaveOf?: (id: string, location: SlaveLocation) => readonly string[];
  /** What it is when all have started; `degraded` where there are fewer slaves than copies. */
  readonly startsAs?: ClusterState;
  /** Of the user `default`. */
  readonly password?: string;
  /** Where the data lies; left out: a directory of its own, which is removed at the end. */
  readonly dir?: string;
}

export interface SlaveLocation {
  readonly id: string;
  readonly port: number;
  readonly peerPort: number;
  readonly readPort: number;
  readonly nodePort: number;
  readonly dir: string;
}

interface Ports {
  readonly port: number;
  readonly peerPort: number;
  readonly httpPort: number;
}

export const HOST = '127.0.0.1';

export class ClusterProcesses {
  readonly ports: Ports;
  readonly dir: string;
  readonly #options: ClusterOptions;
  readonly #locations: Map<string, SlaveLocation>;
  readonly #slaves = new Map<string, Program>();
  #coordination: Program | undefined;
  #lastStatus = 'no status came';

  private constructor(
    options: ClusterOptions,
    dir: string,
    ports: Ports,
    locations: readonly SlaveLocation[],
  ) {
    this.#options = options;
    this.dir = dir;
    this.ports = ports;
    this.#locations = new Map(locations.map((location) => [location.id, location]));
  }

  /** All processes run, and the cluster is healthy, when this resolves. */
  static async start(options: ClusterOptions): Promise<ClusterProcesses> {
    const dir = options.dir ?? mkdtempSync(join(tmpdir(), 'piazza-cluster-'));
    const ports = { port: await freePort(), peerPort: await freePort(), httpPort: await freePort() };
    const locations: SlaveLocation[] = [];
    for (let number = 1; number <= options.slaves; number += 1)
      locations.push(await locationOf(`s${number}`, dir));
    const cluster = new ClusterProcesses(options, dir, ports, locations);
    try {
      await cluster.startAll();
      return cluster;
    } catch (error) {
      await cluster.end();
      throw error;
    }
  }

  get ids(): readonly string[] {
    return [...this.#locations.keys()];
  }

  get coordination(): Program {
    if (this.#coordination === undefined) throw new Error('the coordination server was never started');
    return this.#coordination;
  }

  location(id: string): SlaveLocation {
    const location = this.#locations.get(id);
    if (location === undefined) throw new Error(`there is no slave ${id}`);
    return location;
  }

  slave(id: string): Program {
    const slave = this.#slaves.get(id);
    if (slave === undefined) throw new Error(`slave ${id} was never started`);
    return slave;
  }

  /** Starts whatever does not run, all at once, and waits until the cluster is healthy. */
  async startAll(): Promise<void> {
    const { ids } = this;
    const starting = ids.filter((id) => this.#slaves.get(id)?.isOver !== false);
    if (this.#coordination?.isOver !== false) await this.startCoordination();
    await Promise.all(starting.map((id) => this.startSlave(id)));
    const { startsAs = 'healthy' } = this.#options;
    await this.reach(`${startsAs}, with every slave alive`, ({ state, slaves }) => {
      const living = slaves.filter((slave) => slave.state === 'alive');
      return state === startsAs && living.length === ids.length;
    });
  }

  async startCoordination(): Promise<void> {
    const { port, peerPort, httpPort } = this.ports;
    const where = ['--port', `${port}`, '--peer-port', `${peerPort}`, '--http-port', `${httpPort}`];
    const dir = ['--dir', join(this.dir, 'coordination')];
    this.#coordination = new Program(
      'coordination-server',
      [...where, ...dir, ...(this.#options.coordination ?? [])],
      process.env,
      { prefix: this.#options.prefix ?? [] },
    );
    await this.#coordination.line('ready ');
  }

  /** One slave more than there were; it has registered when this resolves. */
  async addSlave(): Promise<string> {
    const id = `s${this.#locations.size + 1}`;
    this.#locations.set(id, await locationOf(id, this.dir));
    await this.startSlave(id);
    return id;
  }

  async startSlave(id: string): Promise<void> {
    const { port, peerPort, readPort, nodePort, dir } = this.location(id);
    const ports = ['--port', `${port}`, '--peer-port', `${peerPort}`, '--read-port', `${readPort}`];
    // Only these slaves have a node port, and earlier releases do not know the option.
    const hasGateway = this.#options.coordination?.some((arg) => /two-phase|raft/.test(arg)) === true;
    const options = [
      '--id',
      id,
      '--dir',
      dir,
      ...ports,
      ...(hasGateway ? ['--node-port', `${nodePort}`] : []),
      '--coordination',
      `${HOST}:${this.ports.peerPort}`,
      ...(this.#options.slave ?? []),
      ...(this.#options.slaveOf?.(id, this.location(id)) ?? []),
    ];
    const slave = new Program(
      'slave-server',
      options,
      { ...process.env, ...this.#options.slaveEnv },
      { prefix: this.#options.prefix ?? [] },
    );
    this.#slaves.set(id, slave);
    await slave.line('ready ');
  }

  /** SIGKILL: nothing is flushed, nobody is told. */
  kill(id: string): Promise<void> {
    return this.slave(id).kill();
  }

  killCoordination(): Promise<void> {
    return this.coordination.kill();
  }

  /** SIGKILL to every process before waiting for any. */
  async killAll(): Promise<void> {
    await Promise.all([...this.#programs()].map((program) => program.kill()));
  }

  pause(id: string): void {
    this.slave(id).signal('SIGSTOP');
  }

  resume(id: string): void {
    this.slave(id).signal('SIGCONT');
  }

  async status(): Promise<Status> {
    const { password, coordination = [] } = this.#options;
    const isSecure = coordination.includes('--tls-cert');
    const place = `${HOST}:${this.ports.httpPort}/status`;
    const text = await pageAt(place, { isSecure, password, timeoutMs: PATIENCE_MS });
    // The status of an earlier release lacks fields that the present one requires.
    const parsed = JSON.parse(text);
    const status = parsed.coordination?.version === packageJson.version ? decodeStatus(text) : parsed;
    if (status === undefined) throw new Error(`this is no status: ${text}`);
    this.#lastStatus = summaryOf(status);
    return status;
  }

  /** Waits for a status that lasts; fails with the last one, and what every process said. */
  async reach(
    what: string,
    holds: (status: Status) => boolean,
    withinMs: number = PATIENCE_MS,
  ): Promise<void> {
    await until(what, async () => holds(await this.status()), {
      withinMs,
      pollMs: STATUS_POLL_MS,
      now: () => this.story,
    });
  }

  /** The last status and the last lines of every process, for the message of a failure. */
  get story(): string {
    return [this.#lastStatus, ...[...this.#programs()].map(({ tail }) => tail)].join('\n');
  }

  /** Who owns the key, and who holds its copies, as the gateway knows it. */
  async where(
    key: string,
  ): Promise<{ readonly owner: SlaveLocation; readonly copies: readonly SlaveLocation[] }> {
    const gateway = new Redis({ host: HOST, port: this.ports.port });
    try {
      const where = decodeWhere(String(await gateway.call('PIAZZA', 'WHERE', key)));
      if (where?.owner === undefined) throw new Error(`nobody owns ${key}; ${this.story}`);
      return { owner: this.location(where.owner), copies: where.copies.map((id) => this.location(id)) };
    } finally {
      gateway.disconnect();
    }
  }

  /** How many reads a slave has answered as a copy since it started. */
  async readsAsFollower(id: string): Promise<number> {
    const slave = new Redis({ host: HOST, port: this.location(id).port });
    try {
      return Number(/reads_as_copy:(\d+)/.exec(await slave.info('piazza'))?.[1]);
    } finally {
      slave.disconnect();
    }
  }

  async end(): Promise<void> {
    await this.killAll();
    if (this.#options.dir === undefined) rmSync(this.dir, { recursive: true, force: true });
  }

  *#programs(): Generator<Program> {
    if (this.#coordination !== undefined) yield this.#coordination;
    yield* this.#slaves.values();
  }
}

const locationOf = async (id: string, dir: string): Promise<SlaveLocation> => ({
  id,
  port: await freePort(),
  peerPort: await freePort(),
  readPort: await freePort(),
  nodePort: await freePort(),
  dir: join(dir, id),
});

const summaryOf = ({ state, epoch, healing, slaves }: Status): string =>
  `${state}, epoch ${epoch}, ${healing.partitions} partitions healing; ${slaves.map(slaveSummaryOf).join(', ')}`;

const slaveSummaryOf = ({ id, state, own, previous }: SlaveStatus): string =>
  `${id} ${state} ${own.partitions}+${previous.partitions}`;
