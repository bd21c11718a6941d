/** Every other connection has its plain commands taken out of the bytes, as far as that goes. */
import type { Input, Output } from '../../src/common/wire/in-place.ts';
import type { GatewayCommands } from '../../src/gateway/commands/gateway-commands.ts';
import { GatewayFastPath } from '../../src/gateway/direct/in-place.ts';
import type { LocalSlave } from '../../src/redis/frontend/session/local-slave.ts';
import { decodeReply } from '../../src/redis/resp/scanner.ts';
import type { Connection } from './connection.ts';

export interface Taker {
  take(connection: Connection, input: Input): boolean;
  answer?(connection: Connection, input: Input, output: Output): number;
}

/** The fast path of a gateway, with or without a slave in its process. */
export const takerOf = (
  { dispatcher, plainCommands }: GatewayCommands,
  local: LocalSlave | undefined,
): Taker => (local === undefined ? plainCommands : new GatewayFastPath(dispatcher, local));

/** Values are short here. */
const buffer = Buffer.alloc(1 << 13);

/** Returns whether the command was taken. */
export function takeInPlace(taker: Taker, connection: Connection, raw: Buffer): boolean {
  if (connection.id % 2 === 0) return false;
  const input = { bytes: raw, at: 0, end: raw.length };
  if (taker.take(connection, input)) return true;
  const output = { buffer, at: 0 };
  if (!connection.isCaughtUp || (taker.answer?.(connection, input, output) ?? 0) === 0) return false;
  connection.reply(decodeReply(Buffer.from(output.buffer.subarray(0, output.at))));
  return true;
}
