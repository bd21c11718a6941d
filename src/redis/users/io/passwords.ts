/** Hashes passwords as Redis does, so that its users files can be taken over, and makes new ones. */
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

/** With this a client of this process may do everything. An earlier one can no longer log in. */
export function ownLoginAt(accounts: Accounts): OwnLogin {
  const password = passwords.random(64);
  return { user: accounts.admitOwnClient(password), password };
}
