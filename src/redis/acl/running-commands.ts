/**
 * The commands that take several steps, and run to their end although their user loses the right to them: KEYS, a flush
 * and their relatives, and a transaction while its owner has it. In Redis they would have ended before the users
 * changed. So a server confirms a change of users only when they have (S1).
 */
import type { User } from '../keyspace/rights.ts';
import { selectorText, SERVER } from './user.ts';
import type { Users } from './users.ts';

const rightsOf = (user: User | undefined): string | undefined => user?.grants.map(selectorText).join();

export class RunningCommands {
  readonly #users: () => Users;
  /** A connection has at most one such command. */
  readonly #commands = new Set<{ readonly user: User }>();
  /** There is one for each change of settings that arrives while an outdated command runs. */
  readonly #waiting: (() => void)[] = [];

  constructor(users: () => Users) {
    this.#users = users;
  }

  /** Notes a command of this user. The returned function notes its end, and may be called again. */
  begin(user: User | undefined): () => void {
    if (user === undefined || user === SERVER) return () => undefined;
    const command = { user };
    this.#commands.add(command);
    return () => {
      this.#commands.delete(command);
      this.#release();
    };
  }

  /** Calls `then` once no command runs with rights that its user has no longer. Calls are made in order. */
  whenCurrent(then: () => void): void {
    this.#waiting.push(then);
    this.#release();
  }

  #release(): void {
    if (this.#waiting.length === 0) return;
    const users = this.#users();
    for (const { user } of this.#commands) if (rightsOf(user) !== rightsOf(users.get(user.name))) return;
    for (const then of this.#waiting.splice(0)) then();
  }
}
