/**
 * The fast path's permission check. It refuses nothing: a command that it cannot allow goes to the dispatcher, which
 * decides, and writes the ACL log.
 *
 * Invariant: whatever is allowed here, `redis/acl/permission.ts` allows too. Only the first selector with the command
 * and the database is tried, so that all keys of a command pass the same selector.
 */
import type { Part } from '../../../common/util/short-copy.ts';
import type { PlainSession } from '../../../redis/frontend/session/local-slave.ts';
import { type Grant, hasDatabase, mayUse, type Use, type User } from '../../../redis/keyspace/rights.ts';

export class PlainRights {
  readonly #use: Use;
  /** What `#grant` was chosen for. Users are immutable, so ACL SETUSER gives a connection another `User`. */
  #user: User | undefined;
  #database = 0;
  #command = '';
  #grant: Grant | undefined;
  #hasEveryKey = false;

  /** `use` is what the commands do with their keys. */
  constructor(use: Use) {
    this.#use = use;
  }

  mayRun({ user, database }: PlainSession, command: string): boolean {
    const isChosen =
      user === this.#user &&
      (user?.mayDoAll === true || (database === this.#database && command === this.#command));
    if (!isChosen) this.#choose(user, database, command);
    return this.#grant !== undefined;
  }

  /** Whether the command of the last `mayRun` may use this key. */
  mayUse({ bytes, from, to }: Part): boolean {
    return (
      this.#hasEveryKey || mayUse(this.#grant?.keys ?? [], bytes.toString('latin1', from, to), this.#use)
    );
  }

  #choose(user: User | undefined, database: number, command: string): void {
    this.#user = user;
    this.#database = database;
    this.#command = command;
    this.#grant = user?.grants.find((grant) => grant.allowed.has(command) && hasDatabase(grant, database));
    const { reads, writes } = this.#use;
    this.#hasEveryKey = (this.#grant?.keys ?? []).some(
      ({ glob, mayRead, mayWrite }) => glob === '*' && (mayRead || !reads) && (mayWrite || !writes),
    );
  }
}
