/**
 * An incoming connection of the pub/sub mesh (`mesh/mesh.ts`), which another server has opened to our client port.
 *
 *     PIAZZA MESH from to protocol ─► +OK ─► frames in both directions, none of them answered
 *
 * `to` must be the unique name of this server process. Only other servers know a gateway's name, so a client cannot
 * pose as a server by sending the greeting, and thereby bypass the gateway's password.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { textOf } from '../../resp/errors.ts';
import type { Request } from '../../resp/request.ts';
import { encodeCommand } from '../../resp/writer.ts';
import { type Frame, frameIn, argsOfFrame } from '../../mesh/frames.ts';
import type { Link } from '../../mesh/mesh.ts';
import type { PubSub } from './pubsub.ts';
import { FOR_PROTOCOL, OTHER_PROTOCOL } from '../../../common/wire/greeting.ts';

export const notThatServer = new Failure('ERR this is not the server that you want to reach');
const otherProtocol = new Failure(OTHER_PROTOCOL);

export const meshGreetingOf = (from: string, to: string): readonly string[] => [
  'PIAZZA',
  'MESH',
  from,
  to,
  FOR_PROTOCOL,
];

export interface LinkConnection {
  /** Whether a server of the cluster is at the other end, as far as that can be known. */
  readonly isFromServer: boolean;
  readonly open?: { isForMany: boolean; isAwaited: boolean };
  reply(reply: Reply): void;
  replyRaw(bytes: Buffer): void;
  pushFirst(bytes: Buffer, behind: number): void;
  destroy(): void;
}

export class AcceptedLink implements Link {
  readonly #pubsub: PubSub;
  readonly #peer: string;
  readonly #connection: LinkConnection;

  /** Answers the greeting of a server. Undefined if it is refused. */
  static greeted(
    pubsub: PubSub,
    connection: LinkConnection,
    args: readonly Buffer[],
  ): AcceptedLink | undefined {
    const [, , from, to, protocol] = args;
    const isForUs = to !== undefined && textOf(to) === pubsub.name;
    const refusal = textOf(protocol) === FOR_PROTOCOL ? (isForUs ? undefined : notThatServer) : otherProtocol;
    connection.reply(refusal ?? OK);
    return refusal === undefined ? new AcceptedLink(pubsub, textOf(from), connection) : undefined;
  }

  private constructor(pubsub: PubSub, peer: string, connection: LinkConnection) {
    this.#pubsub = pubsub;
    this.#peer = peer;
    this.#connection = connection;
    if (connection.open !== undefined) connection.open.isForMany = connection.open.isAwaited = true;
    pubsub.mesh.opened(peer, this);
  }

  send(frame: Frame): void {
    this.#connection.pushFirst(encodeCommand(argsOfFrame(frame)), -1);
  }

  close(): void {
    this.#connection.destroy();
  }

  take(requests: readonly Request[]): void {
    for (const { args } of requests) {
      const frame = frameIn(args);
      if (frame === undefined) return this.close();
      this.#connection.replyRaw(EMPTY);
      this.#pubsub.mesh.heard(this.#peer, this, frame);
    }
  }

  closed(): void {
    this.#pubsub.mesh.closed(this.#peer, this);
  }
}
