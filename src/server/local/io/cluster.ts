/**
 * `piazza-server --local 3`: runs three servers ("machines") as child processes, and restarts any that exits.
 *
 * This process stores nothing and takes no part in a failover. It only forwards `--port` and `--http-port` to the master.
 */
import { setTimeout as pause } from 'node:timers/promises';

import type { ServerConfig } from '../../../common/config/schema.ts';
import type { Log } from '../../../common/io/log.ts';
import { bindPort } from '../../../common/io/ports.ts';
import { type Ending, type Running, say } from '../../../common/io/process.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { masterPortAt, pass } from '../../../testing/io/probes.ts';
import { TcpProxy } from '../../../testing/io/proxy.ts';
import {
  placesAbove,
  type Server,
  type ServerLocation,
  spawnServer,
  WAIT_MS_MAX,
} from '../../../testing/io/servers.ts';
import { HOST } from '../../../testing/plan.ts';
import { greetingOf } from '../../io/banner.ts';
import { folderOf, noteMasterPid, optionsOf, prepareFolder } from './folder.ts';

/** The delay before a dead server is restarted: long enough for a person to watch the failover. */
const RESTART_MS = 3_000;

const POLL_MS = 250;
const REPLY_MS_MAX = 2_000;

export class LocalCluster {
  readonly #config: ServerConfig;
  readonly #args: readonly string[];
  readonly #log: Log;
  readonly #alive = new Map<ServerLocation, Server>();
  readonly #clients = new TcpProxy();
  readonly #dashboard = new TcpProxy();
  /** The machines that have been the master since their start, and so may have clients of `--port`. */
  readonly #withClients = new Set<ServerLocation>();
  #master: ServerLocation | undefined;
  #isStopping = false;

  /** `args` is the user's command line, which every machine gets. */
  constructor(config: ServerConfig, args: readonly string[], log: Log) {
    this.#config = config;
    this.#args = args;
    this.#log = log;
  }

  /** Returns at once, so that Ctrl-C also works while the machines start. */
  start(ending: Ending): Running {
    this.#run().catch((error: unknown) => {
      if (this.#isStopping) return;
      this.#log.error(messageOf(error));
      ending.end('the local cluster cannot run', 1);
    });
    return { stop: (why, untimed) => untimed(this.#stop(why, ending)) };
  }

  async #run(): Promise<void> {
    const port = await open(this.#clients, this.#config.port, '--port');
    const httpPort = await open(this.#dashboard, this.#config.httpPort, '--http-port');
    const places = placesAbove(port);
    await checkPortsFree(places);
    prepareFolder(this.#config);
    for (const line of greetingOf({ host: HOST, port, httpPort, dir: folderOf(this.#config), hasTls: false }))
      say(line);
    await Promise.all(places.map((place) => this.#startMachine(place)));
    await untilSafe(places);
    while (this.#master === undefined) await this.#pollMaster();
    say(`ready port=${port} http-port=${httpPort}`);
    while (!this.#isStopping) await this.#pollMaster();
  }

  async #startMachine(place: ServerLocation): Promise<void> {
    if (this.#isStopping) return;
    const args = [...this.#args, ...optionsOf(this.#config, place)];
    // Ctrl-C reaches a machine only through this process, since a late second signal would cut its dump short.
    const server = spawnServer(args, (error) => this.#log.debug(error.message), { detached: true });
    this.#alive.set(place, server);
    say(`started ${place.name} pid=${server.pid ?? 'none'} port=${place.port}`);
    void server.closed.then(() => this.#onClosed(place));
    await server.ready;
  }

  async #onClosed(place: ServerLocation): Promise<void> {
    this.#alive.delete(place);
    this.#withClients.delete(place);
    if (place === this.#master) this.#lead(undefined);
    // Yield once. If the server could not start at all, `#isStopping` is set meanwhile, and no restart is announced.
    await pause(0);
    if (this.#isStopping) return;
    say(`${place.name} has ended, and starts again in ${RESTART_MS / 1_000} s`);
    await pause(RESTART_MS);
    await this.#startMachine(place).catch((error: unknown) =>
      this.#log.warn(`${place.name}: ${messageOf(error)}`),
    );
  }

  /** Finds the master by asking all servers. Two of them must agree, so that a stalled server is outvoted. */
  async #pollMaster(): Promise<void> {
    await pause(POLL_MS);
    const places = [...this.#alive.keys()];
    const named = await Promise.all(
      places.map((place) =>
        Promise.race([masterPortAt(place).catch(() => undefined), pause(REPLY_MS_MAX, 'silent')]),
      ),
    );
    const master = [...this.#alive.keys()].find(
      ({ port }) => named.filter((one) => one === port).length >= 2,
    );
    if (master === undefined || this.#isStopping) return;
    if (master !== this.#master) {
      this.#lead(master);
      this.#withClients.add(master);
      say(`the master is ${master.name}`);
    }
    for (const place of this.#withClients)
      if (place !== master && named[places.indexOf(place)] === 'silent') await this.#killHung(place);
  }

  /**
   * Kills a former master that hangs, so that its clients reconnect. Only disconnecting them would let the server wake
   * up, and forward their old commands after their newer ones.
   */
  async #killHung(place: ServerLocation): Promise<void> {
    say(`${place.name} does not answer, and is killed`);
    await this.#alive.get(place)?.kill('SIGKILL');
  }

  #lead(master: ServerLocation | undefined): void {
    this.#master = master;
    this.#clients.leadTo(master?.port);
    this.#dashboard.leadTo(master?.httpPort);
    try {
      noteMasterPid(this.#config, master && this.#alive.get(master)?.pid);
    } catch (error) {
      this.#log.warn(`cannot update master.pid: ${messageOf(error)}`);
    }
  }

  /** Each machine limits the time of its own stop, apart from its last dump. */
  async #stop(why: string, ending: Ending): Promise<void> {
    this.#isStopping = true;
    const signal = why === 'SIGINT' ? why : 'SIGTERM';
    const failed = await Promise.all(
      [...this.#alive].map(async ([{ name }, server]) => {
        await Promise.all([server.kill(signal), server.kill('SIGCONT')]);
        // The signal itself ends only a machine that has not begun to run.
        const end = await server.closed;
        return end === 0 || end === signal ? [] : [name];
      }),
    );
    const names = failed.flat().join(', ');
    if (names !== '')
      ending.fail(`${names} did not stop cleanly: see server.log in ${folderOf(this.#config)}`);
  }
}

const open = (proxy: TcpProxy, port: number, option: string): Promise<number> =>
  bindPort({ host: HOST, port, option }, () => proxy.listen(port));

/** Checks the machines' ports before the first start ties the data folder to them. */
async function checkPortsFree(places: readonly ServerLocation[]): Promise<void> {
  for (const port of places.flatMap((place) => [place.port, place.sentinelPort, place.httpPort])) {
    const probe = new TcpProxy();
    await open(probe, port, '--port, which needs the nine ports above it too');
    probe.close();
  }
}

/** Resolves when the cluster would survive the loss of any one server. On timeout, rejects with the last error. */
async function untilSafe(places: readonly ServerLocation[]): Promise<void> {
  for (const end = performance.now() + WAIT_MS_MAX; ; await pause(POLL_MS)) {
    try {
      await Promise.all(places.map((place) => pass(place, '/safez')));
      return;
    } catch (error) {
      if (performance.now() > end) throw error;
    }
  }
}
