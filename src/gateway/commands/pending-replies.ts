/**
 * The commands that wait for a slave's reply. Passes each reply on to the command's ticket (the handle through which
 * its client is answered), and counts the error replies.
 */
import { SIGN } from '../../redis/resp/sign.ts';
import { usersErrorIn } from '../../redis/resp/users-errors.ts';
import { causeOf, type UncertainReason } from '../../common/fault.ts';
import { SequenceBuffer } from '../../common/util/sequence-buffer.ts';
import { Failure, NO_LIST } from '../../common/reply.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import type { GatewayHost } from './gateway-host.ts';
import { causeIn, codeOf, isError, namingCause } from '../refusal.ts';
import type { Forward } from '../state.ts';
import { after } from './tickets.ts';
import { publicCodeOf, usersCodeOf } from '../../common/text/error-codes.ts';
import { isNull } from '../../redis/resp/encoded-elements.ts';

export type ForwardedReply = Pick<Forward, 'request' | 'client' | 'write' | 'raw' | 'reply'> &
  Partial<Pick<Forward, 'lane' | 'inWave'>>;

const LIST = 0x2a;

export class PendingReplies {
  /** The number of error replies from slaves, by error code. */
  readonly errors = new Map<string, number>();
  readonly tickets = new SequenceBuffer<Ticket>();
  readonly #host: Pick<GatewayHost, 'uncertain'>;

  constructor(host: Pick<GatewayHost, 'uncertain'>) {
    this.#host = host;
  }

  answer({ request, raw, reply, lane }: ForwardedReply): void {
    const ticket = this.tickets.take(request);
    if (ticket === undefined) return;
    if (raw === undefined) return ticket.answer(reply);
    if (isError(raw)) return this.#fail(ticket, raw, lane);
    if (raw[0] === SIGN.bulkError) return this.#failForUser(ticket, usersErrorIn(raw));
    // A null is encoded anew, since it differs between RESP2 and RESP3. Other replies already have the client's form.
    if (isNull(raw)) ticket.answer(raw[0] === LIST ? NO_LIST : undefined);
    else ticket.answerRaw(raw);
  }

  #fail(ticket: Ticket, raw: Buffer, lane: ForwardedReply['lane']): void {
    this.count(publicCodeOf(codeOf(raw)), causeIn(raw), lane);
    ticket.answerRaw(namingCause(raw));
  }

  #failForUser(ticket: Ticket, failure: Failure): void {
    this.count(usersCodeOf(failure.text), undefined);
    ticket.answer(failure);
  }

  /** Wraps the ticket of a FLUSHALL or FLUSHDB, to count an UNCERTAIN reply. */
  flushing(ticket: Ticket): Ticket {
    return after((reply) => {
      const cause = reply instanceof Failure ? causeOf(reply.text) : undefined;
      if (cause !== undefined) this.count(`UNCERTAIN ${cause}`, cause);
    }, ticket);
  }

  count(code: string, cause: UncertainReason | undefined, lane?: ForwardedReply['lane']): void {
    this.errors.set(code, (this.errors.get(code) ?? 0) + 1);
    if (cause !== undefined)
      this.#host.uncertain?.({ cause, partition: lane?.partition, epoch: lane?.epoch });
  }
}
