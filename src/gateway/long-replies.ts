/**
 * Fetches long replies in parts. The slave only announces such a reply, and the gateway requests its parts on the link
 * for large commands, so that ordinary commands do not wait behind them (`slave/serving/reads/long-replies.ts`).
 */
import { refusalIn } from '../common/fault.ts';
import type { SlaveId } from '../common/ids.ts';
import { Failure, type Reply } from '../common/reply.ts';
import type { Ticket } from '../redis/resp/reply-queue.ts';
import { invalidReply } from '../redis/commands/scatter-gather.ts';
import { decodeReply } from '../redis/resp/scanner.ts';
import { type AskPart, ReplyAssembly, type ListPart } from '../redis/frontend/session/reply-assembly.ts';
import type { ScatterGatherHost } from './commands/scatter-gather-runner.ts';
import type { Routed } from './routing.ts';

const PLUS = 0x2b;
const ANNOUNCEMENT = /^\+PARTS (\S+) (\S+)\r\n$/;

/** The header of a part. A part is the array `[where the next part begins, total element count, elements]`. */
const PART = /^\*3\r\n:(\d+)\r\n:(\d+)\r\n/;
const PART_HEAD_BYTES_MAX = 64;

const hasLeft = new Failure('ERR the client has left');

/** The maximum number of retries of a command whose slave dies before all parts are fetched. */
const AGAIN_MAX = 5;

interface Asking {
  readonly client: number;
  readonly command: Routed;
  /** Whether this is still the client's latest command. If not, a retry could see the effects of later commands. */
  readonly isLatest: () => boolean;
  /** Encodes a request so that the slave replies in the client's RESP version. */
  readonly encode: (args: readonly string[]) => Buffer;
}

export class LongReplies {
  readonly #host: ScatterGatherHost;
  readonly #assembly = new ReplyAssembly();

  constructor(host: ScatterGatherHost) {
    this.#host = host;
  }

  /**
   * Wraps the ticket of a command that lists elements. If the slave only announces the reply, all its parts are
   * fetched first.
   */
  whole(asking: Asking, ticket: Ticket, left = AGAIN_MAX): Ticket {
    return {
      answer: (reply) => ticket.answer(reply),
      answerRaw: (raw) => {
        const [, slave, name] = raw[0] === PLUS ? (ANNOUNCEMENT.exec(raw.toString('latin1')) ?? []) : [];
        if (slave === undefined || name === undefined) return ticket.answerRaw(raw);
        const ask = this.#askerOf(asking, slave as SlaveId, name); // The slave has sent its own id.
        this.#assembly.begin(ask, this.#repeating(asking, ticket, left));
      },
    };
  }

  #repeating(asking: Asking, ticket: Ticket, left: number): Ticket {
    return {
      answer: (reply) => {
        const isDown = reply instanceof Failure && refusalIn(reply.text) !== undefined;
        if (!isDown || left === 0 || !asking.isLatest()) return ticket.answer(reply);
        const request = this.#host.expect(this.whole(asking, ticket, left - 1));
        this.#host.ask(asking.client, [{ ...asking.command, request }]);
      },
      answerRaw: (raw) => ticket.answerRaw(raw),
    };
  }

  #askerOf({ client, encode }: Asking, slave: SlaveId, name: string): AskPart {
    return (from, hear) => {
      if (!this.#host.isConnected(client)) return hear(hasLeft);
      const request = this.#host.expect({
        answer: (reply) => hear(failureIn(reply)),
        answerRaw: (raw) => hear(partIn(raw) ?? failureIn(decodeReply(raw))),
      });
      const bytes = encode(['PIAZZA', 'PART', name, `${from}`]);
      this.#host.ask(client, [{ kind: 'part', request, slave, bytes }]);
    };
  }
}

const failureIn = (reply: Reply): Failure => (reply instanceof Failure ? reply : invalidReply);

function partIn(raw: Buffer): ListPart | undefined {
  const found = PART.exec(raw.toString('latin1', 0, PART_HEAD_BYTES_MAX));
  return found
    ? { next: Number(found[1]), total: Number(found[2]), list: raw.subarray(found[0].length) }
    : undefined;
}
