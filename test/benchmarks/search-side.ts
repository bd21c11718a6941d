/** A server that `search.ts` measures, with the clients that ask it. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import type { Reply } from '../../src/common/reply.ts';
import { decodeReply } from '../../src/redis/resp/decoder.ts';
import { beginningOf, BulkClient } from '../support/clients/bulk-client.ts';
import { memoryOf } from '../support/processes/memory.ts';
import type { PiazzaServer } from '../support/processes/piazza-servers.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { pause, until } from '../support/processes/program.ts';
import type { Asker } from './closed-load.ts';
import type { Batch } from './search-data.ts';

const LOADERS = 4;
const BUILD_MS_MAX = 3_600_000;
const IDLE_LOOK_MS = 250;
const IDLE_LOOKS_MAX = 40;
const CALM_SECONDS = 20;
const MINUS = 0x2d;

function checked(reply: Buffer): Buffer {
  if (reply[0] === MINUS) throw new Error(beginningOf(reply));
  return reply;
}

export class Side {
  readonly host: string;
  readonly port: number;
  /** Undefined for the server beside Piazza. */
  readonly server: PiazzaServer | undefined;

  constructor({ host, port }: { host: string; port: number }, server?: PiazzaServer) {
    this.host = host;
    this.port = port;
    this.server = server;
  }

  /** Each command has a connection of its own, since the server may have restarted. */
  async ask(command: string | Buffer): Promise<Buffer> {
    const client = new BulkClient(this.port, this.host);
    const reply = typeof command === 'string' ? client.ask(command.split(' ')) : client.askEncoded(command);
    return checked(await reply.finally(() => client.close()));
  }

  async listOf(command: string | Buffer): Promise<readonly Reply[]> {
    return decodeReply(await this.ask(command)) as readonly Reply[];
  }

  /** Connections that send these commands in turn. */
  askers(commands: readonly Buffer[], length: number): readonly Asker[] {
    let next = 0;
    return Array.from({ length }, () => {
      const client = new BulkClient(this.port, this.host);
      const ask = (): Promise<Buffer> => client.askEncoded(commands[next++ % commands.length]).then(checked);
      return { ask, end: () => client.close() };
    });
  }

  async load(batches: readonly Batch[]): Promise<void> {
    const left = batches.values();
    const send = async (): Promise<void> => {
      const client = new BulkClient(this.port, this.host);
      for (const { bytes, count } of left) checked(await client.askEncoded(bytes, count));
      client.close();
    };
    await Promise.all(Array.from({ length: LOADERS }, send));
  }

  async untilSearchable(index: string, count: number): Promise<void> {
    const isBuilt = (): Promise<boolean> =>
      this.ask(`FT.INFO ${index}`).then(
        (info) => /\bindexing\r\n(:|\$1\r\n)0/.test(String(info)),
        (error) => !String(error).includes('TRYAGAIN'),
      );
    await until(`${index} is built`, isBuilt, { withinMs: BUILD_MS_MAX });
    const [found] = await this.listOf(`FT.SEARCH ${index} * LIMIT 0 0 TIMEOUT 0`);
    if (found !== count) throw new Error(`${index} has ${String(found)} of ${count} documents`);
  }

  /** Checkpoints follow a load, and must not count for the next row. */
  async untilIdle(): Promise<void> {
    for (let left = IDLE_LOOKS_MAX; left > 0; left -= 1) {
      const before = await this.processorMs();
      await pause(IDLE_LOOK_MS);
      if ((await this.processorMs()) - before < IDLE_LOOK_MS / 5) return;
    }
  }

  /** Waits until Piazza's cache of indexes is at rest: no graph is being built, and no file has changed for a while. */
  async untilSaved(): Promise<void> {
    const folder = join(this.server.dir, 'piazza-server/slave/indexes');
    const filesOf = (): string => (existsSync(folder) ? readdirSync(folder).join() : '');
    for (let calm = 0; calm < CALM_SECONDS;) {
      const [files, before] = [filesOf(), await this.processorMs()];
      await pause(1_000);
      calm = files !== '' && files === filesOf() && (await this.processorMs()) - before < 200 ? calm + 1 : 0;
    }
  }

  async processorMs(): Promise<number> {
    if (this.server !== undefined) return processorMsOf(this.server.program.pid);
    return 1_000 * ((await this.#info('cpu', 'used_cpu_user')) + (await this.#info('cpu', 'used_cpu_sys')));
  }

  /** Piazza's figure leaves out the page cache, which has its documents. */
  async memoryBytes(): Promise<number> {
    return this.server ? memoryOf(this.server.program.pid).own : await this.#info('memory', 'used_memory');
  }

  /** The times of another client's GETs during this work, in ms. */
  async waitsDuring(work: () => Promise<unknown>): Promise<number[]> {
    const client = new BulkClient(this.port, this.host);
    const waits: number[] = [];
    let isOver = false;
    const read = async (): Promise<void> => {
      for (; !isOver; await pause(1)) {
        const began = performance.now();
        checked(await client.ask(['GET', 'bystander']));
        waits.push(performance.now() - began);
      }
    };
    await client.ask(['PING']);
    await Promise.all([read(), work().finally(() => (isOver = true))]).finally(() => client.close());
    return waits;
  }

  async #info(section: string, field: string): Promise<number> {
    return Number(new RegExp(`^${field}:(.*)`, 'm').exec(String(await this.ask(`INFO ${section}`)))?.[1]);
  }
}
