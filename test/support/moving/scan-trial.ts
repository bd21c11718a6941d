/** The trial of `trial.ts` by scan: in from a user without PSYNC and CONFIG, and out again. Whatever is wrong is thrown. */
import { join } from 'node:path';

import { expect } from 'chai';
import { type Cluster, Redis } from 'ioredis';

import { HOST } from '../processes/cluster-processes.ts';
import { pause, type Program } from '../processes/program.ts';
import { MixedWriters } from './mixed-writers.ts';
import type { OldRedis } from './old-redis.ts';
import { disturb, expectEqual, STANDSTILL_MS_MAX, startClient, type Trial } from './trial.ts';

/** As a hosted service gives them. */
export const HOSTED_RULES = ['+@all', '-psync', '-sync', '-replconf', '-config'];

/** The Redis at each end needs the user `mover`. */
export async function inAndOutByScan(trial: Omit<Trial, 'links' | 'options'>, next: OldRedis): Promise<void> {
  const piazza = new Redis({ host: HOST, port: trial.cluster.ports.port });
  const links = ['USER', 'mover'];
  const counters = new Map<string, number>();
  try {
    const [source, target] = [trial.old.client(), next.client()];
    const standstills = [
      await moveUnderLoad({ ...trial, links }, { command: 'move-in', source, target: piazza, counters }),
      await moveUnderLoad(
        { ...trial, links, old: next },
        { command: 'move-out', source: piazza, target, counters },
      ),
    ];
    expect(Math.max(...standstills), 'the longest standstill').to.be.below(STANDSTILL_MS_MAX);
  } finally {
    piazza.disconnect();
  }
}

interface Way {
  readonly command: 'move-in' | 'move-out';
  readonly source: Redis | Cluster;
  readonly target: Redis | Cluster;
  /** As they must be. */
  readonly counters: Map<string, number>;
}

/** Returns for how long writers stood still. */
async function moveUnderLoad(trial: Trial, { command, source, target, counters }: Way): Promise<number> {
  const { old, cluster, tell } = trial;
  const { port } = cluster.ports;
  const isIn = command === 'move-in';
  const move = [command, '--dir', join(cluster.dir, command)];
  const writers = new MixedWriters(source);
  const starts: Program[] = [];
  const start = (...args: readonly string[]): Program => {
    starts.unshift(startClient(port, ...move, ...args));
    return starts[0] as Program; // It was just put there.
  };
  try {
    await writers.start(trial.perSecond);
    const beganMs = performance.now();
    await pause(trial.quietMs);
    await start(...old.optionsAs(isIn ? 'from' : 'to')).line('caught up');
    tell(`${command} has caught up`);
    for (let count = 0; count < trial.faults; count += 1) await disturb(trial, starts, start);
    await expectEqual(trial, 'under load');
    tell(
      `${Math.round((1_000 * writers.acknowledged) / (performance.now() - beganMs))} writes a second so far`,
    );
    // Without CONFIG, the operator stops the writers.
    if (isIn) await writers.stop();
    const [line, stillMs] = await cutOver(
      startClient(port, ...move, '--cut-over', ...(isIn ? ['--writers-stopped'] : [])),
      writers,
    );
    tell(`${line}; writers stood still for ${Math.round(stillMs)} ms`);
    await writers.stop();
    await expectEqual(trial, 'after the cut-over');
    expect(writers.errors).to.deep.equal([]);
    for (const [key, count] of writers.counters) counters.set(key, count + (counters.get(key) ?? 0));
    for (const [key, count] of counters) expect(await target.get(key), key).to.equal(`${count}`);
    return stillMs;
  } catch (error) {
    for (const { lines, tail } of starts.toReversed()) tell([...lines, tail].join('\n'));
    throw error;
  } finally {
    await Promise.all([writers.stop(), ...starts.map((one) => one.kill())]);
  }
}

async function cutOver(
  order: Program,
  writers: MixedWriters,
): Promise<readonly [line: string, stillMs: number]> {
  const line = await order.line('cut over');
  const stillMs = performance.now() - writers.lastWriteMs;
  expect((await order.ended).status, order.tail).to.equal(0);
  return [line, stillMs];
}
