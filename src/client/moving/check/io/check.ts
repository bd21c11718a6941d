/** What can be said about a move before it begins. It writes nothing at either side. */
import type { Reply } from '../../../../common/reply.ts';
import type { Context } from '../../../cli/commands/command.ts';
import type { Words } from '../../../words.ts';

/** One server, or one master of a Redis Cluster. */
export interface CheckedSource {
  readonly name: string;
  /** Over a connection that stays the same, and may be left in any database. An error reply is a `Failure`, and is not thrown. */
  ask(words: Words): Promise<Reply>;
}

export interface CheckOptions {
  readonly sources: readonly CheckedSource[];
  readonly skip: readonly string[];
  /** Where the spool will be. Undefined: there is none, or that is not known. */
  readonly spoolFreeBytes: number | undefined;
}

export interface CheckFinding {
  /** An `obstacle` keeps the move from beginning. */
  readonly severity: 'obstacle' | 'warning' | 'note';
  /** One line. */
  readonly text: string;
}

/** The worst come first. */
export function checkMove(_context: Context, _options: CheckOptions): Promise<readonly CheckFinding[]> {
  return Promise.resolve([]);
}
