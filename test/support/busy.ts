/**
 * Writes to a cluster while the machine has other things to do, and what that did to the cluster.
 *
 *     hogs      ████████████████████████████     each with as large a share of the processors as a server
 *     writes    │ │ │ │ │ │ │ │ │ │ │ │ │        due at a fixed rate, whether the last was answered or not
 *     harm      deaths, epochs, sleeps            nothing dies here, so all of it is a mistake
 *
 * A latency is counted from the instant at which the write was due.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import {
  type ClusterEvent,
  decodeEvents,
  decodeStatus,
  type Status,
} from '../../src/common/message/admin.ts';
import { HOST } from './processes/cluster-processes.ts';
import { type HogKind, Hogs } from './processes/hogs.ts';
import { atRate } from './metronome.ts';
import { pause, Program, until } from './processes/program.ts';
import { goFirst } from './processes/session.ts';
import { isWhole } from './wholeness.ts';

export interface BusyLoad {
  /** Left out: the machine is quiet. */
  readonly hogs?: { readonly kind: HogKind; readonly count: number };
  readonly perSecond: number;
  readonly seconds: number;
}

export interface Writes {
  readonly sent: number;
  /** Of those that were answered as they should be. */
  readonly latencies: readonly number[];
  /** How many failed, by the first word of the error. */
  readonly failures: ReadonlyMap<string, number>;
  /** Processor time of the clients, of a hundred of one processor. */
  readonly clients: number;
}

const KEYS = 500;

/** What every write writes. */
export const VALUE = Buffer.alloc(64, 'v');

export async function writesUnder(
  { hogs, perSecond, seconds }: BusyLoad,
  write: (key: string) => Promise<unknown>,
): Promise<Writes> {
  const goBack = goFirst();
  const others = hogs === undefined ? undefined : new Hogs(hogs.kind, hogs.count);
  try {
    return await writesAt(perSecond, seconds, write);
  } finally {
    await others?.stop();
    goBack();
  }
}

async function writesAt(
  perSecond: number,
  seconds: number,
  write: (key: string) => Promise<unknown>,
): Promise<Writes> {
  const latencies: number[] = [];
  const failures = new Map<string, number>();
  const fail = (arg: string, count = 1): unknown => failures.set(arg, (failures.get(arg) ?? 0) + count);
  let sent = 0;
  let open = 0;
  const used = process.cpuUsage();
  const began = performance.now();
  const stop = atRate(perSecond, (dueAt) => {
    sent += 1;
    open += 1;
    write(`key:${sent % KEYS}`)
      .then(
        () => latencies.push(performance.now() - dueAt),
        (error: unknown) => fail(argOf(error)),
      )
      .finally(() => (open -= 1));
  });
  await pause(seconds * 1_000);
  stop();
  await until('answered', () => open === 0).catch(() => fail('unanswered', open));
  const { user, system } = process.cpuUsage(used);
  const clients = (user + system) / 10 / (performance.now() - began);
  // What comes later is no part of it.
  return { sent, latencies: [...latencies], failures: new Map(failures), clients };
}

/** `CLUSTERDOWN` of a server's error; the whole text of another. */
function argOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return /^[A-Z]+(?= )/.exec(text)?.[0] ?? text;
}

/** `12 CLUSTERDOWN, 3 UNCERTAIN`, or `0`. */
export const failureWords = ({ failures }: Writes): string =>
  [...failures].map(([arg, count]) => `${count} ${arg}`).join(', ') || '0';

/** What a cluster did to itself. */
export interface Harm {
  readonly deaths: number;
  readonly epochs: number;
  /** How often a slave took the loss of its processor for a sleep of the machine. */
  readonly sleeps: number;
}

export const CONNECTIONS = 64;

/** Connections that tell of every trouble, and send nothing twice. */
export function clientsOf(port: number): readonly Redis[] {
  const options = { host: HOST, port, maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false };
  return Array.from({ length: CONNECTIONS }, () => {
    const client = new Redis(options);
    // What goes wrong is told by the command that it happens to.
    return client.on('error', () => undefined);
  });
}

const isSleep = (line: string): boolean => line.includes('this machine was suspended');

const SLAVES = 3;

/** `coordination-server --with-slaves 3`, as a newcomer starts it, in a terminal of its own. */
export class DefaultCluster {
  readonly #program: Program;
  readonly #dir: string;
  readonly #clients: readonly Redis[];
  /** No question waits behind a write. */
  readonly #observer: Redis;
  #written = 0;

  private constructor(program: Program, dir: string, port: number) {
    this.#program = program;
    this.#dir = dir;
    this.#clients = clientsOf(port);
    this.#observer = new Redis({ host: HOST, port });
    this.#observer.on('error', () => undefined);
  }

  /** It is healthy when this resolves. */
  static async start(): Promise<DefaultCluster> {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-busy-'));
    const args = ['--with-slaves', `${SLAVES}`, '--port', '0', '--dir', join(dir, 'coordination')];
    const program = new Program('coordination-server', args, process.env, { detached: true });
    const [, port] = /^ready port=(\d+) /.exec(await program.line('ready ')) ?? [];
    const cluster = new DefaultCluster(program, dir, Number(port));
    try {
      const isHealthy = async (): Promise<boolean> => isWhole(SLAVES)(await cluster.status());
      await until('healthy', isHealthy, { now: () => program.tail });
      await Promise.all(cluster.#clients.map((client) => client.ping()));
      return cluster;
    } catch (error) {
      await cluster.end();
      throw error;
    }
  }

  /** The last lines of what it logged. */
  get tail(): string {
    return this.#program.tail;
  }

  async status(): Promise<Status> {
    const status = decodeStatus(await this.#tell('STATUS'));
    if (status === undefined) throw new Error('this is no status');
    return status;
  }

  /** Through the gateway, by one of its connections after the other. */
  write(key: string): Promise<unknown> {
    this.#written += 1;
    const client = this.#clients[this.#written % CONNECTIONS];
    return client?.set(key, VALUE) ?? Promise.reject(new Error('no connection'));
  }

  /** From now on: what is asked later tells what has happened since. */
  async watch(): Promise<() => Promise<Harm>> {
    const { epoch } = await this.status();
    const last = (await this.#events(0)).at(-1)?.number ?? 0;
    const lines = this.#program.errors.length;
    return async () => {
      const events = await this.#events(last);
      return {
        deaths: events.filter(({ kind }) => kind === 'declared-dead').length,
        epochs: (await this.status()).epoch - epoch,
        sleeps: this.#program.errors.slice(lines).filter(isSleep).length,
      };
    };
  }

  async end(): Promise<void> {
    for (const client of [...this.#clients, this.#observer]) client.disconnect();
    this.#program.signal('SIGINT');
    await until('ended', () => this.#program.isOver).catch(() => undefined);
    await this.#program.kill();
    // Slaves that it could not stop end on their own, a moment after it.
    rmSync(this.#dir, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
  }

  async #events(since: number): Promise<readonly ClusterEvent[]> {
    const events = decodeEvents(await this.#tell('EVENTS', `${since}`));
    if (events === undefined) throw new Error('these are no events');
    return events;
  }

  async #tell(...args: readonly [string, ...string[]]): Promise<string> {
    return String(await this.#observer.call('PIAZZA', ...args));
  }
}
