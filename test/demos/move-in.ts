/**
 * A move from a running Redis into a ring, at 5,000 writes a second of all types, with sessions that live for 2 s. The link is cut twice,
 * and the client and an owner are killed twice. `compare` must find nothing, and writers must stand still for less than 3 s.
 *
 *   npm run demo -- move-in [--source redis-server] [--masters 3] [--secure] [--by scan] [--rate 5000] [--faults 2]
 *
 * `--source` is the program: Redis or Valkey. `--secure`: with a user, a password and mutual TLS.
 */
import { parseArgs } from 'node:util';

import { OldRedis } from '../support/moving/old-redis.ts';
import { moveInUnderLoad } from '../support/moving/trial.ts';
import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    source: { type: 'string', default: 'redis-server' },
    masters: { type: 'string', default: '1' },
    secure: { type: 'boolean', default: false },
    by: { type: 'string', default: 'psync' },
    rate: { type: 'string', default: '5000' },
    faults: { type: 'string', default: '2' },
  },
});

const cluster = await ClusterProcesses.start({ slaves: 3 });
let old: OldRedis | undefined;
try {
  const secretsDir = values.secure ? cluster.dir : undefined;
  old = await OldRedis.start({ program: values.source, masters: Number(values.masters), secretsDir });
  const load = { perSecond: Number(values.rate), faults: Number(values.faults), quietMs: 2_000 };
  await moveInUnderLoad({ old, cluster, tell, options: ['--by', values.by], ...load });
  tell('each counter is exact');
} catch (error) {
  console.error(error);
  process.exitCode = 1;
} finally {
  old?.stop();
  await cluster.end();
}
process.exit();
