/**
 * Clients that each ask one thing after the other, as fast as they are answered.
 *
 * The same code asks Piazza and those beside it, so what it costs meets all alike; how busy it was is told, because on few
 * processors it takes from those that it measures.
 */
import { Redis } from 'ioredis';

import { SLOTS } from '../../src/common/ids.ts';
import { slotOf } from '../../src/common/slot.ts';
import { ClientConnection } from '../../src/redis/resp/io/client-connection.ts';
import { SIGN } from '../../src/redis/resp/scanner.ts';
import { HOST } from '../support/processes/cluster-processes.ts';
import { pause } from '../support/processes/program.ts';
import { percentile } from './open-load.ts';

/** One client; it asks again when it has its reply. */
export interface Asker {
  ask(): Promise<unknown>;
  end(): void;
}

export interface Rate {
  readonly perSecond: number;
  readonly p50: number;
  readonly p99: number;
  /** Processor time of the clients, all together, of a hundred of one processor. */
  readonly busy: number;
}

export async function closedLoad(askers: readonly Asker[], ms: number): Promise<Rate> {
  // Each has its connections before the clock starts.
  await Promise.all(askers.map((asker) => asker.ask()));
  const latencies: number[] = [];
  const began = performance.now();
  const used = process.cpuUsage();
  const go = async (asker: Asker): Promise<void> => {
    for (let asked = performance.now(); asked < began + ms;) {
      await asker.ask();
      const answered = performance.now();
      latencies.push(answered - asked);
      asked = answered;
    }
  };
  await Promise.all(askers.map(go));
  const took = performance.now() - began;
  const { user, system } = process.cpuUsage(used);
  for (const asker of askers) asker.end();
  return {
    perSecond: (latencies.length * 1_000) / took,
    p50: percentile(latencies, 0.5),
    p99: percentile(latencies, 0.99),
    busy: (user + system) / 10 / took,
  };
}

/** One connection that speaks RESP, one question at a time. */
export class Line {
  readonly #connection: ClientConnection;
  #awaited = 0;
  #settle: (error?: Error) => void = () => undefined;

  constructor(port: number) {
    this.#connection = new ClientConnection(
      { host: HOST, port, keepAliveMs: 0 },
      {
        opened: () => undefined,
        replies: (replies) => this.#onReplies(replies),
        closed: (why) => this.#settle(new Error(why)),
      },
    );
  }

  /** Resolves with the last of so many replies; an error among them rejects. */
  ask(bytes: Buffer, replies = 1): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#awaited = replies;
      this.#settle = (error) => (error === undefined ? resolve() : reject(error));
      this.#connection.send(bytes);
    });
  }

  end(): void {
    this.#connection.close('ended here');
  }

  #onReplies(replies: readonly Buffer[]): void {
    for (const raw of replies) {
      if (raw[0] === SIGN.error) return this.#settle(new Error(raw.toString()));
      this.#awaited -= 1;
      if (this.#awaited === 0) this.#settle();
    }
  }
}

export type PortOf = (key: string) => number;

/** Which slave owns a key, as cluster clients learn it. */
export async function ownersOf(port: number): Promise<PortOf> {
  const client = new Redis({ host: HOST, port });
  const ports = new Array<number>(SLOTS).fill(port);
  for (const [first, last, owner] of await client.cluster('SLOTS'))
    ports.fill(owner?.[1] ?? port, first, last + 1);
  client.disconnect();
  return (key) => ports[slotOf(key)] ?? port;
}

export interface Question {
  /** For a key that is drawn anew each time. */
  readonly bytesOf: (key: string) => Buffer;
  readonly answers: number;
  readonly portOf: PortOf;
  readonly keys: number;
}

/** A client with a connection to each server that it needs. */
export function respAsker({ bytesOf, answers, portOf, keys }: Question): Asker {
  const lines = new Map<number, Line>();
  return {
    ask: () => {
      const key = keyOf(keys);
      const port = portOf(key);
      const line = lines.get(port) ?? new Line(port);
      lines.set(port, line);
      const ask = (): Promise<void> => line.ask(bytesOf(key), answers).catch(again);
      // As client libraries do: nothing was done, so it is asked once more, and took longer.
      const again = (error: Error): Promise<void> => {
        if (!/^-(TRYAGAIN|CLUSTERDOWN)/.test(error.message)) throw error;
        return pause(1).then(ask);
      };
      return ask();
    },
    end: () => {
      for (const line of lines.values()) line.end();
    },
  };
}

export const keyOf = (keys: number): string => `key:${Math.floor(Math.random() * keys)}`;
