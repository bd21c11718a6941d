/**
 * What `CONFIG GET requirepass` shows. Users have only the hashes of their passwords. So a server remembers the last few that
 * were given as `requirepass`, and shows one only while it logs the user `default` in.
 */
import type { Accounts } from '../../users/accounts.ts';
import { DEFAULT_USER } from '../../users/user.ts';

export const REQUIREPASS = 'requirepass';

/** A change may fail, or lose against another one. Then an earlier password stays in force. */
const PASSWORDS_MAX = 8;

/** Nobody can log in with a longer one. */
const BYTES_MAX = 16_384;

export class KnownPasswords {
  /** Whether other servers are told of them. Without a secret anybody could pass for one. */
  areShared = false;
  /** The newest is first. Characters are bytes. */
  #all: readonly string[] = [];

  /** Returns false if it is not worth remembering. */
  note(password: string): boolean {
    if (password === '' || password.length > BYTES_MAX) return false;
    this.#all = [...new Set([password, ...this.#all])].slice(0, PASSWORDS_MAX);
    return true;
  }

  /** Empty if none of them is in force. */
  inForceFor({ users, passwords }: Pick<Accounts, 'users' | 'passwords'>): string {
    const hashes = users.get(DEFAULT_USER)?.passwords ?? [];
    return this.#all.find((password) => hashes.includes(passwords.hash(password))) ?? '';
  }
}
