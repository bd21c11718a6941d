/**
 * Parses the greeting: the first command that another server of the cluster sends, to declare a connection's purpose.
 */
import { MEANT_FOR } from '../../../common/address.ts';
import { Failure } from '../../../common/reply.ts';
import { textOf } from '../../../redis/resp/errors.ts';
import type { WriterId } from '../../log/dedup-lines.ts';
import type { Sender } from '../../log/dedup-table.ts';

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

export const notThatSlave = new Failure('ERR this is not the slave that was meant');

/** Whether a greeting is addressed to another slave process. `nonce` is this process's random id (I18). */
export const isForOther = (args: readonly Buffer[], nonce: string): boolean =>
  args.map(textOf).some((arg) => arg.startsWith(MEANT_FOR) && arg !== MEANT_FOR + nonce);
