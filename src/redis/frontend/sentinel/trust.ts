/**
 * Who may force a failover at a Sentinel without a password. That port is open by default, even where the data is
 * protected.
 */
import { hostIn, isLocal } from '../../../common/address.ts';
import type { Accounts, AclClient } from '../../acl/accounts.ts';
import { mayRun } from '../../keyspace/rights.ts';

/** Whether the client is local, or could shut the server down anyway. `accounts` are those of the data port. */
export function isTrusted(client: Omit<AclClient, 'user'>, accounts: Accounts): boolean {
  if (isLocal(hostIn(client.remoteAddress), hostIn(client.localAddress))) return true;
  const user = accounts.firstUserOf(client);
  return user !== undefined && mayRun(user, 'shutdown');
}
