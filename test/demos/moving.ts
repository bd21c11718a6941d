/**
 * An application with BullMQ, sessions and counters moves from Redis into piazza-server, on into a ring, and out to Valkey, while it
 * works. A job that is lost or done twice, a wrong counter or a lost session ends the program with status 1.
 *
 *   npm run demo -- moving [--source redis-server] [--target valkey-server] [--seconds 4]
 *
 * `--source` and `--target` are programs. `--seconds`: how long the application works before each move, and while each follows.
 */
import { parseArgs } from 'node:util';

import { travel } from '../support/moving/journey.ts';
import { valkey9 } from '../support/processes/real-redis.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    source: { type: 'string', default: 'redis-server' },
    target: { type: 'string', default: valkey9().program ?? 'redis-server' },
    seconds: { type: 'string', default: '4' },
  },
});

try {
  const pace = { tickMs: 20, sessionMs: 5_000, quietMs: 1_000 * Number(values.seconds), pauseSeconds: 3 };
  await travel({ source: values.source, target: values.target, partitions: 16, tell, ...pace });
} catch (error) {
  console.error(error);
  process.exitCode = 1;
}
process.exit();
