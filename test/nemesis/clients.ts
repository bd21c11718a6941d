/**
 * The clients of a cluster under attack, each asking one thing after the other, all of them in one history.
 *
 *     gateway    a connection to a gateway, which finds the slaves; when it fails, one to the next gateway
 *     cluster    connections to slaves, following MOVED by itself
 *     library    Piazza's own library
 *     cache      under `maxmemory`: writes new keys at a gateway, and asks again and again whether they are still there
 *     copy       READONLY connections to slaves: reads that may be older, where copies are not as good as owners
 */
import { PiazzaClient, PiazzaError } from '../../src/client/index.ts';
import { below, prng, type Prng } from '../../src/common/util/prng.ts';
import { type Replication, traits } from '../../src/common/replication.ts';
import { slotOf } from '../../src/common/slot.ts';
import { replyOf } from '../judge/answer.ts';
import { isRead, keysOf } from '../judge/command-facts.ts';
import type { Answer } from '../judge/history.ts';
import { lookAtStream, StreamClient } from '../judge/stream-client.ts';
import { pause } from '../support/processes/program.ts';
import type { Cluster } from './cluster.ts';
import type { Heard, History } from './history.ts';
import { hostNameOf } from './name-service.ts';
import { codeOf, RespClient } from './resp-client.ts';
import type { ServerSpec } from './server.ts';
import type { Workload } from './workload.ts';

type Ask = (command: readonly string[]) => Promise<Heard>;

interface Client {
  readonly name: string;
  /** A name for each connection, where it matters which one was asked; left out: the client's. */
  readonly connection?: () => string;
  readonly ask: Ask;
  /** The copy that the next question goes to. */
  readonly copy?: () => string;
  /** Left out: the workload says what it asks. */
  readonly next?: (random: Prng) => readonly string[];
  end(): void;
}

const COUNTS = { gateway: 6, cluster: 6, library: 2, copy: 3 } as const;

/** Of the `recent` keys of a client, some are still there under a bound of a few megabytes. */
const CACHE = { clients: 3, value: 'c'.repeat(16_384), recent: 200 } as const;

/** Above what the gateway gives itself (3 s), so that its own reply comes first where there is one. */
const PATIENCE_MS = 5_000;

const THINK_MIN_MS = 4;
const THINK_MAX_MS = 24;

/** Who was refused waits a little, as a client would. */
const REFUSED_MS = 50;

const STREAMS = ['stream0', 'stream1', 'stream2'];
const STREAM_SHARE = 0.15;

/** Every third entry is so long that a reply with it is kept only until it has arrived (E10). */
const LONG_EVERY = 3;
const LONG_BYTES = 1_100;

const HOPS_MAX = 5;

/** A reader of copies goes to another slave now and then. */
const COPY_READS = 20;

/** How long one key may take to be read when all is well again. */
const LAST_READ_MS = 30_000;

const LAST_READ_WORKERS = 8;

export interface LoadPlan {
  readonly cluster: Cluster;
  readonly history: History;
  readonly workload: Workload;
  readonly seed: number;
  readonly replication: Replication;
  readonly isCache: boolean;
}

export class Clients {
  readonly #plan: LoadPlan;
  readonly #clients: Client[] = [];
  #workers: readonly Promise<void>[] = [];
  #isStopping = false;
  #entries = 0;

  constructor(plan: LoadPlan) {
    this.#plan = plan;
    const { seed, cluster } = plan;
    const slaves = [...cluster.slaves.values()].map((slave) => slave.spec);
    for (const [kind, count] of Object.entries(COUNTS))
      for (let number = 1; number <= count; number += 1) {
        const name = `${kind}-${number}`;
        const random = prng(seed + this.#clients.length + 1);
        if (kind === 'gateway') this.#clients.push(gatewayClient(name, gatewaysFrom(cluster, number)));
        else if (kind === 'cluster') this.#clients.push(clusterClient(name, cluster, random));
        else if (kind === 'library')
          this.#clients.push(libraryClient(name, [...gatewaysFrom(cluster, number), ...slaves]));
        else this.#clients.push(copyReader(name, slaves, random));
      }
    if (plan.isCache)
      for (let number = 1; number <= CACHE.clients; number += 1)
        this.#clients.push(cacheClient(`cache-${number}`, gatewaysFrom(cluster, number)));
  }

  start(): void {
    this.#workers = this.#clients.map((client, number) =>
      this.#work(client, prng(this.#plan.seed + 1_000 + number)),
    );
  }

  /** Lets what is under way end. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#workers);
    for (const client of this.#clients) client.end();
  }

  /** Reads every key that was ever used, through a gateway and at its owner; answers with what could not be read. */
  async readAll(): Promise<readonly string[]> {
    const { cluster, workload, seed } = this.#plan;
    const unread: string[] = [];
    const looks = [...workload.looks, ...STREAMS.map(lookAtStream)];
    const reader = async (number: number): Promise<void> => {
      const both = [
        gatewayClient(`last-gateway-${number}`, gatewaysFrom(cluster, number)),
        clusterClient(`last-cluster-${number}`, cluster, prng(seed + number)),
      ];
      for (let look = looks.pop(); look !== undefined; look = looks.pop())
        for (const client of both) {
          const why = await this.#readAtLast(client, look);
          if (why !== undefined) unread.push(`${look.join(' ')} by ${client.name}: ${why}`);
        }
      for (const client of both) client.end();
    };
    await Promise.all(Array.from({ length: LAST_READ_WORKERS }, (_, number) => reader(number + 1)));
    return unread;
  }

  async #readAtLast(client: Client, command: readonly string[]): Promise<string | undefined> {
    const deadline = performance.now() + LAST_READ_MS;
    for (;;) {
      const heard = await this.#plan.history.record({ client: () => client.name, command }, client.ask);
      if (heard.kind === 'answer') return undefined;
      if (performance.now() > deadline) return heard.why;
      await pause(REFUSED_MS);
    }
  }

  #entryValue(): string {
    const number = (this.#entries += 1);
    return `v${number}`.padEnd(number % LONG_EVERY === 0 ? LONG_BYTES : 0, '.');
  }

  async #work(client: Client, random: Prng): Promise<void> {
    const { workload } = this.#plan;
    const key = STREAMS[this.#clients.indexOf(client) % STREAMS.length] ?? '';
    const stream = new StreamClient(key, client.name, random, () => this.#entryValue());
    const isWriter = client.copy === undefined && client.next === undefined;
    const other = (): readonly string[] =>
      client.next?.(random) ?? (isWriter ? workload.next() : workload.nextRead());
    while (!this.#isStopping) {
      const isOnStream = isWriter && random.next() < STREAM_SHARE;
      const command = isOnStream ? stream.next() : other();
      const heard = await this.#operate(client, command);
      if (isOnStream && heard.kind === 'answer') stream.hear(command, heard.answer);
      const thinkMs = THINK_MIN_MS + below(random, THINK_MAX_MS - THINK_MIN_MS);
      await pause(heard.kind === 'answer' ? thinkMs : REFUSED_MS);
    }
  }

  async #operate(client: Client, command: readonly string[]): Promise<Heard> {
    const { history, workload, replication } = this.#plan;
    const connection = client.connection ?? ((): string => client.name);
    const copy = client.copy?.();
    // Where every member answers strongly, its reply is judged like any other.
    const at = copy === undefined || traits[replication].isReadAnywhere ? {} : { copy };
    const heard = await history.record({ client: connection, command, ...at }, client.ask);
    if (heard.kind === 'unknown' && !isRead(command)) workload.leftOpen(command);
    return heard;
  }
}

/** All gateways. Each client begins with another one. */
function gatewaysFrom({ gateways: specs }: Cluster, number: number): readonly ServerSpec[] {
  const first = number % specs.length;
  return [...specs.slice(first), ...specs.slice(0, first)];
}

function gatewayClient(name: string, gateways: readonly ServerSpec[]): Client {
  const connection = new RespClient(gateways);
  return {
    name,
    ask: (command) => connection.ask(command, PATIENCE_MS),
    end: () => connection.end(),
  };
}

function cacheClient(name: string, gateways: readonly ServerSpec[]): Client {
  let written = 0;
  const next = (random: Prng): readonly string[] =>
    written === 0 || below(random, 3) === 0
      ? ['SET', `${name}:${(written += 1)}`, CACHE.value, 'PX', '3600000']
      : ['EXISTS', `${name}:${written - below(random, Math.min(written, CACHE.recent))}`];
  return { ...gatewayClient(name, gateways), next };
}

/** Knows slots by what it was told; goes anywhere with those of which it knows nothing. */
function clusterClient(name: string, cluster: Cluster, random: Prng): Client {
  const addresses = [...cluster.slaves.values()].map(({ spec }) => addressOf(spec));
  const slaves = [...cluster.slaves.values(), ...cluster.visitors].map(({ spec }) => spec);
  const connections = new Map(slaves.map((spec) => [addressOf(spec), new RespClient([spec])]));
  const byName = new Map(slaves.map((spec) => [`${hostNameOf(spec.id)}:${spec.port}`, addressOf(spec)]));
  const addressIn = (moved: string): string => {
    const named = moved.split(' ')[2] ?? '';
    return byName.get(named) ?? named;
  };
  const owners = new Map<number, string>();
  const ask: Ask = async (command) => {
    const slot = slotOf(keysOf(command)[0] ?? '');
    let to = owners.get(slot) ?? addresses[below(random, addresses.length)] ?? '';
    for (let hops = 0; ; hops += 1) {
      const heard = (await connections.get(to)?.ask(command, PATIENCE_MS)) ?? unknownAddress(to);
      const moved = heard.kind === 'refused' && codeOf(heard.why) === 'MOVED';
      if (!moved) {
        // Whoever did not answer may have lost its slots: next time somebody else is asked.
        if (heard.kind === 'answer') owners.set(slot, to);
        else owners.delete(slot);
        return heard;
      }
      to = addressIn(heard.why);
      owners.set(slot, to);
      if (hops >= HOPS_MAX) return heard;
    }
  };
  return { name, ask, end: () => connections.forEach((connection) => connection.end()) };
}

const unknownAddress = (to: string): Heard => {
  throw new Error(`a client was sent to ${to}, where there is no slave`);
};

const addressOf = ({ host, port }: ServerSpec): string => `${host}:${port}`;

function libraryClient(name: string, contacts: readonly ServerSpec[]): Client {
  const connecting = PiazzaClient.connect({
    addresses: contacts.map(addressOf),
    timeoutMs: PATIENCE_MS,
    lazy: true,
  });
  const ask: Ask = async (command) => {
    const client = await connecting;
    try {
      const purpose = isRead(command) ? 'read' : 'write';
      const reply: Answer = replyOf(await client.command(command, { purpose }));
      return { kind: 'answer', answer: reply };
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      return { kind: error.definite ? 'refused' : 'unknown', why: `${error.code} ${error.message}` };
    }
  };
  return { name, ask, end: () => void connecting.then((client) => client.close()) };
}

function copyReader(name: string, slaves: readonly ServerSpec[], random: Prng): Client {
  const connections = slaves.map((spec) => ({
    spec,
    connection: new RespClient([{ ...spec, port: spec.readPort }], ['READONLY']),
  }));
  let reads = 0;
  let current = connections[0];
  const turn = (): string => {
    if (reads % COPY_READS === 0) current = connections[below(random, connections.length)];
    reads += 1;
    return current?.spec.id ?? '';
  };
  const ask: Ask = (command) =>
    current?.connection.ask(command, PATIENCE_MS) ??
    Promise.resolve({ kind: 'refused', why: 'nobody to ask' });
  return {
    name,
    ask,
    connection: () => `${name}.${current?.connection.opened ?? 0}`,
    copy: turn,
    end: () => connections.forEach(({ connection }) => connection.end()),
  };
}
