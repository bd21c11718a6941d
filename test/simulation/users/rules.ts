/** The production code that the simulation of users runs, wired as a server wires it. */
import { storeId } from '../../../src/common/ids.ts';
import type { DeclaredUsers } from '../../../src/common/message/servers.ts';
import type { UsersNotes, UsersStep } from '../../../src/common/users-notes.ts';
import type { UsersRecord } from '../../../src/coordination/metadata-log.ts';
import { afterCommand, settled } from '../../../src/coordination/settings/declared-users.ts';
import { digestOf } from '../../../src/coordination/settings/io/declarations.ts';
import type { Declaration } from '../../../src/coordination/settings/machine-files.ts';
import { usersOfFile } from '../../../src/coordination/settings/merged-users.ts';
import { OwnFile } from '../../../src/coordination/settings/own-file.ts';
import { linesOf, type Users, usersFrom } from '../../../src/redis/acl/users.ts';

export { writtenUsersOf } from '../../../src/server/config/rewriting.ts';
export { fileTextOf } from '../../../src/redis/acl/users.ts';
export type { Declaration };

/** The settings record of the metadata log. It is read anew for each change, as by a new leader. */
export class Log {
  #record: UsersRecord = { version: 0, lines: [] };
  users: Users = usersFrom([]);

  get version(): number {
    return this.#record.version;
  }

  get saved(): Users {
    return usersOfFile(this.#record.configured?.saved);
  }

  hear(present: readonly Declaration[], listed: number): void {
    const before = { all: this.users, configured: this.#record.configured };
    const next = settled(before, { present, listed }, this.version + 1);
    if (next !== undefined) this.#write(next.all, { configured: next.configured });
  }

  command(all: Users): void {
    this.#write(all, {
      configured: afterCommand({ all: this.users, configured: this.#record.configured }, all),
    });
  }

  #write(all: Users, files: Partial<UsersRecord>): void {
    this.#record = JSON.parse(JSON.stringify({ version: this.version + 1, lines: linesOf(all), ...files }));
    this.users = usersFrom(this.#record.lines, all);
  }
}

export interface Directory {
  readonly number: number;
  notes?: UsersNotes;
}

/** One run of a coordination server. */
export class Declarer {
  readonly #file: OwnFile;
  readonly #directory: Directory;
  readonly #server: Pick<Declaration, 'store' | 'name' | 'start'>;

  constructor(name: string, directory: Directory, start: number, users: DeclaredUsers | undefined) {
    this.#directory = directory;
    this.#server = { store: storeId(`${directory.number}`.padStart(32, '0')), name, start: `${start}` };
    this.#file = new OwnFile(users, directory.notes ?? {}, start);
    directory.notes = this.#file.notes;
  }

  get declaration(): Declaration {
    const { users, ...told } = this.#file.told;
    return { ...this.#server, ...told, declared: users, digest: users && digestOf(users) };
  }

  note(step: UsersStep): void {
    this.#file.step(step);
    this.#directory.notes = this.#file.notes;
  }
}
