/** Boolean replies, which only RESP3 has. RESP2 clients get 1 or 0. */
import { Encoded } from '../../common/reply.ts';

const TRUE = new Encoded(Buffer.from('#t\r\n'), 3, () => 1);
const FALSE = new Encoded(Buffer.from('#f\r\n'), 3, () => 0);

export const booleanReply = (isTrue: boolean): Encoded => (isTrue ? TRUE : FALSE);
