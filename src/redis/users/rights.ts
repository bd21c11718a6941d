/** The types of users and their rules, which say what a client may do (`user.ts`), and which keys it may use. */
import { matchesExactly } from '../commands/glob.ts';

/** The first rule is `+@all` or `-@all`. */
export type CommandRules = readonly string[];

export interface KeyPattern {
  readonly glob: string;
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
}

/** What the rules say. */
export interface Rules {
  /** Whether anybody can log in as this user. Those who have already are not affected. */
  readonly isOn: boolean;
  /** Every password is right. Clients begin as the user `default` if it is on and has this. */
  readonly isOpen: boolean;
  /** SHA-256, in hex. */
  readonly passwords: readonly string[];
  readonly keys: readonly KeyPattern[];
  /** Globs. */
  readonly channels: readonly string[];
  readonly commands: CommandRules;
}

export interface User extends Rules {
  readonly name: string;
  /** The names of the commands and subcommands that this user may run. */
  readonly allowed: ReadonlySet<string>;
  /** There is nothing to check. */
  readonly mayDoAll: boolean;
  /** As in `ACL LIST`. */
  readonly line: string;
  /** A server that was started with `--allow-flush yes` adds this for a script or a transaction. The rules count as well. */
  readonly mayFlush?: true;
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

/** Whether SCAN and KEYS may show this key. Characters are bytes. */
export const maySee = (user: User, key: string): boolean =>
  user.mayDoAll || mayUse(user.keys, key, { reads: true, writes: false });
