/** What a process reports about its access protection (logins, TLS, protected mode), for `piazza-client doctor`. */
import type { Guards } from '../../../../common/message/usage.ts';
import type { ClientTls } from '../../connections/io/client-tls.ts';
import type { Accounts } from '../../../acl/accounts.ts';

type Tls = Pick<ClientTls, 'isMutual' | 'isRequired' | 'expiresAt'>;

export function guardsOf(isExposed: boolean, accounts: Accounts, tls: Tls | undefined): Guards {
  // If TLS is required but no certificate is configured, no client can connect; only other servers can.
  const needsProof = tls !== undefined && (tls.isMutual || (tls.isRequired && tls.expiresAt === undefined));
  return {
    isExposed,
    needsLogin: !accounts.isOpen || needsProof,
    isProtected: accounts.isProtected,
    certificateExpiresAt: tls?.expiresAt,
  };
}
