/**
 * What `CONFIG GET requirepass` shows. Users have only the hashes of their passwords. So a server remembers the last few that
 * were given as `requirepass`, and shows one only while it logs the user `default` in.
 */
import type { Accounts } from '../../users/accounts.ts';
import { DEFAULT_USER } from '../../users/user.ts';

export const REQUIREPASS = 'requirepass';

/**
 * How many passwords are remembered. A change may fail or lose against another, which leaves an earlier password in
 * force.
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

  /** The remembered password that logs in the user `default`; empty if there is none. */
  inForceFor({ users, passwords }: Pick<Accounts, 'users' | 'passwords'>): string {
    const hashes = users.get(DEFAULT_USER)?.passwords ?? [];
    return this.#all.find((password) => hashes.includes(passwords.hash(password))) ?? '';
  }
}
