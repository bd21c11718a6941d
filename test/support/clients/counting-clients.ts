/**
 * Clients that raise a counter each, in pipelines, at one address, and connect again when they are closed. They put up with
 * nothing but that: every reply is the next number, so what was not answered before a close was not done either.
 */
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

import type { Address } from '../../../src/common/address.ts';
import { pause, until } from '../processes/program.ts';
import { commandBytes } from './wire.ts';

const PIPELINES = [1, 1, 8, 40];
const WRONG_MAX = 10;
const THINK_MS = 5;
const REDIAL_MS = 20;

interface Counter {
  readonly key: string;
  readonly address: Address;
  readonly pipeline: number;
  count: number;
}

export class CountingClients {
  /** The first replies that were not the next number. */
  readonly wrong: string[] = [];
  /** The longest wait for a reply. */
  longestMs = 0;
  readonly #counters: readonly Counter[];
  readonly #workers: readonly Promise<void>[];
  readonly #sockets = new Set<Socket>();
  #isOver = false;

  constructor(addresses: readonly Address[]) {
    this.#counters = addresses.flatMap(({ host, port }) =>
      PIPELINES.map((pipeline, at) => ({
        key: `count:${host}:${at}`,
        address: { host, port },
        pipeline,
        count: 0,
      })),
    );
    this.#workers = this.#counters.map((counter) => this.#work(counter));
  }

  get total(): number {
    return this.#counters.reduce((sum, { count }) => sum + count, 0);
  }

  /** Resolves when each has been answered once more. */
  async goOn(): Promise<void> {
    const before = this.#counters.map(({ count }) => count);
    const isRaised = ({ count }: Counter, at: number): boolean => count > (before[at] ?? 0);
    await until('counting', () => this.#counters.every(isRaised), { now: () => this.wrong.join('\n') });
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    for (const socket of this.#sockets) socket.end();
    await Promise.all(this.#workers);
  }

  async #work(counter: Counter): Promise<void> {
    while (!this.#isOver) {
      await this.#converse(counter);
      await pause(REDIAL_MS);
    }
  }

  /** Until the connection ends. */
  #converse(counter: Counter): Promise<void> {
    const socket = connect(counter.address).setNoDelay(true);
    const commands = Buffer.concat(
      Array.from({ length: counter.pipeline }, () => commandBytes('INCR', counter.key)),
    );
    let [open, sentAt] = [0, 0];
    const send = (): void => {
      [open, sentAt] = [counter.pipeline, performance.now()];
      if (socket.writable) socket.write(commands);
    };
    const lines = createInterface({ input: socket, crlfDelay: Infinity }).on('line', (line) => {
      this.#hear(counter, line);
      this.longestMs = Math.max(this.longestMs, performance.now() - sentAt);
      if ((open -= 1) === 0) setTimeout(send, THINK_MS);
    });
    // The close that follows tells.
    lines.on('error', () => undefined);
    socket.on('error', () => undefined).once('connect', send);
    this.#sockets.add(socket);
    return new Promise((resolve) => {
      socket.once('close', () => {
        this.#sockets.delete(socket);
        resolve();
      });
    });
  }

  #hear(counter: Counter, line: string): void {
    if (line !== `:${counter.count + 1}` && this.wrong.length < WRONG_MAX)
      this.wrong.push(`${new Date().toISOString()} ${counter.key} at ${counter.count}: ${line}`);
    if (line.startsWith(':')) counter.count = Number(line.slice(1));
  }
}
