/** Without a cluster secret, whoever reaches a server's ports can pass for another server, and needs no password. */
import { isLoopback } from '../../common/address.ts';
import { isOpen, type Users } from './users.ts';

const PASSWORD_WITHOUT_SECRET =
  'this cluster has a password, which protects nothing as long as other machines can pass for its servers: ' +
  'give all servers the same --secret-file ("openssl rand -base64 32" makes a secret)';

interface Exposure {
  readonly host: string;
  readonly secretFile?: string | undefined;
}

/** Why a server with these options must not serve a cluster that has these users; undefined if it may. */
export const refusalOfExposure = ({ host, secretFile }: Exposure, users: Users): string | undefined =>
  secretFile !== undefined || isLoopback(host) || isOpen(users) ? undefined : PASSWORD_WITHOUT_SECRET;
