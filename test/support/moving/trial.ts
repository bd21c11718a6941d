/**
 * A whole move in under load: the link is cut, the client and an owner are killed, both sides are compared, and it is cut over from a
 * second terminal. Whatever is not as it must be is thrown.
 */
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type ClusterProcesses, HOST } from '../processes/cluster-processes.ts';
import { PATIENCE_MS, Program, programFile, until } from '../processes/program.ts';
import { runTool, type ToolEnd } from '../processes/tools.ts';
import { MixedWriters } from './mixed-writers.ts';
import type { OldRedis } from './old-redis.ts';

export interface Trial {
  readonly old: OldRedis;
  readonly cluster: ClusterProcesses;
  readonly perSecond: number;
  /** How often each of the three faults happens, and for how long at the full rate the writers go on after each. */
  readonly faults: number;
  readonly quietMs: number;
  /** For how long the cut-over may hold writers. */
  readonly pauseMs?: number;
  /** Further options of move-in. */
  readonly options?: readonly string[];
  /** Which clients of `old` are the move's, as for CLIENT KILL; by default its replicas. */
  readonly links?: readonly string[];
  readonly tell: (line: string) => void;
}

/** What the manual promises. */
const STANDSTILL_MS_MAX = 3_000;

/** Lets a cut-over hold writers for as long as any machine needs. */
export const LONG_PAUSE = ['--pause', `${PATIENCE_MS / 1_000}`];

export const runClient = (port: number, ...args: readonly string[]): Promise<ToolEnd> =>
  runTool(process.execPath, [programFile('piazza-client'), '-p', `${port}`, ...args]);

export const startClient = (port: number, ...args: readonly string[]): Program =>
  new Program('piazza-client', ['-p', `${port}`, ...args]);

export async function moveInUnderLoad(trial: Trial): Promise<void> {
  const { old, cluster, tell, options = [], pauseMs = STANDSTILL_MS_MAX } = trial;
  const { port } = cluster.ports;
  const dir = ['--dir', join(cluster.dir, 'spool')];
  const writers = new MixedWriters(old.client());
  const piazza = new Redis({ host: HOST, port });
  const starts: Program[] = [];
  const start = (...args: readonly string[]): Program => {
    starts.unshift(startClient(port, 'move-in', ...dir, '--listen', '1', ...args));
    return starts[0] as Program; // It was just put there.
  };
  try {
    await writers.start(trial.perSecond);
    const beganMs = performance.now();
    await writers.goOn(quietWritesOf(trial));
    await start(...old.optionsAs('from'), ...options).line('caught up');
    tell('caught up');
    for (let count = 0; count < trial.faults; count += 1) await disturb(trial, writers, { starts, start });
    await expectEqual(trial, 'under load');
    tell(
      `${Math.round((1_000 * writers.acknowledged) / (performance.now() - beganMs))} writes a second so far`,
    );
    const [cutOver, stillMs] = await Promise.all([
      runClient(port, 'move-in', ...dir, '--cut-over', '--pause', `${pauseMs / 1_000}`).then(expectDone),
      standstill(piazza, writers),
    ]);
    tell(
      `${cutOver.split('\n').find((line) => line.startsWith('cut over'))}; writers stood still for ${Math.round(stillMs)} ms`,
    );
    expect(stillMs).to.be.below(pauseMs);
    expect((await starts[0]?.ended)?.status, starts[0]?.tail).to.equal(0);
    await writers.stop();
    await expectEqual(trial, 'after the cut-over');
    expect(writers.errors).to.deep.equal([]);
    for (const [key, count] of writers.counters) expect(await piazza.get(key), key).to.equal(`${count}`);
    expect(starts.flatMap(({ lines }) => lines).join('\n')).not.to.contain('beginning anew');
  } catch (error) {
    for (const { lines, tail } of starts.toReversed()) tell([...lines, tail].join('\n'));
    throw error;
  } finally {
    await Promise.all([writers.stop(), ...starts.map((one) => one.kill())]);
    piazza.disconnect();
  }
}

const quietWritesOf = ({ perSecond, quietMs }: Trial): number => (perSecond * quietMs) / 1_000;

async function disturb(
  trial: Trial,
  writers: MixedWriters,
  { starts, start }: { readonly starts: readonly Program[]; readonly start: () => Program },
): Promise<void> {
  const { old, cluster, tell, links = ['TYPE', 'replica'] } = trial;
  const writes = quietWritesOf(trial);
  const cut = await Promise.all(old.nodes.map((node) => node.call('CLIENT', 'KILL', ...links)));
  tell(`links that were cut: ${cut.join(', ')}`);
  await writers.goOn(writes);
  const { owner } = await cluster.where('{group 0}counter');
  await cluster.kill(owner.id);
  tell(`the owner ${owner.id} is killed`);
  // The client dies while its batches wait for the failover.
  await writers.goOn(writes / 10);
  await starts[0]?.kill();
  tell('the client is killed');
  await start().line('caught up');
  tell('caught up again');
  await cluster.reach('healed', ({ state }) => state === 'healthy');
  // Partitions move back to it during all that follows.
  await cluster.startSlave(owner.id);
  await writers.goOn(writes);
}

/** The status of a `compare` that has printed this and found no difference. */
export const statusUnderLoad = (err: string): number => (err.includes('kept changing') ? 4 : 0);

export async function expectEqual({ old, cluster, tell }: Trial, when: string): Promise<void> {
  const { status, out, err } = await runClient(cluster.ports.port, 'compare', ...old.optionsAs('with'));
  tell(`compare ${when}: ${(out + err).trim()}`);
  expect(status).to.equal(statusUnderLoad(err));
}

function expectDone({ status, out, err }: ToolEnd): string {
  expect(status, out + err).to.equal(0);
  return out;
}

/** From the last write that the source has taken to the first that the cluster takes. */
async function standstill(piazza: Redis, writers: MixedWriters): Promise<number> {
  await until('writable', async () => (await piazza.set('probe', 1, 'PX', 1)) === 'OK');
  return performance.now() - writers.lastWriteMs;
}
