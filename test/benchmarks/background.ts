/** Foreign servers that run while something is measured, and end with it. They have Piazza's priority. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { HOST } from '../support/processes/cluster-processes.ts';
import { freePort } from '../support/processes/free-port.ts';
import { until } from '../support/processes/program.ts';
import { runTool } from '../support/processes/tools.ts';
import { giveEqualPriority } from './equal-priority.ts';

export interface Background {
  readonly pid: number;
  stop(): Promise<void>;
}

export function inBackground(program: string, args: readonly string[]): Background {
  const child = spawn(program, args, { stdio: 'ignore' });
  giveEqualPriority(child.pid);
  const ended = new Promise((resolve) => child.once('close', resolve));
  const kill = (): void => {
    child.kill('SIGKILL');
  };
  process.once('exit', kill);
  return {
    pid: child.pid ?? 0,
    stop: async () => {
      kill();
      await ended;
      process.off('exit', kill);
    },
  };
}

export interface RunningRedis extends Background {
  readonly port: number;
}

/** A redis-server with these options beside its defaults, and without snapshots. */
export async function startRedis(...options: readonly string[]): Promise<RunningRedis> {
  const port = await freePort();
  const dir = mkdtempSync(join(tmpdir(), 'piazza-bench-redis-'));
  const own = ['--port', `${port}`, '--bind', HOST, '--save', '', '--dir', dir];
  const server = inBackground('redis-server', [...own, ...options]);
  await until('redis-server answers', async () => {
    const { status } = await runTool('redis-cli', ['-p', `${port}`, 'PING']);
    return status === 0;
  });
  return {
    port,
    pid: server.pid,
    stop: async () => {
      await server.stop();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
