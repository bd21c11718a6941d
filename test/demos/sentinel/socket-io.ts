/** Socket.IO with its adapter for Redis: a server for each machine, which knows only that machine's port, and a browser at each. */
import { once } from 'node:events';
import { createRequire } from 'node:module';

import { Redis } from 'ioredis';

import type { PiazzaServer } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';
import type { Site } from './clients.ts';

interface IoServer {
  emit(event: string, arg: string): void;
  fetchSockets(): Promise<readonly unknown[]>;
}

interface Packages {
  Server: new (port: number, options: { adapter: unknown }) => IoServer;
  createAdapter(publisher: Redis, subscriber: Redis, options: { requestsTimeout: number }): unknown;
  io(url: string, options: { transports: string[] }): NodeJS.EventEmitter;
}

const FIRST_PORT = 3_000;
const REPLY_MS = 500;

/** They are no dependencies of this project. Undefined if one is not installed. */
function packages(): Packages | undefined {
  const require = createRequire(import.meta.url);
  const names = ['socket.io', '@socket.io/redis-adapter', 'socket.io-client'];
  try {
    for (const name of names) require.resolve(name);
  } catch {
    return undefined;
  }
  return Object.assign({}, ...names.map((name): unknown => require(name))) as Packages; // As their manuals have it.
}

interface Place {
  readonly machine: PiazzaServer;
  readonly server: IoServer;
  /** The broadcasts that its browser has heard. */
  readonly heard: Set<string>;
}

export class SocketIo {
  readonly #places: readonly Place[];
  #broadcasts = 0;

  private constructor(places: readonly Place[]) {
    this.#places = places;
  }

  /** Undefined if it is not installed. */
  static async start({ servers, password }: Site): Promise<SocketIo | undefined> {
    const found = packages();
    if (found === undefined) return undefined;
    const places = servers.map(async (machine, index): Promise<Place> => {
      const { host, port } = machine;
      const options = { host, port, password, maxRetriesPerRequest: null, connectTimeout: REPLY_MS };
      // A connection fails when its machine dies, and is made again.
      const connect = (): Redis => new Redis(options).on('error', () => undefined);
      const adapter = found.createAdapter(connect(), connect(), { requestsTimeout: REPLY_MS });
      const server = new found.Server(FIRST_PORT + index, { adapter });
      const browser = found.io(`http://127.0.0.1:${FIRST_PORT + index}`, { transports: ['websocket'] });
      const heard = new Set<string>();
      browser.on('news', (arg: string) => heard.add(arg));
      await once(browser, 'connect');
      return { machine, server, heard };
    });
    return new SocketIo(await Promise.all(places));
  }

  /** Resolves when the servers of these machines find each other's browsers. Then none may miss a broadcast. */
  async untilTogether(machines: readonly PiazzaServer[]): Promise<void> {
    const places = this.#places.filter(({ machine }) => machines.includes(machine));
    await until(`${places.length} sockets found by each server of Socket.IO`, async () => {
      const found = await Promise.all(places.map(({ server }) => server.fetchSockets()));
      return found.every((sockets) => sockets.length === places.length);
    });
    for (const { server } of places) {
      const arg = `${(this.#broadcasts += 1)}`;
      server.emit('news', arg);
      await until('a broadcast of Socket.IO heard', () => places.every(({ heard }) => heard.has(arg)));
    }
  }
}
