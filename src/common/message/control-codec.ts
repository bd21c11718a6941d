/**
 * Encodes control messages, which slaves and coordination servers exchange, as frames (`control-frame.ts`),
 * and decodes them.
 *
 * Control messages are infrequent. They carry their field names, and each kind is validated against a schema. Unknown
 * fields and kinds are ignored, so a release can add them without changing the protocol. A frame that is sent in the
 * wrong direction is invalid. Authorizing and answering messages is left to the callers.
 */
import { record, REFUSED, type Shape } from '../wire/shape.ts';
import { CONTROL_TEXT_MAX, phrase } from './control-fields.ts';
import { controlFrameOf, FROM_SERVER, messageIn, TO_SERVER } from './control-frame.ts';
import { TYPES } from './control-types.ts';
import { fromSlave, type FromSlave, toSlave, type ToSlave } from './control.ts';
import { fromServer, type FromServer, toServer, type ToServer } from './servers.ts';

/** Encodes one frame. A reason that is too long is shortened, since only people read it. */
export function encodeControl(message: FromSlave | ToSlave | FromServer | ToServer): Buffer {
  return controlFrameOf(TYPES[message.kind], 'why' in message ? withShortReason(message) : message);
}

const withShortReason = <T extends { readonly why: string }>(message: T): T => ({
  ...message,
  why: message.why.slice(0, CONTROL_TEXT_MAX),
});

/** Decodes a message from a slave. Undefined if the frame is invalid, or of another protocol. */
export const decodeFromSlave = (frame: Buffer): FromSlave | undefined => decode(frame, TO_SERVER, fromSlave);

/** Undefined if the frame is invalid, or not from another coordination server. */
export const decodeFromServer = (frame: Buffer): FromServer | undefined =>
  decode(frame, TO_SERVER, fromServer);

/** Decodes a message to a slave. Undefined if the frame is invalid, or of another protocol. */
export const decodeToSlave = (frame: Buffer): ToSlave | undefined => decode(frame, FROM_SERVER, toSlave);

/** Undefined if the frame is invalid, or of a kind that is meant for slaves. */
export const decodeToServer = (frame: Buffer): ToServer | undefined => decode(frame, FROM_SERVER, toServer);

/**
 * Whether a frame failed to decode because this program does not know its kind, which means that a later version sent
 * it.
 */
export function isOfLaterKind(frame: Buffer): boolean {
  const message = anyMessage(messageIn(frame, TO_SERVER) ?? messageIn(frame, FROM_SERVER));
  return message !== REFUSED && !Object.hasOwn(TYPES, message.kind);
}

const anyMessage = record<{ readonly kind: string }>({ kind: phrase });

function decode<T>(frame: Buffer, type: number, shape: Shape<T>): T | undefined {
  const message = shape(messageIn(frame, type));
  return message === REFUSED ? undefined : message;
}
