/**
 * A disk that takes its time, or that fails: strace changes what the kernel answers to a server that runs.
 *
 * A server whose disk has failed must stop itself and say why. A slave must not use that data again. It sets it aside,
 * and comes back empty, so this costs a store. A coordination server says that it may be started again there.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { hasSetAside } from '../../../src/storage/integrity/io/set-aside.ts';
import { pause, until } from '../../support/processes/program.ts';
import { changingFlushes } from '../../support/processes/tools.ts';
import { type Fault, missing, startAgain, victimOf, type World } from '../fault.ts';
import { RespClient } from '../resp-client.ts';
import type { Server } from '../server.ts';

/** Where a server may have a log. */
const FOLDERS = [
  '',
  'journal',
  'piazza-server/slave',
  'piazza-server/slave/journal',
  'piazza-server/coordination',
];

const DELAY_MIN_MS = 20;
const DELAY_MAX_MS = 400;

/** With writes coming in, a disk is asked many times a second. */
const STOP_PATIENCE_MS = 10_000;

const START_PATIENCE_MS = 60_000;

const ORDER_MS = 1_000;

/** Once strace has seized all threads, it still has to stop and restart each of them. */
const ATTACH_MS = 300;

const slow: Fault = {
  shape: { name: 'disk-slow', weight: 'light', victims: 1, lastsMs: [500, 5_000] },
  needs: (deps) => missing(deps, 'strace'),
  strike: async (world, strike) => {
    const server = victimOf(world, strike);
    const delayMs = Math.round(DELAY_MIN_MS + strike.chance * (DELAY_MAX_MS - DELAY_MIN_MS));
    world.tell(`each flush of ${server.id} takes ${delayMs} ms`);
    const tracer = await attached(server, `delay_enter=${delayMs * 1_000}`);
    return () => detach(tracer);
  },
};

const failing: Fault = {
  shape: { name: 'disk-failing', weight: 'store', victims: 1, lastsMs: [1_000, 4_000] },
  needs: (deps) => missing(deps, 'strace'),
  strike: async (world, strike) => {
    const server = victimOf(world, strike);
    server.mayEnd();
    const tracer = await attached(server, 'error=EIO');
    await changeMetadata(world);
    await stopsItself(world, server);
    await detach(tracer);
    return () => (isSlaveFailed(server) ? returnsEmpty(world, server) : startAgain([server]));
  },
};

async function attached(server: Server, rule: string): Promise<ChildProcess> {
  const { pids } = server;
  const tracer = spawn(
    'strace',
    [
      ...changingFlushes(
        FOLDERS.map((folder) => join(server.spec.dir, folder)),
        rule,
      ),
      ...pids.flatMap((pid) => ['-p', `${pid}`]),
    ],
    { stdio: 'ignore' },
  );
  await Promise.race([once(tracer, 'spawn'), once(tracer, 'error')]);
  await until('traced', () => tracer.exitCode !== null || !pids.some(hasUntracedThread));
  await pause(ATTACH_MS);
  return tracer;
}

const hasUntracedThread = (pid: number): boolean =>
  existsSync(`/proc/${pid}`) &&
  readdirSync(`/proc/${pid}/task`)
    .map((thread) => readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8'))
    .some((status) => /^TracerPid:\s+0$/m.test(status) && !/^State:\s+Z/m.test(status));

/** Lets go of the server; killed, it would leave a thread of it standing still. */
async function detach(tracer: ChildProcess): Promise<void> {
  if (tracer.exitCode !== null || tracer.signalCode !== null) return;
  const ended = once(tracer, 'exit');
  tracer.kill('SIGINT');
  await ended;
}

/** A coordination server may have nothing else to write for minutes. */
async function changeMetadata({ gateways }: World): Promise<void> {
  const client = new RespClient(gateways);
  // Users are part of the metadata log. The reply may need the server whose disk fails.
  await client.ask(['ACL', 'SETUSER', 'somebody'], ORDER_MS);
  client.end();
}

async function stopsItself({ finding, tell }: World, server: Server): Promise<void> {
  const end = await server.endWithin(STOP_PATIENCE_MS);
  if (end === undefined) {
    finding(`${server.id} went on for ${STOP_PATIENCE_MS} ms though every flush failed`);
    return server.kill();
  }
  if (end.status !== 1) finding(`${server.id} ended with ${end.status ?? end.signal} when its disk failed`);
  const lines = readFileSync(server.spec.logFile, 'utf8').split('\n');
  const said = lines.findLast((line) => /EIO|I\/O|Input\/output/i.test(line));
  if (said === undefined) finding(`${server.id} did not say that its disk had failed`);
  else tell(`${server.id} stopped itself: ${said.slice(0, 200)}`);
}

/** In `piazza-server`, the part that meets the error first ends both. */
const isSlaveFailed = ({ spec: { program, dir } }: Server): boolean =>
  program === 'slave-server' || existsSync(join(dir, 'piazza-server/slave/FAILED'));

async function returnsEmpty({ finding }: World, slave: Server): Promise<void> {
  const { program, dir } = slave.spec;
  await startAgain([slave]);
  const own = program === 'slave-server' ? dir : join(dir, 'piazza-server/slave');
  const hasOldData = (): boolean => existsSync(join(own, 'FAILED')) || !hasSetAside(own);
  // `startAgain` also returns for a process that has not reached its store yet, which proves nothing.
  if (hasOldData()) await slave.served(START_PATIENCE_MS);
  if (hasOldData()) finding(`${slave.id} started again on data whose disk had failed`);
}

export const diskCallFaults: readonly Fault[] = [slow, failing];
