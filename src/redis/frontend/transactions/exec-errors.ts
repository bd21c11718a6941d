/** Valkey's errors for commands that cannot be queued or run in a transaction. */
import { Failure } from '../../../common/reply.ts';
import type { Denial } from '../../acl/permission.ts';

export const notInTransaction = (name: string): Failure =>
  new Failure(`ERR Command '${name}' not allowed inside a transaction`);

/** The reply to a refused EXEC, which still discards the transaction. */
export const abortedBy = ({ text }: Failure): Failure =>
  new Failure(`EXECABORT Transaction discarded because of: ${text.replace(/^ERR /, '')}`);

const REFUSED: ReadonlyMap<string, Failure> = new Map([
  ['monitor', new Failure("ERR MONITOR isn't allowed for DENY BLOCKING client")],
  ['ssubscribe', new Failure("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client")],
]);

/** The error for a command that is queued, and then fails because it is in a transaction. */
export const failureInside = (name: string): Failure | undefined => REFUSED.get(name);

const REASONS: ReadonlyMap<Denial['reason'], string> = new Map([
  ['command', 'no permission to execute the command or subcommand'],
  ['key', 'no permission to touch the specified keys'],
  ['channel', 'no permission to access one of the channels used as arguments'],
] as const);

export const noLongerAllowed = (reason: Denial['reason']): Failure =>
  new Failure(
    'NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. ' +
      `This command is no longer allowed for the following reason: ${REASONS.get(reason) ?? 'no permission'}`,
  );
