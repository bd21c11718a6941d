/** The users of a coordination server's own ports. */
import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import { Accounts, type Directed } from '../../redis/users/accounts.ts';
import { SeldomLine } from '../../common/io/seldom-line.ts';
import { passwords } from '../../redis/users/io/passwords.ts';

/** `onRefused` hears of wrong passwords, but seldom. */
export function accountsOf(
  config: CoordinationConfig & Directed,
  secret: ClusterSecret | undefined,
  onRefused: (who: string) => void,
): Accounts {
  const refusals = new SeldomLine({ warn: onRefused });
  return new Accounts({
    passwords,
    isProtected: config.protectedMode === 'yes',
    mayHavePassword: secret !== undefined,
    renames: config.renames,
    hasAllChannels: config.hasAllChannels,
    onRefused: (who) => refusals.warn(who),
  });
}
