/** Machines of `piazza-server` with a small heap, on which work can be fatal, restarted as systemd would. */
import { Redis } from 'ioredis';

import { type PiazzaServer, piazzaServers, removeAll, untilHealthy } from './piazza-servers.ts';
import { until } from './program.ts';

const HEAP_MIB = 128;

/**
 * Lets work end the process without a handler. The memory account sees an empty heap, and so refuses nothing. Lua's
 * `math.cosh` fills the heap, as does indexing the tag EXHAUST. Indexing the tag SEGFAULT crashes at once. Lua's
 * `math.sinh` tells the id of the process.
 */
const PRELOAD = `
  import { syncBuiltinESMExports } from 'node:module';
  import v8 from 'node:v8';
  const { getHeapStatistics } = v8;
  v8.getHeapStatistics = () => ({ ...getHeapStatistics(), used_heap_size: 0, external_memory: 0 });
  syncBuiltinESMExports();
  Math.cosh = () => {
    for (const kept = []; ; ) kept.push(Array.from({ length: 1000 }, (_, at) => ({ at })));
  };
  Math.sinh = () => process.pid;
  const { toLowerCase } = String.prototype;
  String.prototype.toLowerCase = function () {
    if (this === 'EXHAUST') Math.cosh();
    if (this === 'SEGFAULT') process.kill(process.pid, 'SIGSEGV');
    return toLowerCase.call(this);
  };`;

export const FATAL_WORK_ENV = {
  NODE_OPTIONS: `--max-old-space-size=${HEAP_MIB} --import data:text/javascript,${encodeURIComponent(PRELOAD)}`,
};

export class Supervised {
  readonly servers: readonly PiazzaServer[];
  /** The last lines of each process that has ended. */
  readonly deaths: string[] = [];
  #isEnded = false;

  private constructor(count: number) {
    this.servers = piazzaServers(count);
    for (const server of this.servers) server.prefix = ['env', `NODE_OPTIONS=${FATAL_WORK_ENV.NODE_OPTIONS}`];
  }

  static async start(count: number): Promise<Supervised> {
    const supervised = new Supervised(count);
    await Promise.all(supervised.servers.map((server) => supervised.#run(server)));
    await untilHealthy(supervised.servers);
    return supervised;
  }

  get story(): string {
    return [...this.deaths, ...this.servers.map(({ program }) => program.tail)].join('\n');
  }

  /** Over a new connection. The reply as JSON, or the error's text; undefined if the connection fails. */
  async ask(
    { host, port }: PiazzaServer,
    send: (redis: Redis) => Promise<unknown>,
  ): Promise<string | undefined> {
    const redis = new Redis({
      host,
      port,
      retryStrategy: () => undefined,
      enableReadyCheck: false,
      protocol: 2,
    });
    try {
      return JSON.stringify(await send(redis.on('error', () => undefined)));
    } catch (error) {
      return error instanceof Error && error.name === 'ReplyError' ? error.message : undefined;
    } finally {
      redis.disconnect();
    }
  }

  /** Sends a command again and again, to one machine after another, until its reply matches. */
  async insist(
    send: (redis: Redis) => Promise<unknown>,
    wanted: RegExp,
    first = this.servers[0],
  ): Promise<void> {
    let next = this.servers.findIndex((server) => server === first);
    let reply: string | undefined;
    const isWanted = async (): Promise<boolean> => {
      const server = this.servers[next++ % this.servers.length];
      reply = server && (await this.ask(server, send));
      return wanted.test(reply ?? '');
    };
    await until(`answered with ${wanted}`, isWanted, { now: () => `${reply}\n${this.story}` });
  }

  async untilAllSay(text: string): Promise<void> {
    const says = ({ program }: PiazzaServer): boolean => program.errors.some((line) => line.includes(text));
    await until(`logged: ${text}`, () => this.servers.every(says), { now: () => this.story });
  }

  async untilDoctorSays(text: string): Promise<void> {
    let said = '';
    const says = async (): Promise<boolean> =>
      (said = (await this.servers[0]?.client('doctor'))?.out ?? '').replaceAll(/\s+/g, ' ').includes(text);
    await until(`diagnosed: ${text}`, says, { now: () => said });
  }

  async master(): Promise<PiazzaServer> {
    const address = await this.servers[0]?.namedMaster();
    const master = this.servers.find(({ host, port }) => `${host}:${port}` === address);
    if (master === undefined) throw new Error(`${address} is none of the machines`);
    return master;
  }

  /**
   * Moves the master until it shares its process with the leading coordination server, or does not. Failovers may
   * alternate between two machines, so a leader on the third is killed.
   */
  async masterThatLeads(isWanted: boolean): Promise<PiazzaServer> {
    for (let round = 0; ; round += 1) {
      await this.untilSafe();
      const [master, leader] = [await this.master(), await this.#leader()];
      if ((master === leader) === isWanted) return master;
      await (round % 2 === 0 ? this.#failOver(master) : leader?.kill());
    }
  }

  /** Until every machine runs, and any one could be lost. */
  async untilSafe(): Promise<void> {
    for (const server of this.servers)
      await until('safe', async () => (await server.get('/safez')).status === 200, { now: () => this.story });
  }

  async end(): Promise<void> {
    this.#isEnded = true;
    await removeAll(this.servers);
  }

  async #leader(): Promise<PiazzaServer | undefined> {
    const pages = await Promise.all(this.servers.map((server) => server.get('/metrics')));
    return this.servers[pages.findIndex(({ text }) => /^piazza_healthy /m.test(text))];
  }

  async #failOver(master: PiazzaServer): Promise<void> {
    const sentinel = new Redis({
      host: master.host,
      port: master.sentinelPort,
      retryStrategy: () => undefined,
    });
    // It is refused for a second after the last one.
    const isBegun = async (): Promise<boolean> =>
      (await sentinel.call('SENTINEL', 'FAILOVER', 'mymaster')) === 'OK';
    await until('failing over', isBegun).finally(() => sentinel.disconnect());
    await until('failed over', async () => (await this.master()) !== master);
  }

  #run(server: PiazzaServer): Promise<string> {
    const ready = server.start();
    const { program } = server;
    void program.ended.then(async () => {
      if (this.#isEnded) return;
      this.deaths.push(program.tail);
      // A process that ends before it is ready is counted and restarted like any other.
      await this.#run(server).catch(() => undefined);
    });
    return ready;
  }
}
