/** The links of gateways on which messages are relayed while a server knows no mesh (`gateway/io/relay.ts`). */
import type { Reply } from '../../../common/reply.ts';
import { wrongArity } from '../../../redis/commands/errors.ts';
import { encodeReply } from '../../../redis/protocol/writer.ts';
import type { PubSub } from '../../../redis/pubsub/pubsub.ts';
import type { Listener, Message } from '../../../redis/pubsub/channels.ts';
import { messageOf, weightOf, wordsOf } from '../../../redis/pubsub/relayed.ts';

export class Relays {
  /** With whether the gateway is of the release before. */
  readonly #links = new Map<Listener, boolean>();
  #earlier = 0;

  /** Whether a gateway is connected that knows no mesh. */
  get hasGatewayWithoutMesh(): boolean {
    return this.#earlier > 0;
  }

  /** `words`: what follows the greeting. The release before says nothing more. */
  opened(link: Listener, words: readonly Buffer[]): void {
    this.closed(link);
    this.#links.set(link, words.length === 0);
    if (words.length === 0) this.#earlier += 1;
  }

  closed(link: Listener): void {
    if (this.#links.get(link) === true) this.#earlier -= 1;
    this.#links.delete(link);
  }

  /** The gateway that leads tells the other slaves. */
  send(message: Message): void {
    const bytes = encodeReply(wordsOf(message), 2);
    for (const link of this.#links.keys()) link.push(bytes);
  }
}

/** `PIAZZA DELIVER …`. Answers how much was delivered, so that the gateway knows how much is still on its way. */
export function deliverRelayed(words: readonly Buffer[], pubsub: PubSub): Reply {
  const message = messageOf(words);
  if (message === undefined) return wrongArity('piazza|deliver');
  pubsub.deliver(message);
  return weightOf(message);
}
