/**
 * Prevents a second cluster from forming when an operator adds machines to a standalone server. The first server in
 * `--servers` bootstraps a cluster if it finds none, and it cannot find the existing server until that is restarted
 * with `--servers`. So a new machine that is listed first would start a second, empty cluster (J12).
 */
import { existsSync } from 'node:fs';

import { type Address, formatAddress } from '../../common/address.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { probePort } from '../../common/io/link.ts';
import { DISTANCES, serversOf } from '../parts.ts';

/** A machine that does not answer within this time counts as down. */
const PROBE_MS = 500;

/**
 * Rejects with a user-facing message if this server would bootstrap a cluster while a listed server runs standalone.
 */
export async function refuseSecondCluster(
  config: ServerConfig,
  { entry, metadataLogDir }: { readonly entry: Address | undefined; readonly metadataLogDir: string },
): Promise<void> {
  const [first, ...others] = serversOf(config);
  if (first === undefined || first.host !== entry?.host || first.port !== entry.port) return;
  if (existsSync(metadataLogDir)) return;
  const areAlone = await Promise.all(others.map(runsAlone));
  const lone = others.find((_, at) => areAlone[at]);
  if (lone === undefined) return;
  throw new Error(
    `${formatAddress(lone)} runs without --servers, and this machine would begin a second, empty cluster: ` +
      'name that one first in --servers, on all machines',
  );
}

/**
 * Whether the server at this address runs without `--servers`. With that option, it opens its coordination port before
 * its read port. So an open read port with a closed coordination port means that it runs standalone.
 */
const runsAlone = async ({ host, port }: Address): Promise<boolean> =>
  (await probePort(host, port + DISTANCES.reads, PROBE_MS)) === 'open' &&
  (await probePort(host, port + DISTANCES.coordination, PROBE_MS)) === 'refused';
