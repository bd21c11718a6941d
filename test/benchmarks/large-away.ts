/** The part of `large.ts` with three machines under writes: a machine that is away, a backup, and last a FLUSHALL. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readlinkSync, statSync } from 'node:fs';

import type { Redis } from 'ioredis';

import { bytesText } from '../../src/common/text/amounts.ts';
import { codeOf } from '../../src/common/util/thrown.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { pause } from '../support/processes/program.ts';
import { connect, type LargeStore, lastWordsOf } from './large-store.ts';

const WRITES_A_SECOND = 2_000;
const LOOK_MS = 500;

/** Until the log and the free pages are what these writes need. */
const STEADY_MS = 20_000;

/** Resolves with the seconds that it has taken. */
async function secondsUntil(isOver: () => Promise<boolean> | boolean): Promise<string> {
  const began = performance.now();
  while (!(await isOver())) await pause(LOOK_MS);
  return ((performance.now() - began) / 1_000).toFixed(0);
}

/** Their file has no name, so the directory does not show it. A descriptor may be closed at any moment. */
function beforeImageBytes({ program }: PiazzaServer): number {
  const sizes = readdirSync(`/proc/${program.pid}/fd`).map((fd) => {
    const path = `/proc/${program.pid}/fd/${fd}`;
    try {
      return readlinkSync(path).endsWith('before-images (deleted)') ? 512 * statSync(path).blocks : 0;
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') throw error;
      return 0;
    }
  });
  return Math.max(...sizes);
}

async function backUp(master: PiazzaServer): Promise<string> {
  await pause(STEADY_MS);
  const before = master.diskBytes;
  const args = ['backup', '-', '--connect', `${master.host}:${master.port}`];
  const backup = spawn(process.execPath, ['dist/client/main.js', ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(backup, 'exit');
  let most = before;
  const seconds = await secondsUntil(
    () => ((most = Math.max(most, master.diskBytes + beforeImageBytes(master))), backup.exitCode !== null),
  );
  if ((await ended)[0] !== 0) throw new Error('the backup has failed');
  const shares = [most, master.diskBytes].map((bytes) => (bytes / before).toFixed(3));
  return `a backup takes ${seconds} s; the directory of ${bytesText(before)} is at most ${shares[0]} times as large with the before-images, and ${shares[1]} after it`;
}

/** By full syncs, while the cluster heals. */
async function copiedBytes(client: Redis): Promise<number> {
  const { healing } = JSON.parse(String(await client.call('PIAZZA', 'STATUS')));
  if (healing.copiedBytes === undefined) throw new Error('the status does not say how much was copied');
  return healing.copiedBytes;
}

async function catchUp(client: Redis, away: PiazzaServer, secondsMax: number): Promise<string> {
  const endsAt = performance.now() + 1_000 * secondsMax;
  let [copied, isInSync] = [0, false];
  const seconds = await secondsUntil(async () => {
    copied = Math.max(copied, await copiedBytes(client));
    isInSync = (await away.get('/safez')).status === 200;
    return isInSync || performance.now() > endsAt;
  });
  return `is ${isInSync ? 'in sync' : 'still behind'} after ${seconds} s; full syncs have copied ${bytesText(copied)}`;
}

/** Where three servers share few processors, the writes alone may take them all. So it is waited for only as long as it was away. */
async function stayAway(client: Redis, away: PiazzaServer, awaySeconds: number): Promise<string> {
  await away.kill();
  await pause(1_000 * awaySeconds);
  await away.start();
  return `a machine that was away for ${awaySeconds} s ${await catchUp(client, away, awaySeconds)}`;
}

async function flush(client: Redis): Promise<string> {
  const began = performance.now();
  await client.flushall();
  const ms = (performance.now() - began).toFixed(0);
  await pause(STEADY_MS / 4);
  const seconds = await secondsUntil(async () =>
    (await client.info('memory')).includes('lazyfree_pending_objects:0'),
  );
  return `FLUSHALL answers after ${ms} ms, and the space is free ${Number(seconds) + STEADY_MS / 4_000} s later`;
}

export async function measureAway(
  store: LargeStore,
  { awaySeconds, backsUp }: { readonly awaySeconds: number | undefined; readonly backsUp: boolean },
  say: (text: string) => void,
): Promise<void> {
  const servers = await startPiazzaServers(3);
  const named = await servers[0].namedMaster();
  const [master, follower] = servers.toSorted(
    (a, b) => Number(named.startsWith(`${b.host}:`)) - Number(named.startsWith(`${a.host}:`)),
  );
  const [client, writer] = [connect(master), connect(master)];
  try {
    await store.fill(client);
    for (const begin of [
      ...(awaySeconds === undefined ? [] : [() => stayAway(client, follower, awaySeconds)]),
      ...(backsUp ? [() => backUp(master)] : []),
      () => flush(client),
    ]) {
      const work = begin();
      const rate = await store.writeDuring(writer, WRITES_A_SECOND, work);
      say(`under ${rate.toFixed(0)} writes a second, ${await work}`);
      if ((await follower.get('/safez')).status !== 200)
        say(`without writes, it ${await catchUp(client, follower, Infinity)}`);
    }
  } catch (error) {
    say(await lastWordsOf(servers));
    throw error;
  } finally {
    for (const one of [client, writer]) one.disconnect();
    await removeAll(servers);
  }
}
