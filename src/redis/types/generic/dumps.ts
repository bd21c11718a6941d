/**
 * DUMP and RESTORE: a value as bytes that any Redis from 5 on can take, and back (`redis/rdb/payload.ts`).
 *
 * RESTORE checks what it is given in the order of Redis, because clients compare the errors.
 */
import { isIntact, payloadOf, valueIn } from '../../rdb/payload.ts';
import { isLacking } from '../../rdb/values/types.ts';
import { key } from '../../../common/ids.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { notAnInteger, syntaxError, tooLarge } from '../../commands/errors.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { VALUE_BYTES_MAX } from '../../commands/limits.ts';
import { read, type Row, write } from '../../commands/row.ts';
import { isWord } from '../../commands/parse/word.ts';
import { argument, type Entry, NEVER, type Read, type Write } from '../../keyspace/draft.ts';
import { anyInstantOf, FORMS } from './expiry-time.ts';

const busyKey = new Failure('BUSYKEY Target key name already exists.');
const badTtl = new Failure('ERR Invalid TTL value, must be >= 0');
const badPayload = new Failure('ERR DUMP payload version or checksum are wrong');
const badFormat = new Failure('ERR Bad data format');
const notStored = (type: string): Failure =>
  new Failure(`ERR this ${type} cannot be restored: Piazza has no such type`);

const dump: Read = (args, data) => {
  const entry = data.whole(key(argument(args, 1)));
  return entry && payloadOf(entry);
};

const restore: Write = (args, draft) => {
  const options = optionsOf(args.slice(4));
  if (options instanceof Failure) return options;
  const name = key(argument(args, 1));
  if (!options.has('replace') && draft.entry(name) !== undefined) return busyKey;
  const ttl = integerOf(argument(args, 2));
  if (ttl === undefined) return notAnInteger;
  if (ttl < 0) return badTtl;
  const found = restored(argument(args, 3));
  if (found instanceof Failure) return found;
  const form = options.has('absttl') ? FORMS.pxat : FORMS.px;
  const expiresAt =
    ttl === 0 ? NEVER : anyInstantOf(argument(args, 2), { form, time: draft, command: 'restore' });
  if (expiresAt instanceof Failure) return expiresAt;
  draft.put(name, { expiresAt, ...found });
  return OK;
};

/** How often a value was used, and when. That is not recorded, so these numbers are only checked. */
const uses = {
  idletime: {
    other: 'freq',
    most: Infinity,
    failure: new Failure('ERR Invalid IDLETIME value, must be >= 0'),
  },
  freq: {
    other: 'idletime',
    most: 255,
    failure: new Failure('ERR Invalid FREQ value, must be >= 0 and <= 255'),
  },
} as const;

type Option = 'replace' | 'absttl' | keyof typeof uses;
const OPTIONS: readonly Option[] = ['replace', 'absttl', 'idletime', 'freq'];

/** `[REPLACE] [ABSTTL] [IDLETIME seconds | FREQ frequency]`, in any order. */
function optionsOf(words: readonly Buffer[]): ReadonlySet<Option> | Failure {
  const options = new Set<Option>();
  for (let index = 0; index < words.length; index += 1) {
    const option = OPTIONS.find((name) => isWord(argument(words, index), name));
    if (option === undefined) return syntaxError;
    options.add(option);
    if (option === 'replace' || option === 'absttl') continue;
    const { other, most, failure } = uses[option];
    index += 1;
    const word = words[index];
    if (word === undefined || options.has(other)) return syntaxError;
    const number = integerOf(word);
    if (number === undefined) return notAnInteger;
    if (number < 0 || number > most) return failure;
  }
  return options;
}

/** What a payload has. */
function restored(payload: Buffer): Pick<Entry, 'value' | 'isCollection'> | Failure {
  if (!isIntact(payload)) return badPayload;
  const found = valueIn(payload, VALUE_BYTES_MAX);
  if (found === undefined) return badFormat;
  const { type, value, isCollection } = found;
  if (value !== undefined) return { value, isCollection };
  return isLacking(type) ? notStored(type) : tooLarge;
}

export const dumps: readonly Row[] = [
  read('dump', dump, 'Get a value in the format of a dump'),
  write('restore', restore, 'Make a key of what DUMP has answered', {
    event: 'restore',
  }),
];
