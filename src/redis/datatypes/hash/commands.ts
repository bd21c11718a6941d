/** The commands on hashes. */
import { key } from '../../../common/ids.ts';
import { Failure, OK, Pairs, type Reply, Rows } from '../../../common/reply.ts';
import {
  notAFloat,
  notAnInteger,
  sumNotFinite,
  sumOverflows,
  syntaxError,
  wrongArity,
} from '../../resp/errors.ts';
import { repliesTo } from '../../keyspace/reply-size.ts';
import { read, type Row, write } from '../row.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { listing, namesBy, type Shape, writeArrayHeader, writeName, writeValue } from '../listing.ts';
import { scanOf } from '../element-scan.ts';
import { chosenFrom, fitsTwice, oneOf, outOfRange, wantedOf } from '../random-choice.ts';
import { type Field, Hash } from './hash.ts';
import { fieldExpiry } from './expiry.ts';
import { TimedHash, withTimes } from './timed-hash.ts';
import { add, integerOf } from '../../resp/parse/integer.ts';
import { addLongDoubles, formatLongDouble, longDoubleOf, ZERO } from '../../../common/libc/long-double.ts';

const notFinite = new Failure('ERR value is NaN or Infinity');
const fieldNotAnInteger = new Failure('ERR hash value is not an integer');
const fieldNotAFloat = new Failure('ERR hash value is not a float');

const hashOf = (args: readonly Buffer[], data: Data): Hash | TimedHash =>
  withTimes(data.open(key(argument(args, 1)), Hash), data);

/**
 * Notes the fields that a command has set. If it has replaced expired fields, emits `hexpired` before its own keyspace
 * event.
 */
function tellFields(
  args: readonly Buffer[],
  writeSet: WriteSet,
  hash: Hash | TimedHash,
  event: string,
): void {
  writeSet.lookups?.noteFields(event, () => args.filter((_, at) => at > 0 && at % 2 === 0));
  if (!(hash instanceof TimedHash) || hash.expired === 0) return;
  writeSet.lookups?.noteFields('hexpired', () => hash.expiredNames);
  writeSet.tell(key(argument(args, 1)), ['hexpired', event]);
  writeSet.expiredFields += hash.expired;
}

const hget: Read = (args, data) => hashOf(args, data).get(argument(args, 2));

const hmget: Read = (args, data) => {
  const hash = hashOf(args, data);
  return repliesTo(args.slice(2), (field) => hash.get(field));
};

const hexists: Read = (args, data) => (hget(args, data) === undefined ? 0 : 1);

const hstrlen: Read = (args, data) => {
  const value = hget(args, data);
  return Buffer.isBuffer(value) ? value.length : 0;
};

const hlen: Read = (args, data) => hashOf(args, data).size;

const fieldsAs =
  (shape: Shape<Field>): Read =>
  (args, data) =>
    listing(hashOf(args, data).fields, data.replyPart, shape);

const hgetall = fieldsAs({
  replyOf: (fields) => new Pairs(fields),
  writeHeader: ({ writer, protocol }, count) =>
    protocol === 3 ? writer.writeHeader('%', count) : writer.writeHeader('*', 2 * count),
  writeElement(to, page, place) {
    writeName(to, page, place);
    writeValue(to, page, place);
  },
});

const hkeys = fieldsAs(namesBy(([field]) => field));

const hvals = fieldsAs({
  replyOf: (fields) => fields.map(([, value]) => value),
  writeHeader: writeArrayHeader,
  writeElement: writeValue,
});

const hscan: Read = (args, data) =>
  scanOf(
    args,
    () => hashOf(args, data),
    (field) => field,
  );

/** `HRANDFIELD key [count [WITHVALUES]]` */
const hrandfield: Read = (args, data) => {
  const [, , count, arg, ...more] = args;
  if (count === undefined) {
    const { fields } = hashOf(args, data);
    return fields.length === 0 ? undefined : oneOf(fields, data.random)[0];
  }
  const wanted = wantedOf(count);
  if (wanted instanceof Failure) return wanted;
  if (more.length > 0 || (arg !== undefined && !isKeyword(arg, 'withvalues'))) return syntaxError;
  if (arg !== undefined && !fitsTwice(wanted)) return outOfRange;
  const chosen = chosenFrom(hashOf(args, data).fields, wanted, data.random);
  return arg === undefined ? chosen.map(([field]) => field) : new Rows(chosen);
};

/** Returns how many fields are new. */
function set(args: readonly Buffer[], writeSet: WriteSet, command: string): number | Failure {
  if (args.length % 2 === 1) return wrongArity(command);
  const hash = hashOf(args, writeSet);
  const { size } = hash;
  if (hash instanceof Hash) hash.expect(args.length / 2 - 1);
  for (let index = 2; index < args.length; index += 2)
    hash.set(argument(args, index), argument(args, index + 1));
  tellFields(args, writeSet, hash, 'hset');
  return hash.size - size;
}

export const hset: Write = (args, writeSet) => set(args, writeSet, 'hset');

const hmset: Write = (args, writeSet) => {
  const added = set(args, writeSet, 'hmset');
  return added instanceof Failure ? added : OK;
};

const hsetnx: Write = (args, writeSet) => {
  const hash = hashOf(args, writeSet);
  const field = argument(args, 2);
  if (hash.get(field) !== undefined) return 0;
  hash.set(field, argument(args, 3));
  tellFields(args, writeSet, hash, 'hset');
  return 1;
};

const hdel: Write = (args, writeSet) => {
  const hash = hashOf(args, writeSet);
  const deleted = args.slice(2).filter((field) => hash.delete(field));
  writeSet.lookups?.noteFields('hdel', () => deleted);
  return deleted.length;
};

const hincrby: Write = (args, writeSet) => {
  const step = integerOf(argument(args, 3));
  if (step === undefined) return notAnInteger;
  const hash = hashOf(args, writeSet);
  const field = argument(args, 2);
  const existing = hash.get(field);
  const count = existing === undefined ? 0 : integerOf(existing);
  if (count === undefined) return fieldNotAnInteger;
  const sum = add(count, step);
  if (sum === undefined) return sumOverflows;
  hash.update(field, Buffer.from(sum.toString(), 'latin1'));
  tellFields(args, writeSet, hash, 'hincrby');
  return sum;
};

const hincrbyfloat: Write = (args, writeSet): Reply => {
  const step = longDoubleOf(argument(args, 3));
  if (step === undefined) return notAFloat;
  if (step.kind === 'infinite') return notFinite;
  const hash = hashOf(args, writeSet);
  const field = argument(args, 2);
  const existing = hash.get(field);
  const count = existing === undefined ? ZERO : longDoubleOf(existing);
  if (count === undefined) return fieldNotAFloat;
  const sum = addLongDoubles(count, step);
  if (sum === undefined) return sumNotFinite;
  const value = Buffer.from(formatLongDouble(sum), 'latin1');
  hash.update(field, value);
  tellFields(args, writeSet, hash, 'hincrbyfloat');
  return value;
};

export const hashCommands: readonly Row[] = [
  write('hset', hset, 'Set fields of a hash', { event: 'hset' }),
  write('hmset', hmset, 'Set fields of a hash (the older form of HSET)', { event: 'hset' }),
  write('hsetnx', hsetnx, 'Set a field of a hash, unless it exists', { event: 'hset' }),
  write('hdel', hdel, 'Delete fields of a hash', { event: 'hdel' }),
  write('hincrby', hincrby, 'Increment a hash field by an integer', { event: 'hincrby' }),
  write('hincrbyfloat', hincrbyfloat, 'Increment a hash field by a float', { event: 'hincrbyfloat' }),
  read('hget', hget, 'Read a field of a hash'),
  read('hmget', hmget, 'Read several fields of a hash', { shaped: true }),
  read('hgetall', hgetall, 'Read all fields of a hash, with their names', { shaped: true, lists: true }),
  read('hkeys', hkeys, 'The names of all fields of a hash', { lists: true }),
  read('hvals', hvals, 'Read all fields of a hash', { lists: true }),
  read('hlen', hlen, 'How many fields a hash has'),
  read('hexists', hexists, 'Whether a hash has a field'),
  read('hstrlen', hstrlen, 'How long a field of a hash is'),
  read('hrandfield', hrandfield, 'Random fields of a hash', { shaped: true }),
  read('hscan', hscan, 'Iterate over the fields of a hash with a cursor'),
  ...fieldExpiry,
];
