/** Who may move the master at a Sentinel without a password. That port is open by default, also where the data is not. */
import { hostIn, isLocal } from '../../common/address.ts';
import type { Accounts, AclClient } from '../users/accounts.ts';
import { mayRun } from '../users/rights.ts';

/** A client of this machine, or one that could stop the server anyway. `accounts`: those of the port with the data. */
export function isTrusted(client: Omit<AclClient, 'user'>, accounts: Accounts): boolean {
  if (isLocal(hostIn(client.remoteAddress), hostIn(client.localAddress))) return true;
  const user = accounts.firstUserOf(client);
  return user !== undefined && mayRun(user, 'shutdown');
}
