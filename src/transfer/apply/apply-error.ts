/**
 * The error that stops a live migration from replaying the source's data. Its message is one line, for the operator.
 */
import { quoted } from '../../common/text/quoted.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { keysOf } from '../../redis/commands/check.ts';
import type { Part } from '../../redis/commands/part.ts';
import { nameOf } from '../../redis/commands/registry.ts';

export class ApplyError extends Error {
  override readonly name = 'ApplyError';
}

/** Longer names are truncated in messages. */
const NAME_BYTES_MAX = 60;

export const nameText = (name: Buffer): string =>
  quoted(name.subarray(0, NAME_BYTES_MAX)) + (name.length > NAME_BYTES_MAX ? '…' : '');

/** Describes a command, such as `INCR of "visits" in database 3`. Never shows a value. */
export function commandText({ spec, args, database = 0 }: Part): string {
  const name = nameOf(spec, args).replace('|', ' ').toUpperCase();
  const [first] = keysOf(spec, args);
  const key = first === undefined ? EMPTY : Buffer.from(first, 'latin1');
  const where = database === 0 ? '' : ` in database ${database}`;
  return first === undefined ? name : `${name} of ${nameText(key)}${where}`;
}
