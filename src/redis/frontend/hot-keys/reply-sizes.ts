/** How many bytes a reply takes on the wire, for HOTKEYS. */
import { noteProgress } from '../../../common/progress.ts';
import { Encoded, isList, type Reply } from '../../../common/reply.ts';
import { ReplyScanner, SIGN } from '../../resp/scanner.ts';
import { bulkBytes, encodeReply, type Protocol, weightOf } from '../../resp/writer.ts';

export interface SentReply {
  readonly reply: Reply;
  /** The reply's RESP form, if it is already encoded. */
  readonly raw: Buffer | undefined;
  readonly protocol: Protocol;
}

/** A reply that may be longer than this is estimated, since measuring it takes an encoded copy. */
const MEASURED_BYTES_MAX = 1 << 20;

function bytesOf(reply: Reply, protocol: Protocol): number {
  noteProgress();
  if (Buffer.isBuffer(reply)) return bulkBytes(reply.length);
  const estimate = weightOf(reply);
  return estimate > MEASURED_BYTES_MAX ? estimate : encodeReply(reply, protocol).length;
}

export const replyBytesOf = ({ reply, raw, protocol }: SentReply): number =>
  raw?.length ?? bytesOf(reply, protocol);

/** The size of each element of an array; empty for any other reply. */
export function elementBytesOf({ reply, raw, protocol }: SentReply): readonly number[] {
  const encoded = raw ?? (reply instanceof Encoded ? reply.bytes : undefined);
  if (encoded === undefined) return isList(reply) ? reply.map((element) => bytesOf(element, protocol)) : [];
  if (encoded[0] !== SIGN.array) return [];
  const scanner = new ReplyScanner();
  scanner.push(encoded.subarray(encoded.indexOf('\n') + 1));
  const sizes: number[] = [];
  for (let next = scanner.next(); next?.kind === 'reply'; next = scanner.next()) {
    noteProgress();
    sizes.push(next.raw.length);
  }
  return sizes;
}
