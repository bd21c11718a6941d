/** The commands that change hashes. */
import { key } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { notAFloat, notAnInteger, sumNotFinite, sumOverflows, wrongArity } from '../../commands/errors.ts';
import { add, integerOf } from '../../commands/parse/integer.ts';
import { type Row, write } from '../../commands/row.ts';
import { argument, type Draft, type Write } from '../../keyspace/draft.ts';
import { addLongDoubles, formatLongDouble, longDoubleOf, ZERO } from '../string/long-double.ts';
import { Hash } from './hash.ts';

const notFinite = new Failure('ERR value is NaN or Infinity');
const fieldNotAnInteger = new Failure('ERR hash value is not an integer');
const fieldNotAFloat = new Failure('ERR hash value is not a float');

const hashOf = (args: readonly Buffer[], draft: Draft): Hash => draft.open(key(argument(args, 1)), Hash);

/** Returns how many fields are new. */
function set(args: readonly Buffer[], draft: Draft, command: string): number | Failure {
  if (args.length % 2 === 1) return wrongArity(command);
  const hash = hashOf(args, draft);
  const { size } = hash;
  for (let index = 2; index < args.length; index += 2)
    hash.set(argument(args, index), argument(args, index + 1));
  return hash.size - size;
}

const hset: Write = (args, draft) => set(args, draft, 'hset');

const hmset: Write = (args, draft) => {
  const added = set(args, draft, 'hmset');
  return added instanceof Failure ? added : OK;
};

const hsetnx: Write = (args, draft) => {
  const hash = hashOf(args, draft);
  const field = argument(args, 2);
  if (hash.get(field) !== undefined) return 0;
  hash.set(field, argument(args, 3));
  return 1;
};

const hdel: Write = (args, draft) => {
  const hash = hashOf(args, draft);
  return args.slice(2).filter((field) => hash.delete(field)).length;
};

const hincrby: Write = (args, draft) => {
  const step = integerOf(argument(args, 3));
  if (step === undefined) return notAnInteger;
  const hash = hashOf(args, draft);
  const field = argument(args, 2);
  const existing = hash.get(field);
  const count = existing === undefined ? 0 : integerOf(existing);
  if (count === undefined) return fieldNotAnInteger;
  const sum = add(count, step);
  if (sum === undefined) return sumOverflows;
  hash.set(field, Buffer.from(sum.toString(), 'latin1'));
  return sum;
};

const hincrbyfloat: Write = (args, draft): Reply => {
  const step = longDoubleOf(argument(args, 3));
  if (step === undefined) return notAFloat;
  if (step.kind === 'infinite') return notFinite;
  const hash = hashOf(args, draft);
  const field = argument(args, 2);
  const existing = hash.get(field);
  const count = existing === undefined ? ZERO : longDoubleOf(existing);
  if (count === undefined) return fieldNotAFloat;
  const sum = addLongDoubles(count, step);
  if (sum === undefined) return sumNotFinite;
  const value = Buffer.from(formatLongDouble(sum), 'latin1');
  hash.set(field, value);
  return value;
};

export const hashWriting: readonly Row[] = [
  write('hset', hset, 'Set fields of a hash', { event: 'hset' }),
  write('hmset', hmset, 'Set fields of a hash, by its earlier name', { event: 'hset' }),
  write('hsetnx', hsetnx, 'Set a field of a hash, unless it exists', { event: 'hset' }),
  write('hdel', hdel, 'Delete fields of a hash', { event: 'hdel' }),
  write('hincrby', hincrby, 'Add to a number in a hash', { event: 'hincrby' }),
  write('hincrbyfloat', hincrbyfloat, 'Add to a number with decimals in a hash', { event: 'hincrbyfloat' }),
];
