/** Splits an array reply without decoding its elements, because `Reply` cannot represent all RESP types. */
import { noteProgress } from '../../common/progress.ts';
import { Encoded, NO_LIST, type Reply } from '../../common/reply.ts';
import { decodeReply, ReplyScanner } from './scanner.ts';
import { SIGN } from './sign.ts';
import type { Protocol } from './writer.ts';

const MINUS = 0x2d;
const LF = 0x0a;

/** Splits the encoded reply to a transaction. Errors are decoded; all other elements stay encoded. */
export function withEncodedElements(raw: Buffer, protocol: Protocol): Reply {
  if (raw[0] !== SIGN.array) return decodeReply(raw);
  if (raw[1] === MINUS) return NO_LIST;
  const scanner = new ReplyScanner();
  scanner.push(raw.subarray(raw.indexOf(LF) + 1));
  const elements: Reply[] = [];
  for (let next = scanner.next(); next?.kind === 'reply'; next = scanner.next()) {
    noteProgress();
    const bytes = next.raw;
    elements.push(
      bytes[0] === SIGN.error ? decodeReply(bytes) : new Encoded(bytes, protocol, () => decodeReply(bytes)),
    );
  }
  return elements;
}
