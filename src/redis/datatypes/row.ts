/**
 * A row of the command table: a command's name, its handler, and its Piazza-specific properties.
 *
 *     read('strlen', strlen, 'Get the length of the value stored in a key')
 *
 * Arity, key positions and ACL categories come from `commands/command-metadata.ts`. Connection, cluster and server
 * commands have no handler in their row, because they depend on the kind of server that answers. `commands/table.ts`
 * lists all rows.
 */
import type { Key } from '../../common/ids.ts';
import type { Write } from '../keyspace/write-set.ts';
import type { Read } from '../keyspace/data.ts';
import type { BlockingRule } from './blocking-rule.ts';

/**
 * What a command needs. `read` and `write` work on a partition's data. `connection` needs only the client's connection,
 * `cluster` the cluster topology, and `server` what the process knows about itself. `ring` covers the keys of all
 * partitions, `transaction` groups other commands, and `pubsub` is for messages to clients.
 */
export type CommandKind =
  | 'read'
  | 'write'
  | 'connection'
  | 'cluster'
  | 'server'
  | 'ring'
  | 'transaction'
  | 'pubsub';

interface Remarks {
  /** How the command differs from Redis, or what else users should know. It appears in `docs/commands.md`. */
  readonly remark?: string;
  /** The summary of each subcommand; HELP is added automatically. The parent command's handler runs them. */
  readonly subcommands?: Readonly<Record<string, string>>;
}

interface Reading extends Remarks {
  /**
   * How the gateway joins the replies if the keys are in several partitions: values in the order of the keys, or a sum.
   */
  readonly splits?: 'mget' | 'sum';
  /** The reply lists elements, and is sent in parts if there are many (`keyspace/reply-part.ts`). */
  readonly lists?: boolean;
  /** The reply differs in RESP3 by more than a top-level null: it has a map, a set, a double, or a nested null. */
  readonly shaped?: boolean;
  /** Set if the command may block its client. */
  readonly blocks?: BlockingRule;
}

/**
 * The name of a keyspace event, or a function that derives it from the command and the key. `LMOVE a b LEFT RIGHT`
 * gives `lpop` for a and `rpush` for b, or both if a and b are the same key.
 */
export type EventName = string | readonly string[] | EventNamer;
export type EventNamer = (args: readonly Buffer[], key: Key) => string | readonly string[];

interface Writing extends Reading {
  /**
   * The reply may be the only copy of data that the command removed, so it is cached until the gateway has received it
   * (protocol E10).
   */
  readonly takes?: boolean;
  /** The command may need more disk space, although Redis does not flag it as `denyoom`. */
  readonly grows?: boolean;
  /** The keyspace event for a changed value; `set` by default. If the change empties a collection, `del` follows. */
  readonly event?: EventName;
  /** The event when the command deletes a key outright. By default, `del`. */
  readonly deletion?: string;
}

/**
 * Marks a write of a round, which never waits for a lock (protocol, Y3). One that `settles` decides or finishes a round,
 * and meets no limit (Y5).
 */
type StepRole = 'runs' | 'settles';

/** How a command on keys is evaluated. */
export type Run =
  /** With `awaitsWrites`, the read is ordered after all clients' uncommitted writes to its keys.
   * With `awaitsLocks`, it waits for any seal of its partition. */
  | {
      readonly kind: 'read';
      readonly read: Read;
      readonly awaitsWrites?: true;
      /** A WATCH waits for every lock on its keys, also for one that other reads pass. */
      readonly isWatch?: true;
      readonly awaitsLocks?: true;
      readonly step?: undefined;
    }
  /**
   * With `takes`, the reply may be the only copy of data that the command removed. A transaction brings its `fingerprint`
   * for the quarantine (B4), which otherwise follows from the arguments.
   */
  | {
      readonly kind: 'write';
      readonly write: Write;
      readonly takes?: boolean | undefined;
      readonly fingerprint?: number;
      readonly step?: StepRole;
      /** The write must fail, whoever has sent it, if it needs a key of another partition. */
      readonly isLocal?: true;
      /** The write waits for every lock of its partition, whatever the keys. */
      readonly awaitsLocks?: boolean;
    };

export interface Row extends Omit<Writing, 'takes'> {
  readonly name: string;
  readonly kind: CommandKind;
  readonly summary: string;
  /**
   * The command's handler. Only the kinds that a partition's owner can run inside a transaction have one: `read`,
   * `write` and `ring`.
   */
  readonly run?: Run;
}

/** A command that reads a partition's data. */
export const read = (
  name: string,
  run: Read,
  summary: string,
  { awaitsWrites, ...more }: Reading & { readonly awaitsWrites?: true } = {},
): Row => ({
  name,
  kind: 'read',
  summary,
  run: awaitsWrites ? { kind: 'read', read: run, awaitsWrites } : { kind: 'read', read: run },
  ...more,
});

/** A command that may change a partition's data. */
export const write = (name: string, run: Write, summary: string, { takes, ...more }: Writing = {}): Row => ({
  name,
  kind: 'write',
  summary,
  run: { kind: 'write', write: run, takes },
  ...more,
});

/** A command without a handler in its row, because the gateway and the slave each implement it. */
export const command = (
  kind: Exclude<CommandKind, 'read' | 'write'>,
  name: string,
  summary: string,
  more: Remarks = {},
): Row => ({ name, kind, summary, ...more });
