/** Takes an array reply apart without decoding its elements. Decoding would lose types that `Reply` does not tell apart. */
import { noteProgress } from '../../common/progress.ts';
import { Encoded, NO_LIST, type Reply } from '../../common/reply.ts';
import { decodeReply, ReplyScanner } from './scanner.ts';
import { SIGN } from './sign.ts';
import type { Protocol } from './writer.ts';

const MINUS = 0x2d;
const LF = 0x0a;

/** The reply to a transaction, from its bytes in this version of RESP. Each element of an array keeps its bytes, unless it is an error. */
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
