/** An application moves from Redis into piazza-server, on into a ring, and out to Valkey, while it works. Whatever is wrong is thrown. */
import { join } from 'node:path';

import { expect } from 'chai';

import { statusUnderLoad } from './trial.ts';
import { type Address, formatAddress } from '../../../src/common/address.ts';
import { ClusterProcesses, HOST } from '../processes/cluster-processes.ts';
import { piazzaServers, removeAll } from '../processes/piazza-servers.ts';
import { Program } from '../processes/program.ts';
import { type RealRedis, startServer } from '../processes/real-redis.ts';
import { Application, type Pace } from './application.ts';
import { manualStep } from '../manual-step.ts';

const GROWING = 'moving.md#From `piazza-server` into a ring';

export interface Journey extends Pace {
  /** The programs at its two ends. */
  readonly source: string;
  readonly target: string;
  /** How long the application works before each move, and while each follows. */
  readonly quietMs: number;
  /** For how long a cut-over may hold it. */
  readonly pauseSeconds: number;
  /** Of the ring. */
  readonly partitions: number;
  readonly tell: (line: string) => void;
}

interface Leg {
  readonly title: string;
  readonly command: 'move-in' | 'move-out';
  /** The Piazza that the command connects to, and the other side. */
  readonly piazza: Address;
  readonly other: Address;
}

export async function travel(journey: Journey): Promise<void> {
  const [machine] = piazzaServers(1);
  if (machine === undefined) throw new Error('there is no piazza-server');
  const [cluster] = await Promise.all([
    ClusterProcesses.start({ slaves: 2, coordination: ['--partitions', `${journey.partitions}`] }),
    machine.start(),
  ]);
  const servers: RealRedis[] = [];
  let application: Application | undefined;
  try {
    servers.push(await startServer(journey.source, '--repl-diskless-sync-delay', '0'));
    servers.push(await startServer(journey.target));
    const [redis, valkey, ring] = [...servers, cluster.ports].map(({ port }) => ({ host: HOST, port })) as [
      Address,
      Address,
      Address,
    ];
    const legs: readonly Leg[] = [
      { title: 'into piazza-server', command: 'move-in', piazza: machine, other: redis },
      { title: 'into a ring', command: 'move-out', piazza: machine, other: ring },
      { title: 'out of the ring', command: 'move-out', piazza: ring, other: valkey },
    ];
    application = new Application(redis, journey);
    await application.start();
    for (const [index, leg] of legs.entries())
      await move(leg, join(cluster.dir, `move-${index}`), application, journey);
    await application.goOn(journey.quietMs);
    await application.expectAllWell();
    journey.tell(
      `${application.figures}: each job was done once, each counter is exact, no session was lost`,
    );
  } finally {
    await application?.end();
    for (const server of servers) server.stop();
    await Promise.all([cluster.end(), removeAll([machine])]);
  }
}

/** The manual's steps for growing into a ring, which the other legs follow as far as they can. */
function stepsOf({ command, piazza, other }: Leg, dir: string) {
  const [address, url] = [formatAddress(piazza), `redis://${formatAddress(other)}`];
  const old = { 'old:6379': address };
  const ring = { ...old, 'redis://ring:7000': url };
  const grow = { ...old, grow: dir };
  const out = manualStep(GROWING, '--to', { ...ring, ...grow }).args;
  return {
    follow: command === 'move-in' ? [command, '--connect', address, '--from', url, '--dir', dir] : out,
    compare: manualStep(GROWING, 'compare', ring),
    cutOver: manualStep(GROWING, '--cut-over', grow),
  };
}

async function move(leg: Leg, dir: string, application: Application, journey: Journey): Promise<void> {
  const { title, command, piazza, other } = leg;
  const { quietMs, pauseSeconds, tell } = journey;
  const programs: Program[] = [];
  const client = (...args: readonly string[]): Program => {
    programs.unshift(new Program('piazza-client', args));
    return programs[0] as Program; // It was just put there.
  };
  const steps = stepsOf(leg, dir);
  try {
    await application.goOn(quietMs);
    await client(...steps.follow).line('caught up');
    tell(`${title}: caught up`);
    await application.goOn(quietMs);
    const comparison = client(...steps.compare.args);
    const { status } = await comparison.ended;
    expect(status, 'the status of compare').to.equal(statusUnderLoad(comparison.errors.join()));
    expect(comparison.errors.at(-1)).to.match(steps.compare.output);
    tell(`${title}: ${comparison.errors.at(-1)}`);
    const line = await client(command, ...steps.cutOver.args.slice(1), '--pause', `${pauseSeconds}`).line(
      'cut over',
    );
    expect(line).to.match(steps.cutOver.output);
    const { host, port } = command === 'move-in' ? piazza : other;
    application.switchTo({ host, port });
    tell(`${title}: ${line}; ${application.figures} so far`);
  } catch (error) {
    for (const { lines, tail } of programs.toReversed()) tell([...lines, tail].join('\n'));
    throw error;
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
  }
}
