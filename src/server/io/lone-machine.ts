/**
 * A machine that has run alone joins others when it is started with `--servers`. Until then they cannot reach its coordination
 * server. If a new machine were first in the list, it would begin a second, empty cluster meanwhile (J12).
 */
import { existsSync } from 'node:fs';

import { type Address, formatAddress } from '../../common/address.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { probePort } from '../../common/io/link.ts';
import { DISTANCES, serversOf } from '../parts.ts';

/** A machine that does not answer within this time counts as down. */
const PROBE_MS = 500;

/** Rejects with a message for the user if this machine would found a cluster beside one that runs alone. */
export async function refuseSecondCluster(
  config: ServerConfig,
  { entry, journalDir }: { readonly entry: Address | undefined; readonly journalDir: string },
): Promise<void> {
  const [first, ...others] = serversOf(config);
  if (first === undefined || first.host !== entry?.host || first.port !== entry.port) return;
  if (existsSync(journalDir)) return;
  const areAlone = await Promise.all(others.map(runsAlone));
  const lone = others.find((_, at) => areAlone[at]);
  if (lone === undefined) return;
  throw new Error(
    `${formatAddress(lone)} runs without --servers, and this machine would begin a second, empty cluster: ` +
      'name that one first in --servers, on all machines',
  );
}

/**
 * A machine with `--servers` opens its coordination port before its read port. So if only the latter is open, it runs
 * alone.
 */
const runsAlone = async ({ host, port }: Address): Promise<boolean> =>
  (await probePort(host, port + DISTANCES.reads, PROBE_MS)) === 'open' &&
  (await probePort(host, port + DISTANCES.coordination, PROBE_MS)) === 'refused';
