/**
 * The demo `move-in` by scan: from a user without PSYNC and CONFIG into a ring, and out again, under the same load and faults.
 *
 *   npm run demo -- move-by-scan [--source redis-server] [--target valkey-server] [--masters 3] [--partitions 4] [--rate 5000] [--faults 2]
 *
 * `--source` and `--target` are programs: Redis or Valkey. With `--masters`, both are clusters. Two processors serve few partitions at this rate.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { OldRedis } from '../support/moving/old-redis.ts';
import { HOSTED_RULES, inAndOutByScan } from '../support/moving/scan-trial.ts';
import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import { valkey9 } from '../support/processes/real-redis.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    source: { type: 'string', default: 'redis-server' },
    target: { type: 'string', default: valkey9().program ?? 'redis-server' },
    masters: { type: 'string', default: '1' },
    partitions: { type: 'string', default: '4' },
    rate: { type: 'string', default: '5000' },
    faults: { type: 'string', default: '2' },
  },
});

const cluster = await ClusterProcesses.start({
  slaves: 3,
  coordination: ['--partitions', values.partitions],
});
const servers: OldRedis[] = [];

async function hosted(program: string): Promise<OldRedis> {
  const secretsDir = join(cluster.dir, `secrets-${servers.length}`);
  mkdirSync(secretsDir);
  const server = await OldRedis.start({
    program,
    secretsDir,
    masters: Number(values.masters),
    rules: HOSTED_RULES,
  });
  servers.push(server);
  return server;
}

try {
  const [old, next] = [await hosted(values.source), await hosted(values.target)];
  const load = { perSecond: Number(values.rate), faults: Number(values.faults), quietMs: 2_000 };
  await inAndOutByScan({ old, cluster, tell, ...load }, next);
  tell('each counter is exact');
} catch (error) {
  console.error(error);
  process.exitCode = 1;
} finally {
  for (const server of servers) server.stop();
  await cluster.end();
}
process.exit();
