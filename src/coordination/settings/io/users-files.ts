/**
 * Reads and watches the password file and the users (ACL) file. Each server *declares* the users in its files, which
 * means sending them to the other servers.
 *
 *     at the start, or a new password in the file ─► declared to the leader (`settings/declared-users.ts`)
 *     ACL LOAD ─► all servers have the same file, and declare it ─► the leader applies the users
 *     ACL SAVE, or the users file changes to match the current users ─► declared as saved
 */
import { existsSync, readFileSync, watchFile } from 'node:fs';

import { changedUsers, type UsersChange, type UsersRequest } from '../../../redis/acl/change.ts';
import { declaredLinesOf, fullLinesOf } from '../../../redis/acl/declared-lines.ts';
import { RuleProblem } from '../../../redis/acl/rules.ts';
import { DEFAULT_USER } from '../../../redis/acl/user.ts';
import {
  fileTextOf,
  isOpen,
  lacksDefault,
  linesOf,
  openUsers,
  type Users,
  usersIn,
} from '../../../redis/acl/users.ts';
import type { CoordinationConfig } from '../../../common/config/schema.ts';
import type { Log } from '../../../common/io/log.ts';
import { passwords } from '../../../redis/acl/io/passwords.ts';
import { isUtf8, linesIn, NOT_UTF8, plainBytes } from '../../../common/io/plain-text.ts';
import { replaceFile } from '../../../common/io/replacement.ts';
import { secretLinesOf } from '../../../common/io/secret-lines.ts';
import { decoded } from '../../../common/text/decoded.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import type { DeclaredLines, DeclaredUsers } from '../../../common/message/servers.ts';
import type { AdminRefusal } from '../../membership/order.ts';
import { digestOf } from './declarations.ts';
import { isInForce } from '../merged-users.ts';
import type { UsersStep } from '../../../common/users-notes.ts';
import type { Reply } from '../../../common/reply.ts';

const LOOK_EVERY_MS = 1_000;

const noFile =
  'This Redis instance is not configured to use an ACL file. Start the coordination server with --users-file, ' +
  'or use ACL SETUSER: its users are kept';

const onlyGateway =
  'this server is only a gateway, and has no users file: send this to a coordination server';

const noSecret =
  'a password protects nothing as long as anybody can pass for a server of the cluster: give all servers the same --secret-file first';

const unreachable =
  'not all servers can read the new users file now: bring them back, take them out of the list, or use ACL SETUSER. Nothing was changed';

const differing = (servers: readonly string[]): string =>
  `the users file is different or invalid at ${servers.join(', ')}: give all servers the same file. Nothing was changed`;

export interface Declarer {
  /** Resolves when the first declaration is durable, and so may be sent (S4). */
  readonly kept: Promise<void>;
  declared(): DeclaredUsers | undefined;
  /** The passwords, as `NAME HASH`, that edits of this server's file have replaced. */
  superseded(): readonly string[];
  /** Follows the users that the leader has sent. */
  learn(inForce: Users): void;
  /** Follows a change of this server's file, and declares it once the step is durable. Resolves then. */
  note(step: UsersStep): Promise<void>;
  /** Asks the other servers to reread their users files. Returns their replies, keyed by server address. */
  askToReread(step: 'DIGEST' | 'DECLARE'): Promise<ReadonlyMap<string, Reply | undefined>>;
}

interface UsersFilesDeps {
  readonly declarer: Omit<Declarer, 'superseded' | 'learn'>;
  readonly log: Log;
  /** Resolves when the change is in force everywhere, or with the reason why it is not. */
  readonly order: (change: UsersChange, by: string) => Promise<AdminRefusal>;
  readonly users: () => Users;
  /** The version of the settings record that the users are from. Undefined until one has arrived. */
  readonly version: () => number | undefined;
}

interface Files extends Partial<
  Pick<
    CoordinationConfig,
    'password' | 'passwordFile' | 'usersFile' | 'secretFile' | 'coordination' | 'gatewayOnly'
  >
> {
  /** The users defined by the `requirepass` and `user` directives of a `piazza-server`. */
  readonly usersChange?: DeclaredUsers | undefined;
  /** Whether `requirepass` is set. With a users file it has no effect, as in Redis. */
  readonly hasRequirepass?: boolean;
  /** `acl-pubsub-default allchannels` */
  readonly hasAllChannels?: boolean;
}

/**
 * The users that this server's config files and options declare now, after they have declared `before`. Throws an Error
 * with a message for the operator.
 */
export function declaredUsersOf(files: Files, before = openUsers): DeclaredUsers | undefined {
  const { password, passwordFile, usersFile, usersChange } = files;
  if (usersFile !== undefined) return changeOf(usersFile, files, before);
  if (passwordFile !== undefined) return passwordOf(passwordFile);
  return password === undefined ? usersChange : passwordsAre([bytesOf(password)]);
}

/** The UTF-8 bytes of a text, one character per byte, as clients send them. */
const bytesOf = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');

/**
 * Reads the users that are to replace `before`. A file without a line for `default` gives everybody all rights. A failed
 * copy leaves such a file, so it cannot replace users that protect the cluster.
 */
function changeOf(usersFile: string, files: Files, before = openUsers): DeclaredLines {
  const { hasRequirepass = false, hasAllChannels } = files;
  const text = linesIn(readFileSync(usersFile), usersFile).join('\n');
  const read = (dropsIdleRules: boolean): Users => {
    const found = usersIn(text, bytesOf(usersFile), { hash: passwords.hash, hasAllChannels, dropsIdleRules });
    if (found instanceof RuleProblem) throw new Error(decoded(found.text));
    return found;
  };
  const users = read(false);
  if (hasRequirepass && isOpen(users))
    throw new Error(
      `${usersFile} lets everybody in despite requirepass: give the user default its password there, or remove that line`,
    );
  if (lacksDefault(users) && !letsAllDoAll(before))
    throw new Error(
      `${usersFile} is empty or has no line for the user default, and so would let everybody in: restore the file, or give default its password there. ` +
        'If you mean to let everybody in, add the line "user default on nopass ~* &* +@all"',
    );
  return declaredLinesOf(linesOf(read(true)), linesOf(users));
}

const letsAllDoAll = (users: Users): boolean => isOpen(users) && users.get(DEFAULT_USER)?.mayDoAll === true;

const passwordsAre = (given: readonly string[]): DeclaredUsers => ({
  kind: 'set',
  name: DEFAULT_USER,
  words: ['on', 'resetpass', ...given.map((password) => `#${passwords.hash(password)}`)],
});

function passwordOf(file: string): DeclaredUsers {
  const lines = secretLinesOf(file);
  if (lines.length === 0) throw new Error(`${file} has no password in it`);
  return passwordsAre(lines);
}

/** A no-op change, used as a barrier: its reply confirms that every server has the current users. */
const NO_CHANGE: UsersChange = { kind: 'set', name: DEFAULT_USER, words: [] };

const textOf = (declared: DeclaredUsers | undefined): string | undefined =>
  declared?.kind === 'replace' ? fullLinesOf(declared).join('\n') : undefined;

export class UsersFiles {
  readonly #files: Files;
  readonly #deps: UsersFilesDeps;
  #saving = Promise.resolve();
  #parsed: { readonly bytes: Buffer; readonly users: DeclaredUsers } | undefined;

  constructor(files: Files, deps: UsersFilesDeps) {
    this.#files = files;
    this.#deps = deps;
    const { passwordFile, usersFile } = files;
    this.#checkText(passwordFile ?? usersFile);
    const watching = { interval: LOOK_EVERY_MS, persistent: false };
    if (usersFile !== undefined) watchFile(usersFile, watching, () => this.adoptIfInForce());
    else if (passwordFile !== undefined)
      watchFile(passwordFile, watching, () => void this.#renew(passwordFile));
  }

  /** Runs ACL SETUSER, DELUSER, LOAD or SAVE. Resolves with an error message if the command fails. */
  async change(request: UsersRequest, by: string): Promise<AdminRefusal> {
    if (request.kind === 'set' && this.#wouldProtectNothing(request)) return noSecret;
    if (request.kind === 'set' || request.kind === 'delete') return this.#deps.order(request, by);
    const { usersFile } = this.#files;
    if (usersFile === undefined) return this.#files.gatewayOnly === 'yes' ? onlyGateway : noFile;
    try {
      if (request.kind === 'load')
        return await this.#load(changeOf(usersFile, this.#files, this.#deps.users()), by);
      await this.#saveInTurn(usersFile);
      return undefined;
    } catch (error) {
      return `${messageOf(error)}. Nothing was changed`;
    }
  }

  /** Saves run one after the other, since the server keeps a note of only one unfinished write. */
  #saveInTurn(file: string): Promise<void> {
    const saved = this.#saving.then(() => this.#save(file));
    // The caller reports a failure.
    this.#saving = saved.catch(() => undefined);
    return saved;
  }

  async #save(file: string): Promise<void> {
    const { declarer, users, version } = this.#deps;
    const all = users();
    const write = { users: { kind: 'replace', lines: linesOf(all) } as const, savedAt: version() };
    const before = this.#usersFileNow();
    await declarer.note({ kind: 'writing', ...write });
    try {
      await replaceFile(file, Buffer.from(fileTextOf(all), 'latin1'), { isPrivate: true });
    } catch (error) {
      // If only the folder's fsync has failed, the file is replaced, and the note must stay.
      if (this.#usersFileNow() === before) await declarer.note({ kind: 'failed' });
      throw error;
    }
    await declarer.note({ kind: 'written', ...write, users: this.#usersFileNow() ?? write.users });
  }

  async #load(users: DeclaredUsers, by: string): Promise<AdminRefusal> {
    const { declarer, order } = this.#deps;
    const alike = ['', digestOf(users)];
    const digests = await declarer.askToReread('DIGEST');
    const others = [...digests].filter(
      ([, digest]) => digest instanceof Buffer && !alike.includes(digest.toString()),
    );
    if (others.length > 0) return differing(others.map(([server]) => server));
    // Refuse before declaring the file, since a declaration would take effect at the next start.
    const declared = declarer.declared();
    const isNew = digestOf(users) !== (declared && digestOf(declared));
    if (isNew && digests.size + 1 < (this.#files.coordination?.length ?? 0)) return unreachable;
    await declarer.note({ kind: 'written', users });
    await declarer.askToReread('DECLARE');
    return order(users, by);
  }

  /** The hash of the users that this server's config files declare now. Empty if they declare no users. */
  get digest(): string {
    const hasFile = this.#files.usersFile !== undefined;
    const users = hasFile ? this.#usersFileNow() : this.#deps.declarer.declared();
    if (users !== undefined) return digestOf(users);
    return hasFile ? 'invalid' : '';
  }

  /**
   * Declares the users file anew, for an ACL LOAD at another server. If the file is unusable, the last declaration
   * stays.
   */
  async reread(): Promise<void> {
    const users = this.#usersFileNow();
    if (users !== undefined) await this.#deps.declarer.note({ kind: 'written', users });
  }

  /**
   * Declares a changed users file if it matches the users in force, as when it is shared with a server that ran ACL
   * SAVE.
   */
  adoptIfInForce(): void {
    const { declarer, users, version } = this.#deps;
    const found = this.#usersFileNow();
    if (found === undefined || textOf(found) === textOf(declarer.declared())) return;
    if (textOf(found) === linesOf(users()).join('\n'))
      void declarer.note({ kind: 'written', users: found, savedAt: version() });
  }

  /** The parsed users file. Undefined while it cannot be used; ACL LOAD and the next start say why. */
  #usersFileNow(): DeclaredUsers | undefined {
    const { usersFile } = this.#files;
    if (usersFile === undefined) return undefined;
    try {
      const bytes = readFileSync(usersFile);
      if (this.#parsed?.bytes.equals(bytes) !== true)
        this.#parsed = { bytes, users: changeOf(usersFile, this.#files) };
      return this.#parsed.users;
    } catch (error) {
      this.#deps.log.debug(`the users file cannot be used now: ${messageOf(error)}`);
      return undefined;
    }
  }

  /**
   * Whether the change would require a password while there is no cluster secret, so that anyone could bypass the
   * password by posing as a server.
   */
  #wouldProtectNothing(change: UsersChange): boolean {
    const before = this.#deps.users();
    const after = changedUsers(before, change);
    return (
      this.#files.secretFile === undefined &&
      isOpen(before) &&
      !(after instanceof RuleProblem) &&
      !isOpen(after)
    );
  }

  /**
   * Warns if the file is not UTF-8. Names and passwords may contain any bytes, but what users type is sent as UTF-8,
   * and would not match.
   */
  #checkText(file: string | undefined): void {
    if (file === undefined || !existsSync(file) || isUtf8(plainBytes(readFileSync(file), file))) return;
    this.#deps.log.warn(`${file} ${NOT_UTF8}, or only clients that use the file's encoding can log in`);
  }

  async #renew(file: string): Promise<void> {
    const { log, order, declarer, users } = this.#deps;
    try {
      this.#checkText(file);
      const declared = passwordOf(file);
      await declarer.note({ kind: 'edited', users: declared });
      const refusal = await order(NO_CHANGE, 'the password file');
      if (refusal !== undefined) log.warn(`${file} has changed: ${refusal}`);
      else if (isInForce(declared, users()))
        log.info(`${file} has changed: its passwords are in force at every server`);
      else
        log.info(
          `${file} has changed: the change takes full effect when the other servers have the same file`,
        );
    } catch (error) {
      log.warn(`${file} has changed, but the old password stays in force: ${messageOf(error)}`);
    }
  }
}
