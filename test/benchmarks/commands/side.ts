/** A store that is timed: its one client, and the processor time of its servers. */
import { decodeReply } from '../../../src/redis/resp/decoder.ts';
import { ClientConnection } from '../../../src/redis/resp/io/client-connection.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { times } from '../../comparison/dice.ts';
import { type Args, beginningOf } from '../../support/clients/bulk-client.ts';
import { threadsMsOf } from '../../support/processes/processor-time.ts';
import { pause } from '../../support/processes/program.ts';
import { type Data, PASS_MAX } from './data.ts';
import type { Work } from './works.ts';

const PIPELINE = 64;
/** A pass grows while it is shorter than this. Until it fills a pipeline, it may take longer. */
const SHORT_PASS_MS = { filling: 150, full: 20 };
const MINUS = 0x2d;

/** Servers count as idle when they use less than a quarter of a processor for this long. */
const IDLE_MS = 60;

export interface Servers {
  readonly host: string;
  readonly port: number;
  readonly pids: readonly number[];
  end(): unknown;
}

export class Side {
  readonly servers: Servers;
  readonly #connection: ClientConnection;
  #replies: Buffer[] = [];
  #awaited: { count: number; resolve(): void; reject(error: Error): void } | undefined;
  /** Above the ids and times in the data. */
  #unique = 1_000_000;
  /** How often the last work was repeated in a pass. */
  #pass: { work: Work; data: Data; count: number } | undefined;

  constructor(servers: Servers) {
    this.servers = servers;
    this.#connection = new ClientConnection(
      { host: servers.host, port: servers.port, keepAliveMs: 0 },
      {
        opened: () => undefined,
        replies: (replies) => {
          if (this.#replies.push(...replies) === this.#awaited.count) this.#awaited.resolve();
        },
        closed: (why) => this.#awaited?.reject(new Error(why)),
      },
    );
  }

  /** Sends the commands in pipelines, and returns the last reply. Throws the first error, but only after all have run. */
  async run(commands: readonly Args[], length = PIPELINE): Promise<Buffer | undefined> {
    let error: string | undefined;
    for (let first = 0; first < commands.length; first += length) {
      const part = commands.slice(first, first + length);
      this.#replies = [];
      this.#connection.send(Buffer.concat(part.map(encodeCommand)));
      await new Promise<void>((resolve, reject) => (this.#awaited = { count: part.length, resolve, reject }));
      const at = this.#replies.findIndex((reply) => reply[0] === MINUS);
      if (at !== -1) error ??= `${String(part[at][0])}: ${beginningOf(this.#replies[at])}`;
    }
    if (error !== undefined) throw new Error(error);
    return this.#replies.at(-1);
  }

  async knows(name: string | Buffer): Promise<boolean> {
    return !String(await this.run([['COMMAND', 'INFO', name]])).startsWith('*1\r\n$-1');
  }

  get #usedMs(): number {
    return this.servers.pids.reduce((sum, pid) => sum + threadsMsOf(pid), 0);
  }

  /** Checkpoints and indexing follow writes, and must not count for the next work. */
  async untilIdle(msMax: number): Promise<void> {
    for (let left = msMax; left > 0; left -= IDLE_MS) {
      const before = this.#usedMs;
      await pause(IDLE_MS);
      if (this.#usedMs - before < IDLE_MS / 4) return;
    }
  }

  /** Repeats the work for about this long, and returns the processor time of one timed step, in microseconds. */
  async time(work: Work, data: Data, ms: number): Promise<number> {
    if (this.#pass?.work !== work || this.#pass.data !== data) this.#pass = { work, data, count: 1 };
    const [pass, end] = [this.#pass, performance.now() + ms];
    let [usedMs, count] = [0, 0];
    do {
      const began = performance.now();
      usedMs += await this.#runPass(work, data, pass.count);
      count += pass.count;
      const shortMs = pass.count < PIPELINE ? SHORT_PASS_MS.filling : SHORT_PASS_MS.full;
      if (performance.now() - began < shortMs) pass.count = Math.min(PASS_MAX, 4 * pass.count);
    } while (performance.now() < end);
    return (1_000 * usedMs) / count;
  }

  async #runPass({ name, before, timed, after }: Work, data: Data, count: number): Promise<number> {
    const dump = name.includes('$dump') && decodeReply(await this.run([['DUMP', `${data.size}:hash:0`]]));
    const words = times(count, (place) => ({ ...data.wordsAt(place, (this.#unique += 1)), dump }));
    const made = [...new Set([before, timed].join(',').match(/@new2?/g))].map((key) => ['DEL', key]);
    const [first, second, third] = [before, timed, [...after, ...made]].map((step) =>
      words.flatMap((one) => data.commandsOf(step, one)),
    );
    try {
      await this.run(first);
      const usedMs = this.#usedMs;
      await this.run(second, PIPELINE * timed.length);
      return this.#usedMs - usedMs;
    } finally {
      await this.run(third);
    }
  }

  async end(): Promise<void> {
    this.#connection.close('the benchmark is over');
    await this.servers.end();
  }
}
