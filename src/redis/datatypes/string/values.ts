/**
 * The commands that read or set whole values: GET, SET and its relatives, MGET and MSET.
 *
 * A plain SET does not look at the data at all, so it needs no read.
 */
import { digests, isMet } from './comparison.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { syntaxError, wrongArity } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { repliesTo } from '../../keyspace/reply-size.ts';
import { read, type Row, write } from '../row.ts';
import { FORMS, positiveInstantOf, type TimeForm } from '../expiry-time.ts';
import type { WriteSet, Entry, Write } from '../../keyspace/write-set.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { NEVER, type Time } from '../../keyspace/time.ts';
import { getexOptionsOf, msetexOptionsOf, type Options, setOptionsOf } from './set-options.ts';
import { stringIn } from '../../keyspace/strings/paged-string.ts';

const get: Read = (args, data) => data.get(key(argument(args, 1)))?.value;

/** A key of another type counts as absent, as in Redis. */
const mget: Read = (args, data) => repliesTo(args.slice(1), (name) => stringIn(data.entry(key(name)), data));

export const set: Write = (args, writeSet) => {
  if (args.length > 3) {
    const options = setOptionsOf(args);
    return options instanceof Failure ? options : setWithOptions(args, options, writeSet);
  }
  writeSet.set(key(argument(args, 1)), argument(args, 2));
  return OK;
};

function setWithOptions(args: readonly Buffer[], options: Options, writeSet: WriteSet): Reply {
  const name = key(argument(args, 1));
  const instant = givenInstantOf(options, writeSet, 'set');
  if (instant instanceof Failure) return instant;
  const existing =
    options.get || typeof options.condition === 'object' ? writeSet.get(name) : writeSet.entry(name);
  const before = options.get ? existing?.value : undefined;
  if (!conditionHolds(options, existing)) return before;
  writeSet.set(name, argument(args, 2), options.expiry === 'keepttl' ? existing?.expiresAt : instant);
  return options.get ? before : OK;
}

function conditionHolds({ condition }: Options, existing: Entry | undefined): boolean {
  if (typeof condition === 'object') return isMet(condition, existing?.value);
  return condition === undefined || (condition === 'nx') === (existing === undefined);
}

/** The expiry time given in the options, or undefined if they have none. */
function givenInstantOf({ expiry }: Options, time: Time, command: string): number | undefined | Failure {
  if (typeof expiry !== 'object') return undefined;
  return positiveInstantOf(expiry.argument, { form: expiry.form, time, command });
}

const setnx: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  if (writeSet.entry(name) !== undefined) return 0;
  writeSet.set(name, argument(args, 2));
  return 1;
};

const setex: Write = (args, writeSet) => setFor(args, writeSet, { command: 'setex', form: FORMS.ex });

const psetex: Write = (args, writeSet) => setFor(args, writeSet, { command: 'psetex', form: FORMS.px });

function setFor(
  args: readonly Buffer[],
  writeSet: WriteSet,
  how: { command: string; form: TimeForm },
): Reply {
  const expiresAt = positiveInstantOf(argument(args, 2), { time: writeSet, ...how });
  if (expiresAt instanceof Failure) return expiresAt;
  writeSet.set(key(argument(args, 1)), argument(args, 3), expiresAt);
  return OK;
}

const mset: Write = (args, writeSet) => {
  if (args.length % 2 === 0) return wrongArity('mset');
  for (let index = 1; index < args.length; index += 2)
    writeSet.set(key(argument(args, index)), argument(args, index + 1));
  return OK;
};

const getset: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  const before = writeSet.get(name)?.value;
  writeSet.set(name, argument(args, 2));
  return before;
};

const getdel: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  const before = writeSet.get(name)?.value;
  writeSet.delete(name);
  return before;
};

const getex: Write = (args, writeSet) => {
  const options = getexOptionsOf(args);
  if (options instanceof Failure) return options;
  const instant = options.expiry === 'persist' ? NEVER : givenInstantOf(options, writeSet, 'getex');
  if (instant instanceof Failure) return instant;
  const name = key(argument(args, 1));
  const existing = writeSet.get(name);
  if (existing === undefined) return undefined;
  if (instant === undefined || instant === existing.expiresAt) return existing.value;
  // For a string that is split into pages, only the expiry time is rewritten. Any other string is rewritten from the
  // same buffer as the reply, so that the cache of replies (for retried writes) needs no separate copy.
  const stored = writeSet.entry(name);
  writeSet.put(name, { ...(stored?.isCollection === true ? stored : existing), expiresAt: instant });
  return existing.value;
};

const msetnx: Write = (args, writeSet) => {
  if (args.length % 2 === 0) return wrongArity('msetnx');
  for (let index = 1; index < args.length; index += 2)
    if (writeSet.entry(key(argument(args, index))) !== undefined) return 0;
  mset(args, writeSet);
  return 1;
};

const badKeyCount = new Failure('ERR invalid numkeys value or out of range');

/** `MSETEX count key value … [NX | XX] [expiry]` */
const msetex: Write = (args, writeSet) => {
  const count = integerOf(argument(args, 1));
  if (typeof count !== 'number' || count < 1 || count >= 2 ** 31) return badKeyCount;
  const end = 2 + 2 * count;
  const options = end > args.length ? syntaxError : msetexOptionsOf(args, end);
  if (options instanceof Failure) return options;
  const instant = givenInstantOf(options, writeSet, 'msetex');
  if (instant instanceof Failure) return instant;
  const names = Array.from({ length: count }, (_, at) => key(argument(args, 2 + 2 * at)));
  const isBarred = (name: Key): boolean => !conditionHolds(options, writeSet.entry(name));
  if (options.condition !== undefined && names.some(isBarred)) return 0;
  names.forEach((name, at) => {
    const expiresAt = options.expiry === 'keepttl' ? writeSet.entry(name)?.expiresAt : instant;
    writeSet.set(name, argument(args, 3 + 2 * at), expiresAt);
  });
  return 1;
};

export const values: readonly Row[] = [
  ...digests,
  read('get', get, 'Read a value'),
  write('set', set, 'Write a value', { deletion: 'expired', takes: true }),
  write('setnx', setnx, 'Write a value, unless the key exists'),
  write('setex', setex, 'Write a value with a time to live in seconds'),
  write('psetex', psetex, 'Write a value with a time to live in milliseconds'),
  write('getset', getset, 'Write a value, and return the old value', { takes: true }),
  write('getdel', getdel, 'Read a value, and delete it', { takes: true }),
  write('getex', getex, 'Read a value, and change when it expires', {
    event: 'expire',
    deletion: 'expired',
    takes: true,
  }),
  read('mget', mget, 'Read several values', { splits: 'mget' }),
  write('mset', mset, 'Write several values at once'),
  write('msetex', msetex, 'Write several values at once, with one expiry time'),
  write('msetnx', msetnx, 'Write several values at once, unless one of the keys exists'),
];
