/** The types for ACL users and their rules (see `acl/user.ts`), and basic checks of key and database access. */
import { matchesExactly } from '../../common/glob/glob.ts';
import { countWhile } from './packed.ts';

/** The first rule is `+@all` or `-@all`. */
export type CommandRules = readonly string[];

export interface KeyPattern {
  readonly glob: string;
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
}

/**
 * An ACL selector. A command is allowed only if a single selector allows it with all its keys, channels and databases.
 */
export interface Selector {
  readonly keys: readonly KeyPattern[];
  /** The allowed channels, as glob patterns. */
  readonly channels: readonly string[];
  readonly commands: CommandRules;
  /** The allowed databases, sorted and distinct; undefined allows all. */
  readonly databases: readonly number[] | undefined;
}

/** A selector whose command rules have been evaluated. */
export interface Grant extends Selector {
  /** The names of the commands and subcommands that it allows. */
  readonly allowed: ReadonlySet<string>;
}

/** A user's rules. The rules outside parentheses form the root selector. */
export interface Rules extends Selector {
  /** Whether anybody can log in as this user. Clients that are already logged in are not affected. */
  readonly isOn: boolean;
  /** `nopass`: any password is accepted. New clients begin as the user `default` if it is on and has `nopass`. */
  readonly isOpen: boolean;
  /** SHA-256, in hex. */
  readonly passwords: readonly string[];
  /** The additional selectors, which rules give in parentheses. */
  readonly selectors: readonly Selector[];
}

/** What a script needs of `commands/command-names.ts`. */
export interface Names {
  realOf(args: readonly Buffer[]): readonly Buffer[] | undefined;
}

export interface User extends Rules, Grant {
  readonly name: string;
  /** The grant of the root selector, followed by those of the other selectors. */
  readonly grants: readonly Grant[];
  /** Whether the user is unrestricted, so that nothing needs checking. */
  readonly mayDoAll: boolean;
  /** The user as a line of rules, the form in which servers exchange it (`acl/user.ts`). */
  readonly line: string;
  /**
   * Set for a script or transaction by a server that was started with `--allow-flush yes`. The ACL rules still apply.
   */
  readonly mayFlush?: true;
  /** The gateway's command names. Set by a slave for a script that has come through a gateway. */
  readonly names?: Names;
  /** Set if this user's scripts may use real command names, whatever `rename-command` says. */
  readonly knowsRealNames?: true;
}

export interface Use {
  readonly reads: boolean;
  readonly writes: boolean;
}

export const mayUse = (patterns: readonly KeyPattern[], key: string, { reads, writes }: Use): boolean =>
  patterns.some(
    ({ glob, mayRead, mayWrite }) =>
      (mayRead || !reads) && (mayWrite || !writes) && matchesExactly(glob, key),
  );

export const hasDatabase = ({ databases }: Selector, wanted: number): boolean =>
  databases === undefined ||
  databases[countWhile(databases.length, (at) => (databases[at] ?? 0) < wanted)] === wanted;

/** Whether SCAN and KEYS may show this key, given as latin1. */
export const maySee = (user: User, key: string, database: number): boolean =>
  user.mayDoAll ||
  user.grants.some(
    (grant) => hasDatabase(grant, database) && mayUse(grant.keys, key, { reads: true, writes: false }),
  );

/** Whether the user may receive keyspace notifications for this database. */
export const mayHearOf = (user: User, database: number): boolean =>
  user.mayDoAll || user.grants.some((grant) => hasDatabase(grant, database));

/** Whether any selector allows this command, which has no keys. */
export const mayRun = ({ grants }: User, name: string): boolean =>
  grants.some(({ allowed }) => allowed.has(name));
