/** How a server keeps track of the ACL users that it writes into its own config file (S4). */
import type { DeclaredUsers, WrittenUsers } from './message/servers.ts';

export interface UsersNote extends WrittenUsers {
  readonly users: DeclaredUsers;
}

export interface UsersNotes {
  /** The users that the server declared last, and the ids of its latest files, oldest first. */
  readonly last?:
    | { readonly users: DeclaredUsers | undefined; readonly revisions: readonly number[] }
    | undefined;
  readonly written?: UsersNote | undefined;
  /** The passwords, as `NAME HASH`, that edits of the file have replaced, and that the cluster may still have. */
  readonly superseded?: readonly string[] | undefined;
  /**
   * Set while the file is being replaced. After a crash, the note counts if the file has its users at the next start.
   * Otherwise it `isVoid`: an operator may have edited the old file or the new one, so only the passwords that the write
   * `adds` count as no edit.
   */
  readonly writing?:
    | { readonly note: UsersNote; readonly adds: readonly string[]; readonly isVoid?: true }
    | undefined;
}

export type UsersStep =
  | ({ readonly kind: 'writing' | 'written' } & Omit<UsersNote, 'id'>)
  | { readonly kind: 'failed' }
  /** An operator has changed a file that is watched. */
  | { readonly kind: 'edited'; readonly users: DeclaredUsers };
