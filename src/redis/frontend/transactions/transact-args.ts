/**
 * Encodes a transaction as a single command, which the gateway sends to the owner of the slot:
 *
 *     PIAZZA TRANSACT slot │ number of watches, their numbers │ the commands in pieces (`packed-commands.ts`)
 *     PIAZZA WATCH number key …                               the owner remembers the keys' values for this link
 */
import { type Slot, SLOTS } from '../../../common/ids.ts';
import { commandsIn, piecesOf } from './packed-commands.ts';
import type { Step } from './transaction.ts';

type Execute = Step & { readonly kind: 'execute' };

export function transactArgs({ slot, watches, commands }: Execute): readonly (string | Buffer)[] {
  return [
    'PIAZZA',
    'TRANSACT',
    `${slot}`,
    `${watches.length}`,
    ...watches.map(String),
    ...piecesOf(commands),
  ];
}

/** Decodes the arguments after TRANSACT. Undefined if they are invalid. */
export function executeOf(args: readonly Buffer[]): Execute | undefined {
  const slot = numberOf(args[0], SLOTS - 1);
  const count = numberOf(args[1], args.length - 2);
  if (slot === undefined || count === undefined) return undefined;
  const watches = args.slice(2, 2 + count).map((arg) => numberOf(arg, Number.MAX_SAFE_INTEGER) ?? -1);
  const commands = commandsIn(args.slice(2 + count));
  return commands && { kind: 'execute', slot: slot as Slot, watches, commands }; // A number below SLOTS is a slot.
}

function numberOf(arg: Buffer | undefined, most: number): number | undefined {
  const text = arg?.toString('latin1') ?? '';
  return /^\d{1,16}$/.test(text) && Number(text) <= most ? Number(text) : undefined;
}
