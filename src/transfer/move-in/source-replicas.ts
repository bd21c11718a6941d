/**
 * Finds the replicas of a source's masters, so that writes can be blocked there too: `CONFIG SET` is not replicated,
 * and a failover would make a replica writable.
 */
import { type Address, formatAddress } from '../../common/address.ts';
import { mastersOf, RemoteServer } from '../remote/server.ts';
import { withoutReply } from '../remote/sources.ts';
import type { FenceRecord } from '../spool/records.ts';
import { settingsOf } from './fence-settings.ts';

/**
 * The timeout for a replica. A slower replica is skipped, and does not get the setting that blocks writes. Waiting
 * longer could prolong the application's downtime, since its master may already be refusing writes.
 */
const REPLY_MS_MAX = 1_000;

export interface SourceReplica {
  readonly name: string;
  /** Undefined if the replica is unreachable. */
  readonly server: RemoteServer | undefined;
  /** The replica's original settings, or undefined if it does not reveal them. */
  readonly own: FenceRecord | undefined;
}

/** Connects to a master's replicas. The signal closes the connections. */
export async function replicasOf(
  master: RemoteServer,
  signal: AbortSignal,
): Promise<readonly SourceReplica[]> {
  const open = async (address: Address): Promise<SourceReplica> => {
    const endpoint = { ...master.endpoint, ...address, timeoutMs: REPLY_MS_MAX };
    const server = await RemoteServer.open(endpoint, { signal }).catch(withoutReply);
    const settings = server && (await settingsOf(server).catch(withoutReply));
    return { name: formatAddress(address), server, own: settings && { ...settings, isReplica: true } };
  };
  return Promise.all((await addressesOf(master)).map(open));
}

/**
 * The addresses of a master's replicas. Skips replicas that announce no port, such as this migration's own replication
 * link, since they are never promoted.
 */
async function addressesOf(master: RemoteServer): Promise<readonly Address[]> {
  const shard = (await mastersOf(master)).find(({ endpoint }) => formatAddress(endpoint) === master.name);
  if (shard?.slots !== undefined) return shard.replicas;
  return [...(await master.info('replication')).values()].flatMap((text) => {
    const [, host, port] = /^ip=([^,]+),port=([1-9]\d*),/.exec(text) ?? [];
    return host === undefined ? [] : [{ host, port: Number(port) }];
  });
}
