/**
 * A server's ACL users: authenticates clients, and checks their permissions.
 *
 *     connected ─► the user `default`, if it needs no password ─► AUTH ─► another user
 *               └► nobody: may only log in
 *
 * The users come from the coordination server. When they change, connected clients keep their user, with its new rules.
 * But a client that connected before the cluster's users first arrived is authenticated again against them.
 */
import { hostIn, isLocal } from '../../common/address.ts';
import { CommandNames, type Renames } from '../commands/command-names.ts';
import { echoing, textOf } from '../resp/errors.ts';
import type { CommandSpec } from '../commands/registry.ts';
import { quoted } from '../../common/text/quoted.ts';
import { Failure } from '../../common/reply.ts';
import { AclLog, type Refused } from './acl-log.ts';
import { type Denial, denialText, refusalOf } from './permission.ts';
import type { Place } from './databases.ts';
import { LoginThrottle } from './login-throttle.ts';
import { RunningCommands } from './running-commands.ts';
import type { Hash } from './rules.ts';
import type { User } from '../keyspace/rights.ts';
import { DEFAULT_USER, SERVER } from './user.ts';
import { isOpen, openUsers, type Users, usersFrom } from './users.ts';

/** A client's connection, as far as its user is concerned. */
export interface AclClient {
  readonly remoteAddress: string;
  readonly localAddress: string;
  /** The logged-in user; undefined if the client must log in first. */
  user: User | undefined;
}

export interface Passwords {
  readonly hash: Hash;
  /** Returns a string of random hex digits. */
  readonly random: (digits: number) => string;
}

/** The settings that only `piazza-server` has. */
export interface Directed {
  readonly renames?: Renames | undefined;
  /** `acl-pubsub-default allchannels` */
  readonly hasAllChannels?: boolean | undefined;
}

export interface AccountsOptions extends Directed {
  readonly passwords: Passwords;
  /** While no password is set, only clients on this machine are let in. */
  readonly isProtected: boolean;
  /** Whether the cluster may require a password. If so, few commands are allowed until its users are known. */
  readonly mayHavePassword?: boolean;
  /** Called when a login is refused, with a human-readable description of who tried. */
  readonly onRefused?: (who: string) => void;
}

const NAME_SHOWN_MAX = 64;

const noAuth = new Failure('NOAUTH Authentication required.');

const protectedMode = new Failure(
  'DENIED no password is set, so only clients on the same machine may connect. ' +
    'To let others in, start the coordination server with --password-file, or every server with --protected-mode no',
);

const notJoined = new Failure('CLUSTERDOWN this server has not joined its cluster yet');

/**
 * The rules until the users are known: they allow what libraries and probes send on connecting. Subscribers get no
 * messages meanwhile.
 */
const BEFORE_JOINING =
  'user default on nopass -@all +@connection -@admin -@dangerous +info +role +cluster -cluster|getkeysinslot +piazza|status' +
  ' &* +subscribe +psubscribe +ssubscribe +unsubscribe +punsubscribe +sunsubscribe';

interface Login {
  readonly name: string;
  readonly hash: string;
}

export class Accounts {
  readonly log = new AclLog();
  readonly running = new RunningCommands(() => this.#users);
  readonly passwords: Passwords;
  readonly throttle: LoginThrottle;
  readonly isProtected: boolean;
  readonly names: CommandNames;
  readonly hasAllChannels: boolean;
  /**
   * The passwords, as `NAME HASH`, that an edit of this server's file has replaced. The cluster's users keep them until
   * all files are edited, but here they are refused, unless their user has no other (S4).
   */
  superseded = (): readonly string[] => [];
  readonly #onRefused: (who: string) => void;
  #users: Users;
  #isKnown = false;
  /** The number of times that the cluster's users have been received. */
  #heard = 0;
  /** The last login of each client. */
  readonly #logins = new WeakMap<AclClient, Login>();
  /** The hash of the password of this process' own client. */
  #ownPassword: string | undefined;

  constructor({
    passwords,
    isProtected,
    mayHavePassword = false,
    onRefused = () => undefined,
    renames,
    hasAllChannels = false,
  }: AccountsOptions) {
    this.#users = mayHavePassword ? usersFrom([BEFORE_JOINING]) : openUsers;
    this.passwords = passwords;
    this.throttle = new LoginThrottle(passwords.hash, passwords.random(32));
    this.isProtected = isProtected;
    this.#onRefused = onRefused;
    this.names = new CommandNames(renames);
    this.hasAllChannels = hasAllChannels;
  }

  get users(): Users {
    return this.#users;
  }

  /**
   * Sets provisional users from this server's own files, until the cluster's users arrive. While no users are known at
   * all, any login is provisionally accepted.
   */
  assume(users: Users): void {
    this.#users = users;
    this.#isKnown = true;
  }

  replace(users: Users): void {
    this.assume(users);
    this.#heard += 1;
  }

  /** The client's user after `replace` has changed the users. Undefined if the client must log in again. */
  userNow(client: AclClient): User | undefined {
    if (client.user === SERVER) return SERVER;
    if (client.user !== undefined && this.#heard > 1) return this.#users.get(client.user.name);
    const login = this.#heard > 1 ? undefined : this.#logins.get(client);
    if (login === undefined) return this.firstUserOf(client);
    const user = this.#userBy(login);
    return user?.isOpen === true && this.#isKeptOut(client) ? undefined : user;
  }

  /** Whether logins are accepted unchecked, because the cluster may have passwords that are not known yet. */
  get areLoginsUnchecked(): boolean {
    return !this.#isKnown && this.#users !== openUsers;
  }

  get isKnown(): boolean {
    return this.#isKnown;
  }

  /**
   * Sets the password with which an in-process client logs in as the internal server user. Returns that user's name.
   */
  admitOwnClient(password: string): string {
    this.#ownPassword = this.passwords.hash(password);
    return SERVER.name;
  }

  /** Whether clients need no password: they begin as the user `default`. */
  get isOpen(): boolean {
    return isOpen(this.#users);
  }

  /**
   * Whether the user `default` is known to have no password. A client that sends `AUTH password` is then misconfigured.
   */
  get takesNoPassword(): boolean {
    return this.#isKnown && this.#users.get(DEFAULT_USER)?.isOpen === true;
  }

  /** The user of a new connection; undefined if it must log in. */
  firstUserOf(client: Omit<AclClient, 'user'>): User | undefined {
    return this.isOpen && !this.#isKeptOut(client) ? this.#users.get(DEFAULT_USER) : undefined;
  }

  /** Whether protected mode applies to this client: a remote client may then log in only with a real password. */
  #isKeptOut({ remoteAddress, localAddress }: Omit<AclClient, 'user'>): boolean {
    const isProtected = this.isProtected && this.#isKnown && this.isOpen;
    return isProtected && !isLocal(hostIn(remoteAddress), hostIn(localAddress));
  }

  /** Authenticates a client. Returns `protected` if protected mode rejects a remote login to a `nopass` user. */
  logIn(
    client: AclClient,
    name: string,
    password: string,
    nowMs: number,
  ): 'accepted' | 'wrong' | 'protected' {
    const hash = this.passwords.hash(password);
    const user = this.#userBy({ name, hash });
    if (user?.isOpen === true && user !== SERVER && this.#isKeptOut(client)) return 'protected';
    if (user !== undefined || !this.#isKnown) {
      this.#logins.set(client, { name, hash });
      client.user = user ?? client.user;
      return 'accepted';
    }
    const host = hostIn(client.remoteAddress);
    this.throttle.noteFailure(host, { name, hash, rules: this.#users.get(name) }, nowMs);
    this.#onRefused(`${quoted(Buffer.from(name.slice(0, NAME_SHOWN_MAX), 'latin1'))} from ${host}`);
    return 'wrong';
  }

  #userBy({ name, hash }: Login): User | undefined {
    if (name === SERVER.name && this.#ownPassword !== undefined && isAmong([this.#ownPassword], hash))
      return SERVER;
    const user = this.#users.get(name);
    return user?.isOn === true && (user.isOpen || isAmong(this.#passwordsOf(user), hash)) ? user : undefined;
  }

  #passwordsOf({ name, passwords }: User): readonly string[] {
    const superseded = this.superseded();
    const left = passwords.filter((hash) => !superseded.includes(`${name} ${hash}`));
    return left.length > 0 ? left : passwords;
  }

  /**
   * The hashes of the passwords of `default` that this client may read. While there are several, as in a rotation, one
   * of them must not reveal another.
   */
  readableBy(client: AclClient): readonly string[] {
    const hashes = this.#users.get(DEFAULT_USER)?.passwords ?? [];
    if (hashes.length <= 1 || client.user?.name !== DEFAULT_USER) return hashes;
    return hashes.filter((hash) => hash === this.#logins.get(client)?.hash);
  }

  /** The error for a client that must log in first. */
  whyNobody(): Failure {
    return this.isOpen ? protectedMode : noAuth;
  }

  /** Undefined if this client may run the command. */
  denialOf(
    { user }: AclClient,
    spec: CommandSpec,
    args: readonly Buffer[],
    place: Place,
  ): Denial | Failure | undefined {
    if (user !== undefined) return refusalOf(user, spec, args, place);
    return spec.flags.includes('no_auth') ? undefined : this.whyNobody();
  }

  /** Notes a refusal, and returns the error for it. */
  refuse({ reason, object }: Denial, refused: Omit<Refused, 'reason' | 'object'>): Failure {
    if (!this.#isKnown) return notJoined;
    this.log.note({ ...refused, reason, object });
    return echoing(
      `NOPERM ${denialText(textOf(Buffer.from(refused.user, 'latin1')), { reason, object }, false)}`,
    );
  }
}

/** Whether `wanted` is among the hashes. Compares in constant time. */
function isAmong(hashes: readonly string[], wanted: string): boolean {
  let isFound = false;
  for (const hash of hashes) {
    let difference = hash.length ^ wanted.length;
    for (let index = 0; index < wanted.length; index += 1)
      difference |= hash.charCodeAt(index) ^ wanted.charCodeAt(index);
    isFound ||= difference === 0;
  }
  return isFound;
}
