/**
 * Encodes a transaction as a single command, which the gateway sends to the owner of the slot:
 *
 *     PIAZZA TRANSACT slot │ number of watches, their numbers │ PACKED │ the commands in pieces (`packed-commands.ts`)
 *     PIAZZA WATCH number key …                               the owner remembers the keys' values for this link
 *
 * While some servers are too old for PACKED (feature version below 4), the watches are instead followed by each
 * command's argument count and arguments. A SELECT among them sets the database of the commands after it; the default
 * is 0.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { DATABASES_MAX, type Slot, SLOTS } from '../../../common/ids.ts';
import { checkCommand } from '../../commands/check.ts';
import { databaseFrom } from '../../keyspace/database.ts';
import { Failure } from '../../../common/reply.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { commandsIn, piecesOf } from './packed-commands.ts';
import type { Queued, Step } from './transaction.ts';

type Execute = Step & { readonly kind: 'execute' };

export function transactArgs(
  { slot, watches, commands }: Execute,
  isPacked: boolean,
): readonly (string | Buffer)[] {
  const head = ['PIAZZA', 'TRANSACT', `${slot}`, `${watches.length}`, ...watches.map(String)];
  if (isPacked) return [...head, 'PACKED', ...piecesOf(commands)];
  let selected = 0;
  return [
    ...head,
    ...commands.flatMap(({ args, database = 0 }) => {
      const select = database === selected ? [] : ['2', 'SELECT', `${database}`];
      selected = database;
      return [...select, `${args.length}`, ...args];
    }),
  ];
}

/** Decodes the arguments after TRANSACT. Undefined if they are invalid. */
export function executeOf(args: readonly Buffer[]): Execute | undefined {
  const slot = numberOf(args[0], SLOTS - 1);
  const count = numberOf(args[1], args.length);
  if (slot === undefined || count === undefined) return undefined;
  const watches = args.slice(2, 2 + count).map((arg) => numberOf(arg, Number.MAX_SAFE_INTEGER) ?? -1);
  const isPacked = isKeyword(args[2 + count] ?? EMPTY, 'packed');
  const commands = isPacked ? commandsIn(args.slice(3 + count)) : commandsOf(args, 2 + count);
  return commands && { kind: 'execute', slot: slot as Slot, watches, commands }; // A number below SLOTS is a slot.
}

function commandsOf(argv: readonly Buffer[], from: number): readonly Queued[] | undefined {
  const commands: Queued[] = [];
  let database = 0;
  for (let at = from; at < argv.length;) {
    const length = numberOf(argv[at], argv.length - at - 1) ?? 0;
    const args = argv.slice(at + 1, at + 1 + length);
    const checked = length === 0 ? undefined : checkCommand(args);
    if (checked === undefined || checked instanceof Failure) return undefined;
    at += 1 + length;
    if (checked.spec.name !== 'select') {
      commands.push({ spec: checked.spec, args, database });
      continue;
    }
    const selected = databaseFrom(args[1] ?? EMPTY, DATABASES_MAX);
    if (selected instanceof Failure) return undefined;
    database = selected;
  }
  return commands;
}

function numberOf(arg: Buffer | undefined, most: number): number | undefined {
  const text = arg?.toString('latin1') ?? '';
  return /^\d{1,16}$/.test(text) && Number(text) <= most ? Number(text) : undefined;
}
