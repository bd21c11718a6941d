/** Every other connection has its plain commands taken out of the bytes, as far as that goes. */
import type { Input, Output } from '../../src/common/wire/in-place.ts';
import { decodeReply } from '../../src/redis/resp/scanner.ts';
import type { Connection } from './connection.ts';

interface Taker {
  take(connection: Connection, input: Input): boolean;
  answer(connection: Connection, input: Input, output: Output): number;
}

/** Values are short here. */
const buffer = Buffer.alloc(1 << 13);

/** Returns whether the command was taken. */
export function takeInPlace(taker: Taker, connection: Connection, raw: Buffer): boolean {
  if (connection.id % 2 === 0) return false;
  const input = { bytes: raw, at: 0, end: raw.length };
  if (taker.take(connection, input)) return true;
  const output = { buffer, at: 0 };
  if (!connection.isCaughtUp || taker.answer(connection, input, output) === 0) return false;
  connection.reply(decodeReply(Buffer.from(output.buffer.subarray(0, output.at))));
  return true;
}
