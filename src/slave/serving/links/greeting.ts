/**
 * Parses the greeting: the first command that another server of the cluster sends, to declare a connection's purpose.
 */
import { Failure } from '../../../common/reply.ts';
import { textOf } from '../../../redis/resp/errors.ts';
import type { WriterId } from '../../log/dedup-lines.ts';
import type { Sender } from '../../log/dedup-table.ts';
import { FOR_PROTOCOL, MEANT_FOR, OTHER_PROTOCOL } from '../../../common/wire/greeting.ts';

export const badNumber = new Failure('ERR a write has a number from 0 to 2^48 - 1');
export const badGreeting = new Failure('ERR a gateway must send its id (16 hex digits) and its start number');

/** Parses a write's sequence number, or the number that tells a gateway's restarts apart. */
export function numberIn(bytes: Buffer | undefined): number | undefined {
  const text = textOf(bytes);
  const number = /^\d{1,15}$/.test(text) ? Number(text) : Infinity;
  return number < 2 ** 48 ? number : undefined;
}

export function senderIn([id, start]: readonly Buffer[]): Sender | undefined {
  const text = textOf(id);
  const number = numberIn(start);
  if (!/^[0-9a-f]{16}$/.test(text) || number === undefined) return undefined;
  const writer = Buffer.from(text, 'hex').toString('latin1') as WriterId; // Eight bytes.
  return { writer, start: number };
}

const notThatSlave = new Failure('ERR this is not the slave that was meant');
const otherProtocol = new Failure(OTHER_PROTOCOL);

/** Refuses a greeting that is meant for another protocol or process. `nonce` is this process's random id (I18). */
export function refusalOfGreeting(args: readonly Buffer[], nonce: string): Failure | undefined {
  const meant = args.map(textOf).filter((arg) => arg.startsWith(MEANT_FOR));
  if (!meant.includes(FOR_PROTOCOL)) return otherProtocol;
  return meant.every((arg) => arg === FOR_PROTOCOL || arg === MEANT_FOR + nonce) ? undefined : notThatSlave;
}
