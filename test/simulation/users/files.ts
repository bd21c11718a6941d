/** The text of a simulated machine's `redis.conf` or users file, read and written by the production code. */
import type { DeclaredUsers } from '../../../src/common/message/servers.ts';
import { changedUsers, type UsersChange } from '../../../src/redis/acl/change.ts';
import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import { linesOf, openUsers, type Users, usersIn } from '../../../src/redis/acl/users.ts';
import { directivesIn } from '../../../src/server/config/directives.ts';
import { rewritten, userValuesOf } from '../../../src/server/config/rewriting.ts';
import { type Setup, setupOf } from '../../../src/server/config/setup.ts';
import { fileTextOf, writtenUsersOf } from './rules.ts';

export const STYLES = ['requirepass', 'user-lines', 'users-file'] as const;
export type Style = (typeof STYLES)[number];

/** A hash that can be read back, so that a failure names passwords. */
export const hash = (password: string): string => Buffer.from(password).toString('hex').padEnd(64, '0');
const passwordOf = (hashed: string): string => Buffer.from(hashed, 'hex').toString().replaceAll('\0', '');

/** The passwords with which a client can log in. `*` stands for any. */
export const passwordsIn = (users: Users): readonly string[] =>
  [...users.values()].flatMap(({ isOn, isOpen, passwords }) => {
    if (!isOn) return [];
    return isOpen ? ['*'] : passwords.map(passwordOf);
  });

export function changed(users: Users, change: UsersChange): Users {
  const next = changedUsers(users, change);
  if (next instanceof RuleProblem) throw new Error(next.text);
  return next;
}

export class File {
  readonly style: Style;
  readonly text: string;
  /** Undefined if the file names no user. */
  readonly declared: DeclaredUsers | undefined;
  readonly users: Users;
  readonly #setup: Setup | undefined;

  constructor(style: Style, text: string) {
    [this.style, this.text] = [style, text];
    this.#setup = style === 'users-file' ? undefined : parsedConf(text);
    this.declared = this.#setup === undefined ? parsedUsersFile(text) : this.#setup.config.usersChange;
    this.users = this.declared === undefined ? openUsers : changed(openUsers, this.declared);
  }

  get passwords(): readonly string[] {
    return this.declared === undefined ? [] : passwordsIn(this.users);
  }

  /** As an operator writes these users. */
  static of(style: Style, users: Users): File {
    const [only = '', other] = passwordsIn(users);
    const isPlain = style === 'requirepass' && users.size === 1 && other === undefined && only !== '*';
    return new File(style, isPlain ? `requirepass ${only}\n` : fileTextOf(users));
  }

  /** The file after CONFIG REWRITE or ACL SAVE, and what the server notes as written. */
  saved(
    users: Users,
    knowsPassword: boolean,
  ): { readonly file: File; readonly users: DeclaredUsers | undefined } {
    if (this.#setup === undefined) {
      const file = new File(this.style, fileTextOf(users));
      return { file, users: file.declared };
    }
    const password = knowsPassword ? passwordOf(users.get('default')?.passwords[0] ?? '') : '';
    const file = new File(this.style, rewritten(this.text, userValuesOf(this.#setup, { users }, password)));
    const written = writtenUsersOf(file.#setup ?? this.#setup, { users });
    if (written === undefined && file.declared !== undefined)
      throw new Error(`the written file lacks the users:\n${file.text}`);
    return { file, users: written };
  }
}

/** Parsing a whole configuration is the slowest part of a run, and runs share many texts. */
const setups = new Map<string, Setup>();

function parsedConf(text: string): Setup {
  const deps = { hash, env: {}, pathOf: (...parts: readonly string[]) => parts.join('/') };
  const setup = setups.get(text) ?? setupOf(directivesIn('redis.conf', text.split('\n')), deps);
  if ('complaints' in setup) throw new Error(`${setup.complaints.join()} in\n${text}`);
  setups.set(text, setup);
  return setup;
}

function parsedUsersFile(text: string): DeclaredUsers {
  const users = usersIn(text, 'users', { hash });
  if (users instanceof RuleProblem) throw new Error(users.text);
  return { kind: 'replace', lines: linesOf(users) };
}
