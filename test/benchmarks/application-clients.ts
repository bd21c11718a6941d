/** The clients of `applications.ts`. They work for a given time, check every reply, and fail at the first wrong one. */
import { Queue, Worker } from 'bullmq';
import { type Command, Redis } from 'ioredis';

import { ClientConnection } from '../../src/redis/resp/io/client-connection.ts';
import { closedLoad } from './closed-load.ts';

/** A server that has not answered this long after the end of a round has failed. */
const OVERTIME_MS_MAX = 60_000;

export interface Target {
  readonly host: string;
  readonly port: number;
  /** Clients send `WAIT` for this many replicas after each round trip. */
  readonly awaitedReplicas?: number;
}

/** A command in RESP, and the pattern of its reply. */
export interface Step {
  readonly text: string;
  readonly reply: RegExp;
}

/** The arguments must be ASCII. Joining strings leaves the servers more processor time than `encodeCommand` would. */
export function step(reply: RegExp, ...args: readonly string[]): Step {
  let text = `*${args.length}\r\n`;
  for (const arg of args) text += `$${arg.length}\r\n${arg}\r\n`;
  return { text, reply };
}

/** A connection that makes one round trip at a time. */
class CheckingClient {
  readonly #connection: ClientConnection;
  readonly #wait: readonly Step[];
  #steps: readonly Step[] = [];
  #answered = 0;
  #settle: (error?: Error) => void = () => undefined;

  constructor({ host, port, awaitedReplicas: count }: Target) {
    this.#wait = count === undefined ? [] : [step(new RegExp(`^:${count}\r`), 'WAIT', `${count}`, '0')];
    this.#connection = new ClientConnection(
      { host, port, keepAliveMs: 0 },
      {
        opened: () => undefined,
        replies: (replies) => this.#onReplies(replies),
        closed: (why) => this.#settle(new Error(why)),
      },
    );
  }

  ask(steps: readonly Step[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#steps = steps.concat(this.#wait);
      this.#answered = 0;
      this.#settle = (error) => (error === undefined ? resolve() : reject(error));
      this.#connection.send(Buffer.from(this.#steps.map(({ text }) => text).join(''), 'latin1'));
    });
  }

  end(): void {
    this.#connection.close('ended here');
  }

  #onReplies(replies: readonly Buffer[]): void {
    for (const raw of replies) {
      const text = raw.toString('latin1');
      const isRight = this.#steps.at(this.#answered++)?.reply.test(text) ?? false;
      if (!isRight) return this.#settle(new Error(`unexpected reply ${JSON.stringify(text.slice(0, 200))}`));
    }
    if (this.#answered === this.#steps.length) this.#settle();
  }
}

async function inTime<Result>(work: Promise<Result>, ms: number): Promise<Result> {
  let timer: NodeJS.Timeout | undefined;
  const overdue = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error('no reply in time')), ms + OVERTIME_MS_MAX);
  });
  return Promise.race([work, overdue]).finally(() => clearTimeout(timer));
}

export async function askOnce(at: Target, steps: readonly Step[]): Promise<void> {
  const client = new CheckingClient(at);
  await inTime(client.ask(steps), 0).finally(() => client.end());
}

export interface Done {
  /** All operations of the run, including those before the clock started. */
  readonly count: number;
  readonly perSecond: number;
}

export interface RoundTrips {
  readonly clients: number;
  /** How many operations a round trip counts for. */
  readonly operations: number;
  readonly next: () => readonly Step[];
}

export async function runRoundTrips(at: Target, load: RoundTrips, ms: number): Promise<Done> {
  const clients = Array.from({ length: load.clients }, () => new CheckingClient(at));
  let count = 0;
  const askers = clients.map((client) => ({
    ask: () => client.ask(load.next()).then(() => (count += load.operations)),
    end: () => undefined,
  }));
  try {
    const { perSecond } = await inTime(closedLoad(askers, ms), ms);
    return { count, perSecond: perSecond * load.operations };
  } finally {
    for (const client of clients) client.end();
  }
}

/**
 * Holds the reply to each script back until a later `WAIT` has returned. `WAIT` blocks its connection, so only one is
 * under way, and the next one covers all scripts that were sent meanwhile.
 */
function waitAfterScripts(client: Redis, replicas: number): void {
  const send = client.sendCommand.bind(client);
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<unknown> | undefined;
  const wait = async (): Promise<void> => {
    await last;
    await new Promise(setImmediate);
    next = undefined;
    last = client.wait(replicas, 0);
    if ((await last) !== replicas) throw new Error('WAIT has not reached all replicas');
  };
  client.sendCommand = (command: Command, stream) => {
    const isScript = command.name === 'evalsha';
    const reply = send(command, stream);
    return isScript ? Promise.all([reply, (next ??= wait())]).then(([result]) => result) : reply;
  };
}

function connect({ host, port, awaitedReplicas }: Target): Redis {
  // BullMQ's workers require `null` here.
  const client = new Redis({ host, port, maxRetriesPerRequest: null });
  if (awaitedReplicas !== undefined) waitAfterScripts(client, awaitedReplicas);
  return client;
}

/** How many jobs the worker takes at a time. */
const CONCURRENCY = 50;

interface Jobs {
  /** Those beyond `CONCURRENCY` wait in the queue, as a backlog. */
  readonly underWay: number;
  readonly ms: number;
}

/**
 * Adds a job whenever one is completed, until the time is over. Every job must be completed exactly once.
 *
 * A worker first fetches its jobs one by one, and then completes them in bursts. So the clock starts at the first
 * completion, and stops after a multiple of `CONCURRENCY` more.
 */
function completeJobs(queue: Queue, worker: Worker, { underWay, ms }: Jobs): Promise<Done> {
  const open = new Set<number>();
  let [count, completed, began] = [0, 0, 0];
  let perSecond: number | undefined;
  const noteCompletion = (): void => {
    if (completed === 0) began = performance.now();
    const tookMs = performance.now() - began;
    if (tookMs > ms && completed % CONCURRENCY === 0) perSecond ??= (1_000 * completed) / tookMs;
    completed += 1;
  };
  return new Promise((resolve, reject) => {
    const add = (): void => {
      open.add((count += 1));
      queue.add('job', { number: count }, { removeOnComplete: true }).catch(reject);
    };
    queue.on('error', reject);
    worker.on('error', reject).on('failed', (_, error) => reject(error));
    worker.on('completed', ({ data }: { data: { number: number } }) => {
      noteCompletion();
      if (!open.delete(data.number)) reject(new Error(`job ${data.number} was not under way`));
      else if (perSecond === undefined) add();
      else if (open.size === 0) resolve({ count, perSecond });
    });
    while (count < underWay) add();
  });
}

export async function runQueue(at: Target, jobs: Jobs): Promise<Done> {
  const [adding, working] = [connect(at), connect(at)];
  // Kvrocks calls itself Redis 4, which BullMQ would refuse without trying.
  const options = { skipVersionCheck: true };
  const name = `applications-${jobs.underWay}`;
  const queue = new Queue(name, { connection: adding, ...options });
  const worker = new Worker(name, () => Promise.resolve(), {
    connection: working,
    concurrency: CONCURRENCY,
    ...options,
  });
  try {
    await inTime(Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]), 0);
    return await inTime(completeJobs(queue, worker, jobs), jobs.ms);
  } finally {
    await Promise.allSettled([worker.close(true), queue.close()]);
    for (const client of [adding, working]) client.disconnect();
  }
}
