/**
 * The plaintext for `CONFIG GET requirepass`. ACL users store only password hashes, so the server remembers the last
 * few `requirepass` values, and shows whichever is still a valid password of the user `default`.
 */
import type { Accounts } from '../acl/accounts.ts';
import { DEFAULT_USER } from '../acl/user.ts';

export const REQUIREPASS = 'requirepass';

/**
 * How many passwords are remembered. The newest may not be in force, since a password change can fail or lose a race
 * with another.
 */
const PASSWORDS_MAX = 8;

/** The longest password with which a client can log in. */
const BYTES_MAX = 16_384;

export class KnownPasswords {
  /** Whether the passwords are sent to other servers. Without a cluster secret, anybody could pose as a server. */
  areShared = false;
  /** The passwords, newest first, with one character per byte. */
  #all: readonly string[] = [];

  /** Remembers a password. Returns false if it is empty or too long. */
  note(password: string): boolean {
    if (password === '' || password.length > BYTES_MAX) return false;
    this.#all = [...new Set([password, ...this.#all])].slice(0, PASSWORDS_MAX);
    return true;
  }

  /** The remembered password that logs in the user `default`; empty if there is none. `hashes` narrows the choice. */
  inForceFor(
    { users, passwords }: Pick<Accounts, 'users' | 'passwords'>,
    hashes = users.get(DEFAULT_USER)?.passwords ?? [],
  ): string {
    return this.#all.find((password) => hashes.includes(passwords.hash(password))) ?? '';
  }
}
