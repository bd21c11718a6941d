/**
 * The frame of a control message, which is also the handshake of the control link.
 *
 *     u8 type (32: to a server, 33: from a server) │ u8 protocol │ MessagePack: a map of the message's fields
 *
 * These two bytes and the message `refused` are the same in all protocols. So a coordination server can tell a caller
 * of any other protocol what to do, without reading what that caller has sent.
 */
import { pack, unpack } from '../wire/plain-msgpack.ts';
import { PROTOCOL } from '../wire/protocol.ts';

export const TO_SERVER = 32;
export const FROM_SERVER = 33;

const HEAD_BYTES = 2;

/** What an operator does about servers of different protocols. */
export const ONE_PROTOCOL =
  'give all servers the same release. To upgrade the cluster, stop all servers, install, and start them';

/**
 * The likely causes, for the log, if a coordination server hangs up without an answer. One that has a cluster secret
 * requires TLS, and releases up to 0.5 send no refusal of another protocol.
 */
export const hangUpHints = {
  secret:
    '; if it has a --secret-file, this server needs the same one (for npm start: piazza-data/local-secret)',
  release: `; if it runs Piazza 0.5 or earlier, ${ONE_PROTOCOL}`,
} as const;

export const controlFrameOf = (type: number, message: object, protocol = PROTOCOL): Buffer =>
  Buffer.concat([Buffer.of(type, protocol), pack(message)]);

/** The unchecked message in a frame. Undefined if the frame has another type or protocol, or is not MessagePack. */
export const messageIn = (frame: Buffer, type: number): unknown =>
  frame[0] === type && frame[1] === PROTOCOL ? unpack(frame.subarray(HEAD_BYTES))?.value : undefined;

export interface ProtocolRefusal {
  /** What is wrong with the caller, to follow its name in the log. */
  readonly why: string;
  /** The frame that tells the caller, in its own protocol. */
  readonly frame: Buffer;
}

/** Undefined unless the frame is from a caller of another protocol. */
export function protocolRefusalOf([type, protocol]: Buffer): ProtocolRefusal | undefined {
  if (type !== TO_SERVER || protocol === undefined || protocol === PROTOCOL) return undefined;
  const [theirs, ours] = protocol < PROTOCOL ? ['an earlier', 'a later'] : ['a later', 'an earlier'];
  const mismatch = (release: string): string =>
    `runs ${release} release of Piazza, which speaks another protocol: ${ONE_PROTOCOL}`;
  const refused = { kind: 'refused', why: `the coordination server ${mismatch(ours)}`, isFinal: false };
  return { why: mismatch(theirs), frame: controlFrameOf(FROM_SERVER, refused, protocol) };
}
