/**
 * The commands that read or set whole values: GET, SET and its relatives, MGET and MSET.
 *
 * A plain SET does not look at the data at all, so it needs no read.
 */
import { key } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { wrongArity } from '../../commands/errors.ts';
import { repliesTo } from '../../commands/reply-size.ts';
import { read, type Row, write } from '../../commands/row.ts';
import { FORMS, positiveInstantOf, type TimeForm } from '../generic/expiry-time.ts';
import type { Draft, Entry, Write } from '../../keyspace/draft.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { NEVER, type Time } from '../../keyspace/time.ts';
import { getexOptionsOf, type Options, setOptionsOf } from './set-options.ts';

const get: Read = (args, data) => data.get(key(argument(args, 1)))?.value;

/** What is no string counts as absent, as in Redis. */
const mget: Read = (args, data) =>
  repliesTo(args.slice(1), (name) => {
    const found = data.entry(key(name));
    return found?.isCollection === false ? found.value : undefined;
  });

export const set: Write = (args, draft) => {
  if (args.length > 3) {
    const options = setOptionsOf(args);
    return options instanceof Failure ? options : setWithOptions(args, options, draft);
  }
  draft.set(key(argument(args, 1)), argument(args, 2));
  return OK;
};

function setWithOptions(args: readonly Buffer[], options: Options, draft: Draft): Reply {
  const name = key(argument(args, 1));
  const instant = givenInstantOf(options, draft, 'set');
  if (instant instanceof Failure) return instant;
  const existing = options.get ? draft.get(name) : draft.entry(name);
  const before = options.get ? existing?.value : undefined;
  if (!conditionHolds(options, existing)) return before;
  draft.set(name, argument(args, 2), options.expiry === 'keepttl' ? existing?.expiresAt : instant);
  return options.get ? before : OK;
}

const conditionHolds = ({ condition }: Options, existing: Entry | undefined): boolean =>
  condition === undefined || (condition === 'nx') === (existing === undefined);

/** The instant in the options; undefined if there is none. */
function givenInstantOf({ expiry }: Options, time: Time, command: string): number | undefined | Failure {
  if (typeof expiry !== 'object') return undefined;
  return positiveInstantOf(expiry.argument, { form: expiry.form, time, command });
}

const setnx: Write = (args, draft) => {
  const name = key(argument(args, 1));
  if (draft.entry(name) !== undefined) return 0;
  draft.set(name, argument(args, 2));
  return 1;
};

const setex: Write = (args, draft) => setFor(args, draft, { command: 'setex', form: FORMS.ex });

const psetex: Write = (args, draft) => setFor(args, draft, { command: 'psetex', form: FORMS.px });

function setFor(args: readonly Buffer[], draft: Draft, how: { command: string; form: TimeForm }): Reply {
  const expiresAt = positiveInstantOf(argument(args, 2), { time: draft, ...how });
  if (expiresAt instanceof Failure) return expiresAt;
  draft.set(key(argument(args, 1)), argument(args, 3), expiresAt);
  return OK;
}

const mset: Write = (args, draft) => {
  if (args.length % 2 === 0) return wrongArity('mset');
  for (let index = 1; index < args.length; index += 2)
    draft.set(key(argument(args, index)), argument(args, index + 1));
  return OK;
};

const getset: Write = (args, draft) => {
  const name = key(argument(args, 1));
  const before = draft.get(name)?.value;
  draft.set(name, argument(args, 2));
  return before;
};

const getdel: Write = (args, draft) => {
  const name = key(argument(args, 1));
  const before = draft.get(name)?.value;
  draft.delete(name);
  return before;
};

const getex: Write = (args, draft) => {
  const options = getexOptionsOf(args);
  if (options instanceof Failure) return options;
  const name = key(argument(args, 1));
  const existing = draft.get(name);
  // Redis looks up the key before it checks the number: with an absent key, an invalid time is not an error.
  if (existing === undefined) return undefined;
  const instant = options.expiry === 'persist' ? NEVER : givenInstantOf(options, draft, 'getex');
  if (instant instanceof Failure) return instant;
  const { value, expiresAt } = existing;
  if (instant !== undefined && instant !== expiresAt) draft.set(name, value, instant);
  return value;
};

const msetnx: Write = (args, draft) => {
  if (args.length % 2 === 0) return wrongArity('msetnx');
  for (let index = 1; index < args.length; index += 2)
    if (draft.entry(key(argument(args, index))) !== undefined) return 0;
  mset(args, draft);
  return 1;
};

export const values: readonly Row[] = [
  read('get', get, 'Read a value'),
  write('set', set, 'Write a value', { takes: true }),
  write('setnx', setnx, 'Write a value, unless the key exists'),
  write('setex', setex, 'Write a value that expires after so many seconds'),
  write('psetex', psetex, 'Write a value that expires after so many milliseconds'),
  write('getset', getset, 'Write a value, and read the one before', { takes: true }),
  write('getdel', getdel, 'Read a value, and delete it', { takes: true }),
  write('getex', getex, 'Read a value, and change when it expires', {
    event: 'expire',
    takes: true,
  }),
  read('mget', mget, 'Read several values', { splits: 'mget' }),
  write('mset', mset, 'Write several values at once'),
  write('msetnx', msetnx, 'Write several values at once, unless one of the keys exists', {
    remark: 'all keys in one partition',
  }),
];
