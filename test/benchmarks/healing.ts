/**
 * How long a nearly empty ring of five takes to be `healthy` after the last of eight kills, with each protocol.
 *
 *   npm run bench -- healing [--replication raft] [--rounds 1] [--events]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import type { Status } from '../../src/common/message/admin.ts';
import { REPLICATIONS } from '../../src/common/replication.ts';
import { pause, Program, until } from '../support/processes/program.ts';

const { values } = parseArgs({
  options: {
    replication: { type: 'string' },
    rounds: { type: 'string', default: '1' },
    events: { type: 'boolean', default: false },
  },
});

const [SLAVES, KILLS, KEYS] = [5, 8, 24];
const BETWEEN_KILLS_MS = 1_500;

async function secondsToHeal(replication: string): Promise<number> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-healing-'));
  // The slaves' directories lie beside that of their coordination server.
  const place = ['--dir', join(dir, 'coordination'), '--port', '0'];
  const options = ['--with-slaves', `${SLAVES}`, '--replication', replication, ...place];
  const ring = new Program('coordination-server', options, process.env);
  const redis = new Redis(Number(/port=(\d+)/.exec(await ring.line('ready '))[1]));
  const status = async (): Promise<Status> => JSON.parse(String(await redis.call('PIAZZA', 'STATUS')));
  const isHealthy = async (killed?: number): Promise<boolean> => {
    const { state, slaves } = await status();
    return (
      state === 'healthy' &&
      slaves.filter((one) => one.state === 'alive' && one.pid !== killed).length === SLAVES
    );
  };
  await until('healthy', () => isHealthy(), { withinMs: 120_000 });
  for (let key = 0; key < KEYS; key += 1) await redis.set(`key ${key}`, key);
  let killed: number | undefined;
  for (let kill = 0; kill < KILLS; kill += 1) {
    await pause(BETWEEN_KILLS_MS);
    const living = (await status()).slaves.filter(({ state }) => state !== 'dead');
    killed = living[(2 * kill) % living.length].pid;
    process.kill(killed, 'SIGKILL');
  }
  const began = performance.now();
  await until('healthy again', () => isHealthy(killed), { withinMs: 120_000 });
  const seconds = (performance.now() - began) / 1_000;
  if (values.events) console.log(ring.errors.join('\n'));
  redis.disconnect();
  ring.signal('SIGTERM');
  await until('stopped', () => ring.isOver);
  rmSync(dir, { recursive: true });
  return seconds;
}

for (const replication of REPLICATIONS.filter((one) => (values.replication ?? one) === one)) {
  const times: string[] = [];
  while (times.length < Number(values.rounds))
    times.push(`${(await secondsToHeal(replication)).toFixed(1)} s`);
  console.log(`${replication}: ${times.join(', ')}`);
}
