/** Hands out the parts of long replies (`long-replies.ts`): one by one to a gateway, and joined to everybody else. */
import { countOf } from '../../../redis/resp/parse/count.ts';
import { textOf, wrongArity } from '../../../redis/resp/errors.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Instant } from '../../../common/time.ts';
import type { Client } from '../links/client.ts';
import { partOf, leasedBy } from '../reads/long-replies.ts';
import type { Ticket } from '../../../redis/resp/reply-queue.ts';
import { encodeReply, type Protocol } from '../../../redis/resp/writer.ts';
import { ReplyAssembly } from '../../../redis/frontend/session/reply-assembly.ts';
import type { State } from '../../state.ts';

interface Host {
  readonly state: State;
  atTurnEnd(then: () => void): void;
  now(): Instant;
}

export class ReplyParts {
  readonly #host: Host;
  readonly #state: State;
  readonly #assembly = new ReplyAssembly();

  constructor(host: Host) {
    this.#host = host;
    this.#state = host.state;
  }

  /** If `reply` announces a long reply and the client cannot fetch parts itself, returns that reply's name. */
  leasedTo({ takesParts }: Client, reply: Reply): string | undefined {
    return takesParts ? undefined : leasedBy(this.#state, reply);
  }

  /** Answers `PIAZZA PART name from`. */
  partFor([name, first]: readonly Buffer[]): Reply {
    const from = first && countOf(first, 0);
    if (from === undefined) return wrongArity('piazza|part');
    const part = partOf(this.#state, textOf(name), from, this.#host.now());
    return part instanceof Failure ? part : [part.next, part.total, part.list];
  }

  /** Sends a long reply as one reply, reading one part per event-loop turn. */
  giveWhole(name: string, protocol: Protocol, response: Ticket): void {
    this.#assembly.begin((from, hear) => {
      this.#host.atTurnEnd(() => {
        const part = partOf(this.#state, name, from, this.#host.now());
        hear(part instanceof Failure ? part : { ...part, list: encodeReply(part.list, protocol) });
      });
    }, response);
  }
}
