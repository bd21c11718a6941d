/** The clients that send the commands of `everyday-works.ts` in RESP. */
import { toolOutput } from '../support/processes/tools.ts';
import { compile } from './c-program.ts';
import type { Contender } from './everyday-contenders.ts';
import { fill } from './filling.ts';
import { redisBenchmark, RUN_MS_MAX } from './redis-benchmark.ts';

/** A client replaces this with a random number of as many digits. */
export const ANY = '__rand_int__';

export const withNumber = (text: string, number: number): string =>
  text.replaceAll(ANY, `${number}`.padStart(ANY.length, '0'));

export interface Load {
  /** For `ROUND_TRIPS`, an argument `;` begins a further command. */
  readonly args: readonly string[];
  /** How each reply begins. Several commands have a beginning each, with `;` between. */
  readonly reply: string;
  readonly connections: number;
  readonly pipeline: number;
  /** Numbers are drawn from so many. */
  readonly keys: number;
  /** The command changes no data. */
  readonly isRead?: boolean;
  /** The command's keys are in different slots. */
  readonly isScattered?: boolean;
}

export interface Done {
  readonly perSecond: number;
  /** In milliseconds. Queues have none. */
  readonly p999?: number;
  /** The client's own processor time for one command. */
  readonly clientMicros?: number;
}

export interface Client {
  /** For the report. */
  readonly name: string;
  canSend(at: Contender, load: Pick<Load, 'args' | 'isScattered'>): boolean;
  send(at: Contender, load: Load, count: number): Promise<Done>;
  /** Sends each of these writes once. */
  fill(at: Contender, commands: readonly (readonly string[])[]): Promise<void>;
}

export const REDIS_BENCHMARK: Client = {
  name: '`redis-benchmark`, which fails at an error',
  canSend: () => true,
  fill,
  async send({ host, port }, { args, connections, pipeline, keys }, requests) {
    const run = { host, port, connections, pipeline, keys, requests, rest: args };
    const { perSecond, p999, busy } = await redisBenchmark(run);
    return { perSecond, p999, clientMicros: (10_000 * busy) / perSecond };
  },
};

let roundTrips: string | undefined;

export const ROUND_TRIPS: Client = {
  name: '`round-trips.c`, which checks every reply',
  canSend: ({ masterPorts }, { isScattered }) => masterPorts === undefined || isScattered !== true,
  fill,
  async send({ host, port, masterPorts = [port], awaitedReplicas = 0 }, load, count) {
    // After a read there is nothing to wait for, so no user would pay for a `WAIT`.
    const awaited = load.isRead === true ? 0 : awaitedReplicas;
    const amounts = [load.connections, load.pipeline, load.keys, count, awaited].map(String);
    const args = [host, masterPorts.join(','), ...amounts, load.reply, ...load.args];
    const out = await toolOutput((roundTrips ??= compile('round-trips')), args, { withinMs: RUN_MS_MAX });
    const [perSecond, p999, clientMicros] = out.split(' ').map(Number);
    return { perSecond, p999, clientMicros };
  },
};
