/**
 * The supervisor of `piazza/testing`. It owns the servers and their directory, and removes them however the test's process ends.
 *
 * Any failure ends it with status 1, and with the cause on standard error.
 */
import { mkdirSync, rmSync } from 'node:fs';

import { messageOf } from '../common/util/thrown.ts';
import { Cluster } from './io/cluster.ts';
import { Servers } from './io/servers.ts';
import type { Plan } from './plan.ts';

const plan = JSON.parse(process.argv[2] ?? '') as Plan; // `io/start.ts` has written it.
const servers = new Servers(plan, fail);
let isEnding = false;

function end(why?: string): void {
  if (isEnding) return;
  isEnding = true;
  void servers.close().then(() => {
    rmSync(plan.dir, { recursive: true, force: true });
    if (why === undefined) process.exit(0);
    process.stderr.write(why, () => process.exit(1));
  });
}

function fail(error: unknown): void {
  end(messageOf(error));
}

/** A failed send is ignored: the channel has then closed, which ends this process. */
const answer = (value: number | 'done'): void => void process.send?.(value, () => undefined);

async function startOne(): Promise<number> {
  return servers.start({ name: 'machine', port: 0, sentinelPort: 0, httpPort: 0 }).ready;
}

async function startThree(): Promise<number> {
  const cluster = await Cluster.start(servers);
  let turn = Promise.resolve();
  process.on('message', () => {
    turn = turn.then(() => cluster.killMaster()).then(() => answer('done'), fail);
  });
  return cluster.port;
}

process.once('uncaughtException', fail).on('disconnect', () => end());
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => end());

// The test's process may have ended while this one was loading.
if (!process.connected) process.exit(0);
mkdirSync(plan.dir, { mode: 0o700 });
(plan.machines === 1 ? startOne() : startThree()).then(answer, fail);
