/**
 * Real clients through failovers: three machines of `piazza-server`, and that of the master dies again and again.
 *
 *   npm run demo -- sentinel [--kills 20] [--silences 5] [--only ioredis,redis-py]
 *
 *     libraries by Sentinel ───────┐      ┌─ a 10.88.0.2
 *     HAProxy, Socket.IO ──────────┼──────┼─ b 10.88.0.3
 *     a plain client of each port ─┘      └─ c 10.88.0.4
 *
 * A machine is killed, or falls silent: its packets are dropped, and it is killed only when all clients have gone on. Each
 * time `/safez` is waited for first. No client may need help or lose an acknowledged write, and the plain clients of the other
 * machines may hear no error. It needs Linux and root, for network namespaces of its own. What is not installed is left out by
 * name: Socket.IO is looked for on `NODE_PATH`, and Jedis on `CLASSPATH`.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

import { inRoom, noRoomReason } from '../nemesis/room.ts';
import { hasTool } from '../support/processes/tools.ts';
import { runTrial } from './sentinel/trial.ts';

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '20' },
    silences: { type: 'string', default: '5' },
    only: { type: 'string' },
  },
});

/** Runs this program again as the first process of namespaces of its own. Everything in there ends with it. */
function enterRoom(): number {
  const whyNot = noRoomReason() ?? (hasTool('iptables') ? undefined : 'iptables not installed');
  if (whyNot !== undefined) {
    console.log(`not here: ${whyNot}`);
    return 2;
  }
  const self = [process.execPath, '--import', 'tsx', fileURLToPath(import.meta.url)];
  const [command = '', ...args] = inRoom([...self, ...process.argv.slice(2)]);
  return (
    spawnSync(command, args, { stdio: 'inherit', env: { ...process.env, TRIAL_ROOM: 'yes' } }).status ?? 1
  );
}

async function inside(): Promise<number> {
  // The first process of a room gets only those signals that it handles.
  process.once('SIGINT', () => process.exit(1));
  const [kills, silences] = [Number(values.kills), Number(values.silences)];
  return (await runTrial({ kills, silences, only: values.only?.split(',') })) ? 0 : 1;
}

process.exit(process.env['TRIAL_ROOM'] === undefined ? enterRoom() : await inside());
