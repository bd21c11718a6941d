/**
 * INCR and its relatives, on 64-bit integers, and INCRBYFLOAT.
 *
 * A number is stored as its digits, as in Redis. Counting does not change the time to live.
 */
import { key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { notAFloat, notAnInteger, sumNotFinite, sumOverflows } from '../../resp/errors.ts';
import { add, type Integer, integerOf, negate } from '../../resp/parse/integer.ts';
import { type Row, write } from '../row.ts';
import { addLongDoubles, formatLongDouble, longDoubleOf, ZERO } from '../../../common/libc/long-double.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { argument } from '../../keyspace/data.ts';

const decrementOverflow = new Failure('ERR decrement would overflow');

const incr: Write = (args, writeSet) => countBy(args, writeSet, 1);

const decr: Write = (args, writeSet) => countBy(args, writeSet, -1);

const incrby: Write = (args, writeSet) => {
  const step = integerOf(argument(args, 2));
  return step === undefined ? notAnInteger : countBy(args, writeSet, step);
};

const decrby: Write = (args, writeSet) => {
  const step = integerOf(argument(args, 2));
  if (step === undefined) return notAnInteger;
  const opposite = negate(step);
  return opposite === undefined ? decrementOverflow : countBy(args, writeSet, opposite);
};

function countBy(args: readonly Buffer[], writeSet: WriteSet, step: Integer): Reply {
  const name = key(argument(args, 1));
  const existing = writeSet.get(name);
  const count = existing === undefined ? 0 : integerOf(existing.value);
  if (count === undefined) return notAnInteger;
  const sum = add(count, step);
  if (sum === undefined) return sumOverflows;
  const value = Buffer.from(sum.toString(), 'latin1');
  writeSet.set(name, value, existing?.expiresAt);
  return sum;
}

const incrbyfloat: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  const existing = writeSet.get(name);
  const count = existing === undefined ? ZERO : longDoubleOf(existing.value);
  const step = longDoubleOf(argument(args, 2));
  if (count === undefined || step === undefined) return notAFloat;
  const sum = addLongDoubles(count, step);
  if (sum === undefined) return sumNotFinite;
  const value = Buffer.from(formatLongDouble(sum), 'latin1');
  writeSet.set(name, value, existing?.expiresAt);
  return value;
};

export const counters: readonly Row[] = [
  write('incr', incr, 'Add 1 to a number', { event: 'incrby' }),
  write('decr', decr, 'Subtract 1 from a number', { event: 'incrby' }),
  write('incrby', incrby, 'Increment an integer', { event: 'incrby' }),
  write('decrby', decrby, 'Decrement an integer', { event: 'incrby' }),
  write('incrbyfloat', incrbyfloat, 'Increment a number by a float', {
    event: 'incrbyfloat',
  }),
];
