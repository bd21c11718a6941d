/** The course of the trial: starts machines and clients, strikes the master's machine again and again, and gives the verdict. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import { messageOf } from '../../../src/common/util/thrown.ts';
import { DRIVER, Network } from '../../nemesis/network.ts';
import { PiazzaServer, removeAll } from '../../support/processes/piazza-servers.ts';
import { pause, until } from '../../support/processes/program.ts';
import { tell } from '../tell.ts';
import { isInstalled, libraries, plainClientOf, type Site } from './clients.ts';
import { type Blow, printReport, type Round } from './report.ts';
import { SocketIo } from './socket-io.ts';
import { Tally } from './tally.ts';

export interface Plan {
  readonly kills: number;
  readonly silences: number;
  /** The names of the libraries to try. Undefined: all. */
  readonly only: readonly string[] | undefined;
}

const MACHINES = ['a', 'b', 'c'];
const PASSWORD = 'for-the-master';

/** So that strikes fall at any moment between two heartbeats. */
const QUIET_MS_MAX = 400;

/** Returns whether all went as it must. */
export async function runTrial(plan: Plan): Promise<boolean> {
  const trial = new Trial(await Network.open(MACHINES, []));
  try {
    await trial.start(plan.only);
    const blows = [...Array<Blow>(plan.kills).fill('kill'), ...Array<Blow>(plan.silences).fill('silence')];
    for (const blow of blows) await trial.strike(blow);
    return await trial.judge();
  } catch (error) {
    console.log(`${trial.story}\n\nFAILED: ${messageOf(error)}`);
    return false;
  } finally {
    await trial.close();
  }
}

class Trial {
  readonly #network: Network;
  readonly #site: Site;
  readonly #plain = new Map<PiazzaServer, Tally>();
  readonly #libraries: Tally[] = [];
  readonly #rounds: Round[] = [];
  #socketIo: SocketIo | undefined;
  /** As the last failover has left it. */
  #master: PiazzaServer | undefined;

  constructor(network: Network) {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-trial-'));
    const [secret, password] = [join(dir, 'secret'), join(dir, 'password')];
    writeFileSync(secret, randomBytes(32).toString('base64'), { mode: 0o600 });
    writeFileSync(password, PASSWORD, { mode: 0o600 });
    const servers = MACHINES.map((id) => new PiazzaServer(network.addressOf(id), network.prefixOf(id)));
    const list = servers.map(({ host }) => host).join(',');
    for (const server of servers)
      server.args = ['--servers', list, '--secret-file', secret, '--password-file', password];
    this.#network = network;
    this.#site = { servers, password: PASSWORD, dir };
  }

  get story(): string {
    const heard = this.#tallies.map(({ name, errors }) => `${name}: ${[...errors.keys()].join('; ')}`);
    return [...this.#site.servers.map(({ program }) => program.tail), ...heard].join('\n');
  }

  get #tallies(): readonly Tally[] {
    return [...this.#plain.values(), ...this.#libraries];
  }

  async start(only: Plan['only']): Promise<void> {
    const site = this.#site;
    const isWanted = (name: string): boolean => only?.includes(name) ?? true;
    const wanted = libraries.filter(({ name }) => isWanted(name));
    const missing = wanted.filter((library) => !isInstalled(library)).map(({ name }) => name);
    await Promise.all(site.servers.map((server) => server.start()));
    await this.#untilSafe();
    for (const library of wanted.filter(({ name }) => !missing.includes(name))) {
      const tally = new Tally(library.name, library.isReader);
      library.start(site, tally);
      this.#libraries.push(tally);
      await untilGoneOn([tally]);
    }
    for (const server of site.servers)
      this.#plain.set(server, plainClientOf(server, PASSWORD, `plain-${this.#idOf(server)}`));
    if (isWanted('Socket.IO')) this.#socketIo = await SocketIo.start(site);
    if (isWanted('Socket.IO') && this.#socketIo === undefined) missing.push('Socket.IO');
    if (missing.length > 0) tell(`not installed, so left out: ${missing.join(', ')}`);
    await this.#untilWhole();
  }

  async strike(blow: Blow): Promise<void> {
    await pause(Math.random() * QUIET_MS_MAX);
    const { servers } = this.#site;
    const victim = await masterAt(servers);
    if (this.#master !== undefined && this.#master !== victim)
      throw new Error(`the master has moved from ${this.#master.host} to ${victim.host} without need`);
    const others = servers.filter((server) => server !== victim);
    for (const [server, tally] of this.#plain) tally.isSheltered = server !== victim;
    const struckAt = Date.now();
    const undo = await (blow === 'kill' ? victim.kill() : this.#silence(victim));
    const survivors = this.#tallies.filter((tally) => tally !== this.#plain.get(victim));
    const pausesMs = await untilGoneOn(survivors, struckAt);
    this.#rounds.push({ blow, pausesMs });
    tell(`${blow} of ${this.#idOf(victim)}, pauses in ms: ${textOf(pausesMs)}`);
    this.#master = await masterAt(others);
    await this.#socketIo?.untilTogether(others);
    await victim.kill();
    await undo?.();
    await victim.start();
    await this.#untilWhole();
  }

  async judge(): Promise<boolean> {
    const { host, port } = await masterAt(this.#site.servers);
    const redis = new Redis({ host, port, password: PASSWORD });
    for (const tally of this.#tallies) await tally.verify(redis);
    redis.disconnect();
    return printReport(this.#rounds, this.#tallies);
  }

  async close(): Promise<void> {
    await removeAll(this.#site.servers);
    rmSync(this.#site.dir, { recursive: true });
  }

  #idOf(server: PiazzaServer): string {
    return MACHINES[this.#site.servers.indexOf(server)] ?? '';
  }

  /** It hears nobody, and nobody hears it. */
  #silence(victim: PiazzaServer): Promise<() => Promise<void>> {
    const id = this.#idOf(victim);
    const others = [DRIVER, ...MACHINES.filter((other) => other !== id)];
    return this.#network.drop([{ at: id, from: others }, ...others.map((at) => ({ at, from: [id] }))]);
  }

  async #untilWhole(): Promise<void> {
    await this.#untilSafe();
    await untilGoneOn(this.#tallies);
    await this.#socketIo?.untilTogether(this.#site.servers);
  }

  async #untilSafe(): Promise<void> {
    let said = '';
    const isSafe = async (): Promise<boolean> => {
      const replies = await Promise.all(this.#site.servers.map((server) => server.get('/safez')));
      said = replies.map(({ text }) => text.trim()).join('; ');
      return replies.every(({ status }) => status === 200);
    };
    await until('safe', isSafe, { now: () => said });
  }
}

/** Resolves when each has had a round acknowledged that began after now, with the time since `from`. */
async function untilGoneOn(
  tallies: readonly Tally[],
  from = Date.now(),
): Promise<ReadonlyMap<string, number>> {
  const since = Date.now();
  const stuck = (): readonly string[] =>
    tallies.filter((tally) => tally.servedAfter(since) === undefined).map(({ name }) => name);
  await until('every client served', () => stuck().length === 0, {
    now: () => `stuck: ${stuck().join(', ')}`,
  });
  return new Map(tallies.map((tally) => [tally.name, (tally.servedAfter(since) ?? from) - from]));
}

const textOf = (timesMs: ReadonlyMap<string, number>): string =>
  [...timesMs].map(([name, ms]) => `${name} ${ms}`).join(', ');

/** The Sentinels of these machines must agree on it. */
async function masterAt(servers: readonly PiazzaServer[]): Promise<PiazzaServer> {
  const named = await Promise.all(servers.map((server) => server.namedMaster()));
  const master = servers.find(({ host, port }) => named.every((name) => name === `${host}:${port}`));
  if (master === undefined) throw new Error(`the Sentinels name ${named.join(', ')}`);
  return master;
}
