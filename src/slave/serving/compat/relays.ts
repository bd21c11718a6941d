/**
 * The gateway links that relay pub/sub messages during a rolling upgrade, while some server cannot yet use the direct
 * server-to-server mesh (`gateway/compat/io/relay.ts`).
 */
import type { Message } from '../../../common/pubsub.ts';
import type { Reply } from '../../../common/reply.ts';
import { wrongArity } from '../../../redis/resp/errors.ts';
import { encodeReply } from '../../../redis/resp/writer.ts';
import type { PubSub } from '../../../redis/frontend/pubsub/pubsub.ts';
import type { Listener } from '../../../redis/frontend/pubsub/channels.ts';
import { messageOf, weightOf, argsOf } from '../../../redis/frontend/pubsub/relayed.ts';

export class Relays {
  /** The relay links, each with whether its gateway is of the previous release. */
  readonly #links = new Map<Listener, boolean>();
  #earlier = 0;

  /** Whether a connected gateway lacks support for the pub/sub mesh. */
  get hasGatewayWithoutMesh(): boolean {
    return this.#earlier > 0;
  }

  /** `args` are the greeting's arguments. A gateway of the previous release sends no arguments. */
  opened(link: Listener, args: readonly Buffer[]): void {
    this.closed(link);
    this.#links.set(link, args.length === 0);
    if (args.length === 0) this.#earlier += 1;
  }

  closed(link: Listener): void {
    if (this.#links.get(link) === true) this.#earlier -= 1;
    this.#links.delete(link);
  }

  /** Sends a message to the gateways. The leader's gateway forwards it to the other slaves. */
  send(message: Message): void {
    const bytes = encodeReply(argsOf(message), 2);
    for (const link of this.#links.keys()) link.push(bytes);
  }
}

/** `PIAZZA DELIVER …`. Replies with the message's size, so that the gateway can track its bytes in flight. */
export function deliverRelayed(args: readonly Buffer[], pubsub: PubSub): Reply {
  const message = messageOf(args);
  if (message === undefined) return wrongArity('piazza|deliver');
  pubsub.deliver(message);
  return weightOf(message);
}
