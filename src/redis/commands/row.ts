/**
 * A row for each command of Piazza: its name, its function, and what Redis does not say about it.
 *
 *     read('strlen', strlen, 'Get the length of the value stored in a key')
 *
 * How many arguments it takes, where its keys are and who may run it comes from `facts.ts`. Commands on connections, the
 * cluster and the server have no function here, because theirs depend on the program that answers. The list of all rows is
 * in `table.ts`.
 */
import type { Key } from '../../common/ids.ts';
import type { Write } from '../keyspace/write-set.ts';
import type { Read } from '../keyspace/data.ts';
import type { BlockingRule } from '../blocking/rule.ts';

/**
 * `read` and `write` work on a partition's data. `connection` needs only the client's connection, `cluster` the view,
 * and `server` what the process knows about itself. `ring` looks at all keys, `transaction` groups other commands, and
 * `pubsub` is for messages to clients.
 */
export type CommandKind =
  'read' | 'write' | 'connection' | 'cluster' | 'server' | 'ring' | 'transaction' | 'pubsub';

interface Remarks {
  /** How the command differs from Redis, or what else users should know. It appears in `docs/commands.md`. */
  readonly remark?: string;
  /** The summaries of a container's subcommands, without HELP, which each has. The container runs them. */
  readonly subcommands?: Readonly<Record<string, string>>;
}

interface Reading extends Remarks {
  /**
   * How the gateway joins the replies if the keys are in several partitions: values in the order of the keys, or a sum.
   */
  readonly splits?: 'mget' | 'sum';
  /** Its answer lists elements, and comes in parts if they are many (`types/answer-part.ts`). */
  readonly lists?: boolean;
  /** Its answer looks different in RESP3, and not only if it is null: it has a map, a set, a double, or a null among others. */
  readonly shaped?: boolean;
  /** It may block its client. */
  readonly blocks?: BlockingRule;
}

/**
 * A name, or how it follows from the command and the key, as for `LMOVE a b LEFT RIGHT`: `lpop` of a, and `rpush` of b. Both
 * if they are the same key.
 */
export type EventName = string | readonly string[] | EventNamer;
export type EventNamer = (args: readonly Buffer[], key: Key) => string | readonly string[];

interface Writing extends Reading {
  /**
   * Its answer may be all that is left of what it took away. So the answer is kept until it has arrived (protocol E10).
   */
  readonly takes?: boolean;
  /** It may need more space on the disk, although Redis does not say so. */
  readonly grows?: boolean;
  /**
   * The event in keyspace notifications when a value changes. By default, `set`. If a collection is empty then, `del` follows.
   */
  readonly event?: EventName;
  /** The event when a key is deleted otherwise. By default, `del`. */
  readonly deletion?: string;
}

/** How a command on keys is evaluated. */
export type Run =
  /** `awaitsWrites`: it takes its place behind the uncommitted writes to its keys, whoever has sent them. */
  | { readonly kind: 'read'; readonly read: Read; readonly awaitsWrites?: true }
  /** `takes`: its answer may be all that is left of what it took away. */
  | { readonly kind: 'write'; readonly write: Write; readonly takes?: boolean | undefined };

export interface Row extends Omit<Writing, 'takes'> {
  readonly name: string;
  readonly kind: CommandKind;
  readonly summary: string;
  /** Undefined unless it can be a part of a write: `read`, `write`, and `ring`. */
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

/** A command whose function is in the gateway and the slave. */
export const command = (
  kind: Exclude<CommandKind, 'read' | 'write'>,
  name: string,
  summary: string,
  more: Remarks = {},
): Row => ({ name, kind, summary, ...more });
