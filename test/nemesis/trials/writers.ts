/** Clients that write without a rest, two at each of some machines: one small values, and one values that fill several packets. */
import { pause } from '../../support/processes/program.ts';
import { RespClient } from '../resp-client.ts';
import type { Server } from '../server.ts';
import { insist } from './pipeline.ts';

const VALUE_BYTES = [10, 4_000];

/** It leaves the processors to the servers. */
const GAP_MS = 5;

/** Far above `--request-timeout`. */
const REPLY_MS = 20_000;

export const NO_REPLY = 'no answer in time';

export interface Failed {
  readonly atMs: number;
  readonly why: string;
}

export class Writers {
  readonly failures: Failed[] = [];
  /** Each key is written once. */
  readonly acknowledged = new Map<string, string>();
  /** For each writer, when its writes were acknowledged. */
  readonly #times: number[][] = [];
  readonly #done: Promise<unknown>;
  #isOver = false;

  constructor(servers: readonly Server[]) {
    this.#done = Promise.all(
      servers.flatMap((server) => VALUE_BYTES.map((bytes) => this.#write(server, bytes))),
    );
  }

  async #write({ id, spec }: Server, bytes: number): Promise<void> {
    const client = new RespClient([spec]);
    const times: number[] = [];
    this.#times.push(times);
    for (let turn = 0; !this.#isOver; turn += 1) {
      const [key, value] = [`written:${id}:${bytes}:${turn}.`, `${turn}`.padEnd(bytes, '.')];
      const heard = await client.ask(['SET', key, value], REPLY_MS);
      if (heard.kind === 'answer') {
        times.push(performance.now());
        this.acknowledged.set(key, value);
      } else this.failures.push({ atMs: performance.now(), why: heard.why });
      await pause(GAP_MS);
    }
    client.end();
  }

  /** Resolves when each has the outcome of its last write. */
  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#done;
  }

  /** Of all together, in writes a second. */
  rateBetween(fromMs: number, toMs: number): number {
    const count = this.#times.flat().filter((at) => at >= fromMs && at < toMs).length;
    return (1_000 * count) / (toMs - fromMs);
  }

  /** The longest time for which one of them got no `OK`. */
  pauseBetween(fromMs: number, toMs: number): number {
    const longest = (times: readonly number[]): number => {
      const marks = [fromMs, ...times.filter((at) => at > fromMs && at < toMs), toMs];
      return marks.reduce((most, at, place) => Math.max(most, at - (marks[place - 1] ?? at)), 0);
    };
    return Math.max(...this.#times.map(longest));
  }

  /** Such as `4 × UNCERTAIN`. */
  failuresBetween(fromMs: number, toMs: number): readonly string[] {
    const codes = this.failures
      .filter(({ atMs }) => atMs >= fromMs && atMs < toMs)
      .map(({ why }) => /^[A-Z]{3,}/.exec(why)?.[0] ?? why);
    return [...new Set(codes)].map((code) => `${codes.filter((one) => one === code).length} × ${code}`);
  }

  /** Throws if an acknowledged write is not there. */
  async audit({ spec }: Server): Promise<void> {
    const written = [...this.acknowledged];
    const found = await insist(
      spec,
      written.map(([key]) => ['GET', key]),
    );
    const lost = written.filter(([, value], at) => found[at] !== value);
    if (lost.length > 0) throw new Error(`${lost.length} of ${written.length} acknowledged writes are lost`);
  }
}
