/** Generates passwords, and hashes them as Redis does, so that Redis ACL files work unchanged. */
import { createHash, randomBytes } from 'node:crypto';

import type { Accounts, Passwords } from '../accounts.ts';

export const passwords: Passwords = {
  hash: (password) => createHash('sha256').update(password, 'latin1').digest('hex'),
  random: (digits) =>
    randomBytes(Math.ceil(digits / 2))
      .toString('hex')
      .slice(0, digits),
};

export interface OwnLogin {
  readonly user: string;
  readonly password: string;
}

/** All of a server's own clients share one login, since a backup and a dump may be made at the same time. */
const ownLogins = new WeakMap<Accounts, OwnLogin>();

/** The login with which a client inside this process may do everything. */
export function ownLoginAt(accounts: Accounts): OwnLogin {
  const password = ownLogins.get(accounts)?.password ?? passwords.random(64);
  const login = { user: accounts.admitOwnClient(password), password };
  ownLogins.set(accounts, login);
  return login;
}
