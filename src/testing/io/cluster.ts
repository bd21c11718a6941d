/**
 * Three machines on one address, behind a proxy that leads every new connection to the master, as a load balancer would.
 *
 * Machines must know each other's ports in advance, so the system cannot choose them. A cluster takes a block of ten ports, and
 * with it those 10,000 higher. The proxy listens at the first one all the time, which keeps other clusters out of the block.
 */
import { randomInt } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';

import { codeOf, messageOf } from '../../common/util/thrown.ts';
import { masterPortAt, pass } from './probes.ts';
import { TcpProxy } from './proxy.ts';
import { placesAbove, WAIT_MS_MAX, type ServerLocation, type Server, type Servers } from './servers.ts';

/** All ports stay below 32,768, where the ephemeral ports for outgoing connections begin. */
const FIRST_PORT = 20_000;
const BLOCKS = 275;
const BLOCK_PORTS = 10;

const LOOK_MS = 20;

export class Cluster {
  readonly port: number;
  readonly #servers: Servers;
  readonly #places: readonly ServerLocation[];
  readonly #alive = new Map<ServerLocation, Server>();
  readonly #proxy = new TcpProxy();

  /** Tries the next block if another program has a port of this one. */
  static async start(servers: Servers): Promise<Cluster> {
    const first = randomInt(BLOCKS);
    for (let tried = 0; ; tried += 1) {
      const cluster = new Cluster(servers, FIRST_PORT + ((first + tried) % BLOCKS) * BLOCK_PORTS);
      try {
        await cluster.#proxy.listen(cluster.port);
        cluster.#proxy.leadTo((await cluster.#complete()).port);
        return cluster;
      } catch (error) {
        if (!cluster.#isPortTaken(error) || tried === BLOCKS - 1) throw error;
        await servers.reset(cluster.#places);
        cluster.#alive.clear();
        cluster.#proxy.close();
      }
    }
  }

  private constructor(servers: Servers, port: number) {
    this.#servers = servers;
    this.port = port;
    this.#places = placesAbove(port);
  }

  async killMaster(): Promise<void> {
    const master = await this.#complete();
    this.#proxy.leadTo(undefined);
    await this.#alive.get(master)?.kill();
    this.#alive.delete(master);
    this.#proxy.leadTo((await this.#masterWhen('/readyz')).port);
  }

  /** Starts the machines that do not run. Resolves with the master when any one may be lost. */
  async #complete(): Promise<ServerLocation> {
    for (const place of this.#places)
      if (!this.#alive.has(place)) this.#alive.set(place, this.#servers.start(place, this.#places));
    await Promise.all([...this.#alive.values()].map(({ ready }) => ready));
    return this.#masterWhen('/safez');
  }

  /** Waits until all living machines pass this probe, and agree on a living master. */
  async #masterWhen(probe: string): Promise<ServerLocation> {
    const living = [...this.#alive.keys()];
    for (const end = performance.now() + WAIT_MS_MAX; ; await pause(LOOK_MS)) {
      try {
        await Promise.all(living.map((place) => pass(place, probe)));
        const named = await Promise.all(living.map(masterPortAt));
        const master = living.find(({ port }) => named.every((one) => one === port));
        if (master !== undefined) return master;
        throw new Error(`the machines name the ports ${named.join(', ')} as the master`);
      } catch (error) {
        if (performance.now() < end) continue;
        const why = `Piazza was not ready within ${WAIT_MS_MAX} ms: ${messageOf(error)}`;
        throw new Error(why, { cause: error });
      }
    }
  }

  /** A port that the test has named in its options is no reason to try another block. */
  #isPortTaken(error: unknown): boolean {
    const taken = Number(/port (\d+) is already in use/.exec(messageOf(error))?.[1]);
    const offset = (taken - this.port) % 10_000;
    return codeOf(error) === 'EADDRINUSE' || (offset >= 0 && offset < BLOCK_PORTS);
  }
}
