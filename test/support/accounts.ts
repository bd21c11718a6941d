/** Users with real passwords. */
import { Accounts } from '../../src/redis/acl/accounts.ts';
import type { Users } from '../../src/redis/acl/users.ts';
import { passwords } from '../../src/redis/acl/io/passwords.ts';

export function accountsOf(users: Users, isProtected = false): Accounts {
  const accounts = new Accounts({ passwords, isProtected });
  accounts.replace(users);
  return accounts;
}
