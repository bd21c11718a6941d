/** The state of a connection that decides what its commands do. */
import type { Mark } from '../../common/mark.ts';
import type { User } from '../keyspace/rights.ts';
import type { Protocol } from '../resp/writer.ts';

/** It never changes, so a command that runs later, or elsewhere, keeps it as it is. */
export interface CommandContext {
  /** The selected database. */
  readonly database: number;
  /** The version of RESP for the reply. */
  readonly protocol: Protocol;
  /** Undefined before a login. A command that runs without a user may do everything. */
  readonly user: User | undefined;
  /** `CLIENT NO-TOUCH` */
  readonly isNoTouch: boolean;
  /** The id of the command in change notifications, for client-side caching (M10). */
  readonly mark: Mark | undefined;
}

export const DEFAULT_CONTEXT: CommandContext = {
  database: 0,
  protocol: 2,
  user: undefined,
  isNoTouch: false,
  mark: undefined,
};

export const contextIn = (context: CommandContext, database: number): CommandContext =>
  database === context.database ? context : { ...context, database };

/** The context for a connection's present fields. It is `last`, unless one of them has changed. */
export function contextOf(
  { database, protocol, user, isNoTouch, mark }: CommandContext,
  last: CommandContext,
): CommandContext {
  const isSame =
    database === last.database &&
    protocol === last.protocol &&
    user === last.user &&
    isNoTouch === last.isNoTouch &&
    mark === last.mark;
  return isSame ? last : { database, protocol, user, isNoTouch, mark };
}
