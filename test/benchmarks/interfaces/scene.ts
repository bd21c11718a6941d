/** What a work runs in: a Piazza, a Redis that has the keys, and a directory. A work asks for the state that it needs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { familyMsOf } from '../../support/processes/processor-time.ts';
import { Program, programFile, until } from '../../support/processes/program.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import type { Servers } from '../commands/side.ts';
import { untilAtRest } from '../rest.ts';
import { addressOf, keysAt, type Piazza, redisCli, startPeer, WORK_MS_MAX } from './stores.ts';

export interface Times {
  readonly wallMs: number;
  /** The processor time of all but Piazza's servers: the tool or the library, and Redis. */
  readonly clientMs: number;
  readonly serversMs: number;
}

export interface Work {
  readonly name: string;
  /** Resolves with undefined where the work does not apply. */
  run(scene: Scene): Promise<Times | undefined>;
  readonly peer?: { readonly name: string; run(scene: Scene): Promise<Times> };
}

export interface Source {
  readonly redis: Servers;
  readonly keys: number;
  /** The commands that have written the keys. */
  readonly commands: Buffer;
}

export class Scene {
  readonly piazza: Piazza;
  readonly source: Source;
  readonly #dir = mkdtempSync(join(tmpdir(), 'piazza-interfaces-'));
  readonly #files = new Set<string>();

  constructor(piazza: Piazza, source: Source) {
    [this.piazza, this.source] = [piazza, source];
  }

  get #used(): Times {
    const serversMs = this.piazza.pids.reduce((sum, pid) => sum + familyMsOf(pid), 0);
    return { clientMs: familyMsOf(process.pid) - serversMs, serversMs, wallMs: performance.now() };
  }

  /** No server of Piazza may end during the action. */
  async time(action: () => Promise<unknown>): Promise<Times> {
    const before = this.#used;
    await action();
    const after = this.#used;
    const [wallMs, clientMs, serversMs] = ['wallMs', 'clientMs', 'serversMs'].map(
      (time) => after[time] - before[time],
    );
    return { wallMs, clientMs, serversMs };
  }

  pathOf(name: string): string {
    return join(this.#dir, name);
  }

  /** The path of a file that is made only once. */
  async file(name: string, make: (path: string) => Promise<unknown>): Promise<string> {
    if (!this.#files.has(name)) await make(this.pathOf(name));
    this.#files.add(name);
    return this.pathOf(name);
  }

  dumpOfRedis(): Promise<string> {
    return this.file('redis.rdb', (path) => redisCli(this.source.redis, ['--rdb', path]));
  }

  /** Runs `piazza-client` to its end, and resolves with its output. */
  client(...args: readonly string[]): Promise<string> {
    const all = [programFile('piazza-client'), '--connect', addressOf(this.piazza), ...args];
    return toolOutput(process.execPath, all, { withinMs: WORK_MS_MAX });
  }

  /** Times a move until it has caught up, checks its target, and gives it up. */
  async timeMove(command: string, args: readonly string[], target: Servers): Promise<Times> {
    const move = [command, '--dir', this.pathOf(command)];
    let mover: Program;
    try {
      const times = await this.time(async () => {
        mover = new Program('piazza-client', ['--connect', addressOf(this.piazza), ...move, ...args]);
        const isDone = (): boolean => mover.isOver || mover.lines.includes('caught up');
        await until('caught up', isDone, { now: () => mover.tail, withinMs: WORK_MS_MAX });
      });
      if (mover.isOver) throw new Error(mover.tail);
      await this.expectKeysAt(target);
      await this.client(...move, '--give-up');
      return times;
    } finally {
      await mover.kill();
    }
  }

  async empty(): Promise<void> {
    await redisCli(this.piazza, ['FLUSHALL']);
    await untilAtRest([this.piazza]);
  }

  async fill(): Promise<void> {
    if ((await keysAt(this.piazza)) !== this.source.keys) {
      await this.empty();
      await this.client('restore', await this.dumpOfRedis());
    }
    await untilAtRest([this.piazza]);
  }

  async withEmptyRedis(work: (redis: Servers) => Promise<Times>): Promise<Times> {
    const redis = await startPeer();
    return work(redis).finally(() => redis.end());
  }

  expectKeys(count: number): void {
    if (count !== this.source.keys) throw new Error(`${count} keys instead of ${this.source.keys}`);
  }

  async expectKeysAt(store: Servers): Promise<void> {
    this.expectKeys(await keysAt(store));
  }

  async end(): Promise<void> {
    await this.piazza.end();
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
