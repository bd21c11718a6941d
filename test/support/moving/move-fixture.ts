/** An empty ring for each test of a suite, with the commands of a move into it. Whatever a test has started ends with it. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../processes/cluster-processes.ts';
import type { Program } from '../processes/program.ts';
import type { ToolEnd } from '../processes/tools.ts';
import { OldRedis, type OldRedisOptions } from './old-redis.ts';
import { LONG_PAUSE, runClient, startClient } from './trial.ts';

export class MoveFixture {
  cluster!: ClusterProcesses;
  piazza!: Redis;
  #ends: (() => unknown)[] = [];

  /** To be called within `describe`. */
  constructor(partitions: number) {
    before(async () => {
      const coordination = ['--partitions', `${partitions}`, '--allow-flush', 'yes'];
      this.cluster = await ClusterProcesses.start({ slaves: 2, coordination });
      this.piazza = new Redis({ host: HOST, port: this.cluster.ports.port });
    });
    afterEach(async () => {
      for (const end of this.#ends.splice(0).toReversed()) await end();
      if (!(await this.#hasEnded())) await this.run('move-in', '--give-up');
      rmSync(this.spool, { recursive: true, force: true });
      await this.piazza.flushall();
    });
    after(async () => {
      this.piazza.disconnect();
      await this.cluster.end();
    });
  }

  atEnd(end: () => unknown): void {
    this.#ends.push(end);
  }

  async startOld(options: OldRedisOptions): Promise<OldRedis> {
    const old = await OldRedis.start(options);
    this.atEnd(() => old.stop());
    return old;
  }

  start(...args: readonly string[]): Program {
    const program = startClient(this.cluster.ports.port, 'move-in', '--dir', this.spool, ...args);
    this.atEnd(() => program.kill());
    return program;
  }

  async follow(...args: readonly string[]): Promise<Program> {
    const program = this.start(...args);
    await program.line('caught up').catch((error: unknown) => {
      throw new Error(program.lines.join('\n'), { cause: error });
    });
    return program;
  }

  cutOver(...args: readonly string[]): Promise<ToolEnd> {
    return this.run('move-in', '--dir', this.spool, '--cut-over', ...LONG_PAUSE, ...args);
  }

  run(...args: readonly string[]): Promise<ToolEnd> {
    return runClient(this.cluster.ports.port, ...args);
  }

  get spool(): string {
    return join(this.cluster.dir, 'spool');
  }

  /** Whether the last move is over. To ask costs far less than to start a client that finds nothing to give up. */
  async #hasEnded(): Promise<boolean> {
    const move = await this.piazza.call('PIAZZA', 'MOVE').catch(String);
    return Array.isArray(move) && (move.includes('ended') || move.includes('given-up'));
  }
}
