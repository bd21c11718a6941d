/** Failovers among three machines of `piazza-server`. */
import { setTimeout as pause } from 'node:timers/promises';

import { type PiazzaServer, untilHealthy } from '../support/processes/piazza-servers.ts';

/** How long a machine stays dead. */
const AWAY_MS = 1_000;

/** The machine that owns the data, as a Sentinel says. All must be running. */
export async function masterOf(servers: readonly PiazzaServer[]): Promise<PiazzaServer> {
  const named = await servers[0]?.namedMaster();
  const master = servers.find(({ host, port }) => `${host}:${port}` === named);
  if (master === undefined) throw new Error(`the Sentinel names ${named} as the master`);
  return master;
}

/** Kills it with SIGKILL, and resolves when it is back and the cluster is healthy. */
export async function crash(victim: PiazzaServer, servers: readonly PiazzaServer[]): Promise<void> {
  await victim.kill();
  await pause(AWAY_MS);
  await victim.start();
  await untilHealthy(servers);
}
