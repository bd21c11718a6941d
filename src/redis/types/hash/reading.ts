/** The commands that read hashes. */
import { key } from '../../../common/ids.ts';
import { Failure, Pairs, Rows } from '../../../common/reply.ts';
import { syntaxError } from '../../commands/errors.ts';
import { repliesTo } from '../../commands/reply-size.ts';
import { read, type Row } from '../../commands/row.ts';
import { isWord } from '../../commands/parse/word.ts';
import { argument, type Data, type Read } from '../../keyspace/draft.ts';
import { listed } from '../answer-part.ts';
import { scanOf } from '../element-scan.ts';
import { chosenFrom, fitsTwice, oneOf, outOfRange, wantedOf } from '../random-choice.ts';
import { type Field, Hash } from './hash.ts';

const hashOf = (args: readonly Buffer[], data: Data): Hash => data.open(key(argument(args, 1)), Hash);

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

const fieldsIn = (args: readonly Buffer[], data: Data): readonly Field[] =>
  listed(hashOf(args, data).fields, data.answerPart);

const hgetall: Read = (args, data) => new Pairs(fieldsIn(args, data));

const hkeys: Read = (args, data) => fieldsIn(args, data).map(([field]) => field);

const hvals: Read = (args, data) => fieldsIn(args, data).map(([, value]) => value);

const hscan: Read = (args, data) =>
  scanOf(
    args,
    () => hashOf(args, data),
    (field) => field,
  );

/** `HRANDFIELD key [count [WITHVALUES]]` */
const hrandfield: Read = (args, data) => {
  const [, , count, word, ...more] = args;
  if (count === undefined) {
    const { fields } = hashOf(args, data);
    return fields.length === 0 ? undefined : oneOf(fields, data.random)[0];
  }
  const wanted = wantedOf(count);
  if (wanted instanceof Failure) return wanted;
  if (more.length > 0 || (word !== undefined && !isWord(word, 'withvalues'))) return syntaxError;
  if (word !== undefined && !fitsTwice(wanted)) return outOfRange;
  const chosen = chosenFrom(hashOf(args, data).fields, wanted, data.random);
  return word === undefined ? chosen.map(([field]) => field) : new Rows(chosen);
};

export const hashReading: readonly Row[] = [
  read('hget', hget, 'Read a field of a hash'),
  read('hmget', hmget, 'Read several fields of a hash', { shaped: true }),
  read('hgetall', hgetall, 'Read all fields of a hash, with their names', { shaped: true, lists: true }),
  read('hkeys', hkeys, 'The names of all fields of a hash', { lists: true }),
  read('hvals', hvals, 'Read all fields of a hash', { lists: true }),
  read('hlen', hlen, 'How many fields a hash has'),
  read('hexists', hexists, 'Whether a hash has a field'),
  read('hstrlen', hstrlen, 'How long a field of a hash is'),
  read('hrandfield', hrandfield, 'Random fields of a hash', { shaped: true }),
  read('hscan', hscan, 'The fields of a hash that match'),
];
