/**
 * `PIAZZA ONCE writer number until command …`: a write that its client may send again, and that takes effect once
 * (protocol, O1 to O3).
 *
 *     writer   16 hex digits, chosen at random by a client. A writer has only one write in flight.
 *     number   rises with each of its writes, and stays the same when one is sent again
 *     until    after this time, in milliseconds since 1970, the write is refused
 */
import { fault } from '../../../common/fault.ts';
import { Failure } from '../../../common/reply.ts';
import { type Stamp, stamp } from '../../../common/time.ts';
import { checkCommand, keysOf } from '../check.ts';
import { textOf, wrongArity } from '../../resp/errors.ts';
import type { CommandSpec } from '../registry.ts';

export interface NumberedWrite {
  /** The writer's id: eight bytes, as a latin1 string. */
  readonly writer: string;
  readonly number: number;
  readonly until: Stamp;
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
}

/** How far in the future `until` may be. A partition remembers a writer for this long after its last write (O2). */
export const UNTIL_MS_MAX = 120_000;

const badNumbers = new Failure(
  'ERR use PIAZZA ONCE writer number until command: the writer has 16 hex digits, the others are whole numbers',
);

export const notNumbered = fault('NOTONCE', 'only writes to keys in one partition can be made idempotent');

/** This text differs from `notNumbered`, after which the library numbers no command of that name again. */
export const spansWhenNumbered = fault(
  'NOTONCE',
  'a write that is split over slots or partitions cannot be made idempotent',
);

/** A script's first key may differ from run to run, and only that key's partition would know the writer (O1). */
const keylessWhenNumbered = fault(
  'NOTONCE',
  'in a ring, a script can be made idempotent only if it declares a key',
);

export const isNotNumbered = (error: string): boolean => error === notNumbered.text;

/** Parses the arguments after `PIAZZA ONCE`. */
export function numberedWriteIn(
  [writer, number, until, ...args]: readonly Buffer[],
  partitions: number,
): NumberedWrite | Failure {
  if (args.length === 0) return wrongArity('piazza|once');
  const id = textOf(writer);
  const numbers = [number, until].map(textOf);
  if (!/^[0-9a-f]{16}$/i.test(id) || !numbers.every((text) => /^\d{1,13}$/.test(text))) return badNumbers;
  const checked = checkCommand(args);
  if (checked instanceof Failure) return checked;
  // MIGRATE cannot be made idempotent, because it also writes to another server.
  if (checked.spec.kind !== 'write' || checked.spec.name === 'migrate') return notNumbered;
  if (partitions > 1 && checked.spec.group === 'scripting' && keysOf(checked.spec, args).length === 0)
    return keylessWhenNumbered;
  return {
    writer: Buffer.from(id, 'hex').toString('latin1'),
    number: Number(numbers[0]),
    until: stamp(Number(numbers[1])),
    spec: checked.spec,
    args,
  };
}
