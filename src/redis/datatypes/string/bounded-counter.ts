/**
 * INCREX of Redis 8.8: a counter with bounds and an expiry time. It returns the new value and the applied increment.
 *
 *     INCREX key [BYINT step | BYFLOAT step] [LBOUND least] [UBOUND most] [SATURATE] [EX|PX|EXAT|PXAT time [ENX] | PERSIST]
 *
 * If the sum is out of bounds, nothing changes, not even the expiry time. With SATURATE the sum is clamped instead.
 */
import { type Key, key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import { isPast, NEVER } from '../../keyspace/time.ts';
import type { Entry, Write, WriteSet } from '../../keyspace/write-set.ts';
import { positiveInstantOf } from '../expiry-time.ts';
import { type Arithmetic, FLOATS, INTEGERS } from './arithmetic.ts';
import { type Expiry, nextExpiry } from './set-options.ts';

interface Options {
  isFloat: boolean;
  step?: Buffer;
  least?: Buffer;
  most?: Buffer;
  saturates: boolean;
  expiry: Expiry;
  /** ENX: a key that has an expiry time keeps it. */
  keepsTime: boolean;
}

const ONE = Buffer.from('1');
const STEPS = ['byint', 'byfloat'] as const;

const crossedBounds = new Failure("ERR LBOUND can't be greater than UBOUND");
const noTime = new Failure('ERR ENX flag requires an expiration');

/** Parses the options. A repeated option is a syntax error. */
function optionsOf(args: readonly Buffer[]): Options | Failure {
  const parser = new ArgumentParser(args, 2);
  const options: Options = { isFloat: false, saturates: false, expiry: undefined, keepsTime: false };
  while (parser.hasMore) if (!takeNumber(parser, options)) takeOther(parser, options);
  return parser.finish(options);
}

/** Returns false if the next option is neither the step nor a bound. */
function takeNumber(parser: ArgumentParser, options: Options): boolean {
  const by = options.step === undefined ? parser.takeOneOf(STEPS, 1) : undefined;
  if (by !== undefined) {
    options.isFloat = by === 'byfloat';
    options.step = parser.bytes();
    parser.check((options.isFloat ? FLOATS : INTEGERS).stepOf(options.step));
  } else if (options.least === undefined && parser.take('lbound', 1)) options.least = parser.bytes();
  else if (options.most === undefined && parser.take('ubound', 1)) options.most = parser.bytes();
  else return false;
  return true;
}

function takeOther(parser: ArgumentParser, options: Options): void {
  if (!options.saturates && parser.take('saturate')) options.saturates = true;
  else if (!options.keepsTime && parser.take('enx')) options.keepsTime = true;
  else if (options.expiry === undefined) options.expiry = nextExpiry(parser, 'persist', undefined);
  else parser.fail();
  if (options.keepsTime && options.expiry === 'persist') parser.fail();
}

/** The step and both bounds. */
function numbersOf<N>(options: Options, numbers: Arithmetic<N>): readonly [N, N, N] | Failure {
  const step = numbers.stepOf(options.step ?? ONE);
  if (step instanceof Failure) return step;
  const least = options.least === undefined ? numbers.least : numbers.boundOf(options.least, 'LBOUND');
  if (least instanceof Failure) return least;
  const most = options.most === undefined ? numbers.most : numbers.boundOf(options.most, 'UBOUND');
  if (most instanceof Failure) return most;
  return numbers.isBelow(most, least) ? crossedBounds : [step, least, most];
}

/** The new expiry time, or undefined if the key keeps its current one. */
function instantOf({ expiry, keepsTime }: Options, time: WriteSet): number | undefined | Failure {
  if (typeof expiry === 'object')
    return positiveInstantOf(expiry.argument, { form: expiry.form, time, command: 'increx' });
  if (keepsTime) return noTime;
  return expiry === undefined ? undefined : NEVER;
}

function count<N>(name: Key, options: Options, numbers: Arithmetic<N>, writeSet: WriteSet): Reply {
  const given = numbersOf(options, numbers);
  if (given instanceof Failure) return given;
  const instant = instantOf(options, writeSet);
  if (instant instanceof Failure) return instant;
  const existing = writeSet.get(name);
  const before = existing === undefined ? numbers.zero : numbers.storedOf(existing.value);
  if (before instanceof Failure) return before;
  const [step, least, most] = given;
  const sum = numbers.sum(before, step);
  const bound = numbers.isBelow(sum, least) ? least : numbers.isBelow(most, sum) ? most : undefined;
  if (!options.saturates && (bound !== undefined || !numbers.fits(sum)))
    return [numbers.replyOf(before), numbers.replyOf(numbers.zero)];
  const after = bound ?? sum;
  const added = numbers.difference(after, before);
  if (!numbers.fits(added)) return numbers.overflow;
  const value = Buffer.from(numbers.textOf(after), 'latin1');
  store(name, { value, existing, instant, keepsTime: options.keepsTime, event: numbers.event }, writeSet);
  return [numbers.replyOf(after), numbers.replyOf(added)];
}

interface Change {
  readonly value: Buffer;
  readonly existing: Entry | undefined;
  readonly instant: number | undefined;
  readonly keepsTime: boolean;
  readonly event: string;
}

function store(name: Key, change: Change, writeSet: WriteSet): void {
  const { value, existing, event } = change;
  const before = existing?.expiresAt ?? NEVER;
  const instant = change.keepsTime && before !== NEVER ? undefined : change.instant;
  writeSet.set(name, value, instant ?? before);
  if (instant === undefined) writeSet.tell(name, [event]);
  else if (instant === NEVER) writeSet.tell(name, before === NEVER ? [event] : [event, 'persist']);
  else if (!isPast(instant, writeSet.expiredUpTo)) writeSet.tell(name, [event, 'expire']);
}

const increx: Write = (args, writeSet) => {
  const options = optionsOf(args);
  if (options instanceof Failure) return options;
  const name = key(argument(args, 1));
  return options.isFloat ? count(name, options, FLOATS, writeSet) : count(name, options, INTEGERS, writeSet);
};

export const boundedCounter: Row = write(
  'increx',
  increx,
  'Increment a number within bounds, and set when it expires',
  { event: [], shaped: true },
);
