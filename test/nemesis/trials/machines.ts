/**
 * Machines of `piazza-server` in a room, as the README starts them, each with a network namespace and a disk. One that ends by itself is
 * started again, as systemd would, and that is noted.
 */
import { randomBytes } from 'node:crypto';
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

import { decodeStatus, decodeWhere, type Status } from '../../../src/common/message/admin.ts';
import { pause, programFile } from '../../support/processes/program.ts';
import { runTool, type ToolEnd } from '../../support/processes/tools.ts';
import { Disk, type DiskKind } from '../disk.ts';
import { delayableFlushes, prepareFlushes } from '../flushes.ts';
import { Network } from '../network.ts';
import { type End, type ServerSpec, Server } from '../server.ts';
import { messageOf } from './options.ts';
import { ask, insist } from './pipeline.ts';

export interface Setup {
  /** Beside those that name the machines. */
  readonly options: readonly string[];
  readonly count?: number;
  readonly disk?: DiskKind;
  /** The arguments of a command that runs each server. */
  readonly prefix?: readonly string[];
}

export interface Exit extends End {
  readonly id: string;
}

const PORTS = { port: 6_379, readPort: 16_381 };
export const HTTP_PORT = 6_459;

/** A further address, at which nothing runs at first. */
const SPARE = 'spare';

/** After so many ends in a row systemd gives up, too. */
const RESTARTS_MAX = 5;

const SAFE_MS = 60_000;
const PROBE_MS = 3_000;
const LOOK_MS = 50;

/** After `--drain-timeout` and 8 s more, a program ends itself. */
const STOP_MS = 15_000;

export class Machines {
  /** Between two looks at what it waits for. */
  lookMs = LOOK_MS;
  readonly dir: string;
  readonly network: Network;
  readonly disks: ReadonlyMap<string, Disk>;
  readonly servers: readonly Server[];
  readonly isRing: boolean;
  /** The ends that nobody asked for. */
  readonly exits: Exit[] = [];
  readonly #setup: Setup;
  #restarts = 0;

  private constructor(dir: string, setup: Setup, { network, disks }: Pick<Machines, 'network' | 'disks'>) {
    this.dir = dir;
    this.network = network;
    this.disks = disks;
    this.isRing = setup.options.includes('--partitions');
    this.#setup = setup;
    const ids = [...disks.keys()];
    this.servers = ids.map((id) => new Server(this.#specOf(id, ids), (one, end) => this.#onEnd(one, end)));
  }

  /** They are not started. */
  static async prepare(dir: string, setup: Setup): Promise<Machines> {
    const ids = Array.from({ length: setup.count ?? 3 }, (_, at) => `m${at + 1}`);
    mkdirSync(join(dir, 'logs'));
    writeFileSync(join(dir, 'secret'), randomBytes(32).toString('hex'), { mode: 0o600 });
    const [network] = await Promise.all([Network.open([], [...ids, SPARE]), prepareFlushes(dir)]);
    const disks = new Map<string, Disk>();
    for (const id of ids) disks.set(id, await Disk.make(setup.disk ?? 'plain', join(dir, id)));
    return new Machines(dir, setup, { network, disks });
  }

  #specOf(id: string, all: readonly string[]): ServerSpec {
    const host = this.network.addressOf(id);
    const servers = all.map((one) => this.network.addressOf(one)).join(',');
    const secret = join(this.dir, 'secret');
    return {
      id,
      host,
      ...PORTS,
      program: 'piazza-server',
      dir: join(this.dir, id, 'data'),
      logFile: join(this.dir, 'logs', `${id}.log`),
      prefix: [...this.network.prefixOf(id), ...(this.#setup.prefix ?? [])],
      environment: delayableFlushes(this.dir, id),
      // Its clients come from another machine, without a password.
      options: [
        '--servers',
        servers,
        '--secret-file',
        secret,
        '--protected-mode',
        'no',
        ...this.#setup.options,
      ],
    };
  }

  /** A machine at a new address, which takes the place of that one in its `--servers`. Nobody starts it again. */
  spareFor({ id }: Server): Server {
    const all = this.servers.map((one) => (one.id === id ? SPARE : one.id));
    return new Server(this.#specOf(SPARE, all), (_, end) => this.tell(`the spare ends: ${endText(end)}`));
  }

  #onEnd(server: Server, end: End): void {
    this.exits.push({ id: server.id, ...end });
    this.tell(`${server.id} has ended by itself with ${endText(end)}`);
    this.#restarts += 1;
    if (this.#restarts <= RESTARTS_MAX) server.start();
  }

  /** A line in the story, which is kept with the logs. */
  tell(text: string): void {
    appendFileSync(join(this.dir, 'logs', 'story.txt'), `${new Date().toISOString()} ${text}\n`);
  }

  othersThan(...some: readonly Server[]): readonly [Server, ...Server[]] {
    const [first, ...rest] = this.servers.filter((server) => !some.includes(server));
    if (first === undefined) throw new Error('no machine is left');
    return [first, ...rest];
  }

  /** Those whose addresses occur in it, as in the id of a slave. */
  namedIn(text: string): readonly Server[] {
    return this.servers.filter(({ spec }) => text.includes(spec.host));
  }

  /** Those of them that do not run. */
  start(servers: readonly Server[] = this.servers): void {
    for (const server of servers.filter(({ isUp }) => !isUp)) {
      this.tell(`${server.id} is started`);
      server.start();
    }
  }

  async kill(servers: readonly Server[] = this.servers): Promise<void> {
    this.tell(`killed: ${servers.map(({ id }) => id).join(', ')}`);
    await Promise.all(servers.map((server) => server.kill()));
  }

  async stop(server: Server): Promise<void> {
    this.tell(`${server.id} is told to stop`);
    if (server.isUp) server.signal('SIGTERM');
    if ((await server.endWithin(STOP_MS)) === undefined)
      throw new Error(`${server.id} has not ended ${STOP_MS} ms after SIGTERM`);
  }

  /** `whyNot` is asked until it has no reason; what it throws is one. Fails early if a server no longer starts. */
  async until(what: string, whyNot: () => Promise<string | undefined>, withinMs = SAFE_MS): Promise<void> {
    for (const deadline = performance.now() + withinMs; ; await pause(this.lookMs)) {
      const why = await whyNot().catch(messageOf);
      if (why === undefined) return this.tell(what);
      const last = this.exits.at(-1);
      if (last !== undefined && this.#restarts > RESTARTS_MAX)
        throw new Error(`not ${what}: ${last.id} ends at every start, last with ${endText(last)}`);
      if (performance.now() > deadline) throw new Error(`not ${what} within ${withinMs} ms: ${why}`);
    }
  }

  /** Until `/safez` is content at each. */
  async untilSafe(withinMs = SAFE_MS): Promise<void> {
    const whyNot = async (): Promise<string | undefined> => {
      for (const { id, spec } of this.servers) {
        const signal = AbortSignal.timeout(PROBE_MS);
        const response = await fetch(`http://${spec.host}:${HTTP_PORT}/safez`, { signal });
        const text = await response.text();
        if (!response.ok) return `${id} says: ${text.trim()}`;
      }
      return undefined;
    };
    await this.until('safe', whyNot, withinMs);
    this.#restarts = 0;
  }

  /** Undefined if it gives none at this moment. */
  async statusAt({ spec }: Server): Promise<Status | undefined> {
    const heard = await ask(spec, 'PIAZZA', 'STATUS');
    return heard.kind === 'answer' ? decodeStatus(String(heard.answer)) : undefined;
  }

  leaderIn({ machines = [] }: Status): Server | undefined {
    const leading = machines.find(({ servers }) => servers.some(({ state }) => state === 'leads'));
    return this.namedIn(leading?.address ?? '')[0];
  }

  /** The master of this key, and then its followers. */
  async membersOf(key: string): Promise<readonly [Server, ...Server[]]> {
    let members: readonly Server[] = [];
    await this.until(`told who has ${key}`, async () => {
      const [asked] = this.othersThan(...this.servers.filter(({ isUp }) => !isUp));
      const [reply] = await insist(asked.spec, [['PIAZZA', 'WHERE', key]]);
      const { owner, copies = [] } = decodeWhere(String(reply)) ?? {};
      members = owner === undefined ? [] : [owner, ...copies].flatMap((id) => this.namedIn(id));
      return members[0]?.isUp === true ? undefined : String(reply);
    });
    return members as [Server, ...Server[]]; // The first one runs.
  }

  /** Runs `piazza-client`. */
  client({ spec }: Server, ...args: readonly string[]): Promise<ToolEnd> {
    const target = ['--connect', `${spec.host}:${spec.port}`];
    return runTool(process.execPath, [programFile('piazza-client'), ...target, ...args]);
  }

  /** Ends the servers, copies their logs and directories to a place that stays, and names it. */
  async keep(name: string, what: 'logs' | 'all' = 'all'): Promise<string> {
    await this.kill();
    const kept = mkdtempSync(join(tmpdir(), `piazza-nemesis-kept-${name}-`));
    const filter = (path: string): boolean => basename(path) !== 'ballast' && !statSync(path).isSocket();
    if (what === 'all') cpSync(this.dir, kept, { recursive: true, filter });
    else cpSync(join(this.dir, 'logs'), join(kept, 'logs'), { recursive: true });
    return kept;
  }
}

export const endText = ({ status, signal }: End): string => signal ?? `status ${status}`;
