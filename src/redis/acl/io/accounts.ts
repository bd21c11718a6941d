/** Sets up the users of a server's ports from its settings. */
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import { Accounts, type Directed } from '../accounts.ts';
import { RateLimitedLog } from '../../../common/io/rate-limited-log.ts';
import { passwords } from './passwords.ts';

/** `onRefused` is called for wrong passwords, at a limited rate. */
export function accountsOf(
  config: Directed & { readonly protectedMode: 'yes' | 'no' },
  secret: ClusterSecret | undefined,
  onRefused: (who: string) => void,
): Accounts {
  const refusals = new RateLimitedLog({ warn: onRefused });
  return new Accounts({
    passwords,
    isProtected: config.protectedMode === 'yes',
    mayHavePassword: secret !== undefined,
    renames: config.renames,
    hasAllChannels: config.hasAllChannels,
    onRefused: (who) => refusals.warn(who),
  });
}
