/**
 * `PIAZZA TRACE` and `PIAZZA ONCE` wrap another command. The slave gets the arguments unchanged, and the gateway
 * adjusts the reply.
 */
import { encodeSpans, rounded, tracedIn } from '../common/message/trace.ts';
import { Failure, type Reply } from '../common/reply.ts';
import type { Clock } from '../common/runner.ts';
import { spansWhenNumbered, numberedWriteIn } from '../redis/commands/piazza/once.ts';
import { tracedSpecOf } from '../redis/commands/piazza/traced.ts';
import type { Queued } from '../redis/frontend/transactions/transaction.ts';
import { isForGateway } from '../redis/search/steps.ts';
import { type TicketWrapper, completed, numbered } from './commands/tickets.ts';
import type { Work } from './waves/work.ts';

export interface PassingOn {
  /** The command's form in a job; undefined for a numbered write, which cannot be part of one. */
  readonly form: Work['form'] | undefined;
  /** Changes the slave's reply. */
  readonly wrap: TicketWrapper;
}

export interface Carried extends PassingOn {
  readonly command: Queued;
}

/** Parses the arguments that follow `PIAZZA TRACE`: `command …`. */
export function tracedCommandIn(args: readonly Buffer[], clock: Clock): Carried | Failure {
  const spec = tracedSpecOf(args);
  if (spec instanceof Failure) return spec;
  const since = clock.now();
  const finish = (reply: Reply): Reply => withOurs(reply, rounded(clock.now() - since));
  return {
    command: { spec, args },
    form: 'traced',
    wrap: (ticket) => completed(finish, ticket),
  };
}

/** Parses the arguments that follow `PIAZZA ONCE`: `writer number until command …`. */
export function numberedCommandIn(args: readonly Buffer[], partitions: number): Carried | Failure {
  const write = numberedWriteIn(args, partitions);
  if (write instanceof Failure) return write;
  if (partitions > 1 && isForGateway(write.spec, write.args)) return spansWhenNumbered;
  return {
    command: { spec: write.spec, args: write.args },
    form: undefined,
    wrap: numbered,
  };
}

/** Adds the gateway's own span around the slave's trace. */
function withOurs(reply: Reply, tookMs: number): Reply {
  const traced = tracedIn(reply);
  if (traced === undefined) return reply;
  const [theirs, spans] = traced;
  return [theirs, encodeSpans([{ by: 'gateway', tookMs, marks: [] }, ...spans])];
}
