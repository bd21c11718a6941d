/**
 * DUMP and RESTORE: a value as bytes that any Redis from 5 on can take, and back (`redis/rdb/payload.ts`).
 *
 * RESTORE checks what it is given in the order of Redis, because clients compare the errors.
 */
import { isIntact, payloadOf, valueIn } from '../../rdb/payload.ts';
import { isLacking } from '../../rdb/values/types.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { notAnInteger, tooLarge } from '../../commands/errors.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { VALUE_BYTES_MAX } from '../../commands/limits.ts';
import { read, type Row, write } from '../../commands/row.ts';
import type { Draft, Entry, Write } from '../../keyspace/draft.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { withoutExpired } from '../../keyspace/field-times.ts';
import { HEAD_BYTES } from '../../keyspace/record.ts';
import { tooEarly } from '../../keyspace/refusal.ts';
import { shiftedRecord } from '../collection.ts';
import { typeOfRecord } from '../table.ts';
import { NEVER } from '../../keyspace/time.ts';
import { anyInstantOf, FORMS } from './expiry-time.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

const busyKey = new Failure('BUSYKEY Target key name already exists.');
const badTtl = new Failure('ERR Invalid TTL value, must be >= 0');
const badPayload = new Failure('ERR DUMP payload version or checksum are wrong');
const badFormat = new Failure('ERR Bad data format');
const badIdleTime = new Failure('ERR Invalid IDLETIME value, must be >= 0');
const badFrequency = new Failure('ERR Invalid FREQ value, must be >= 0 and <= 255');
const notStored = (type: string): Failure =>
  new Failure(`ERR this ${type} cannot be restored: Piazza has no such type`);

const FREQUENCY_MAX = 255;

type Value = Pick<Entry, 'value' | 'isCollection'>;

const shifted = ({ value, isCollection }: Value, ms: number): Value => ({
  value: isCollection ? shiftedRecord(value, ms) : value,
  isCollection,
});

const dump: Read = (args, data) => {
  const entry = data.whole(key(argument(args, 1)));
  return entry && payloadOf(shifted(entry, -data.aheadMs));
};

const restore: Write = (args, draft) => {
  const options = optionsOf(args.slice(4));
  if (options instanceof Failure) return options;
  const name = key(argument(args, 1));
  if (!options.replaces && draft.entry(name) !== undefined) return busyKey;
  const ttl = integerOf(argument(args, 2));
  if (ttl === undefined) return notAnInteger;
  if (ttl < 0) return badTtl;
  const found = restored(argument(args, 3));
  if (found instanceof Failure) return found;
  const form = options.isAbsolute ? FORMS.pxat : FORMS.px;
  const expiresAt =
    ttl === 0 ? NEVER : anyInstantOf(argument(args, 2), { form, time: draft, command: 'restore' });
  if (expiresAt instanceof Failure) return expiresAt;
  store(draft, name, found, expiresAt);
  return OK;
};

/** @throws Refusal if a server of the cluster does not know such a value. */
function store(draft: Draft, name: Key, found: Value, expiresAt: number): void {
  const type = found.isCollection ? typeOfRecord(found.value) : undefined;
  if (type?.feature !== undefined && !draft.supports(type.feature))
    throw tooEarly(type.hasTimes === true ? 'field that expires' : type.name);
  const { value, isCollection } = shifted(found, draft.aheadMs);
  const left = isCollection ? withoutExpired(value, draft.expiredUpTo) : value;
  if (left !== value && left.length === HEAD_BYTES) draft.delete(name);
  else draft.put(name, { value: left, isCollection, expiresAt });
}

interface Options {
  readonly replaces: boolean;
  readonly isAbsolute: boolean;
}

/** `[REPLACE] [ABSTTL] [IDLETIME seconds | FREQ frequency]`, in any order. Accesses are not recorded, so the last two are only checked. */
function optionsOf(words: readonly Buffer[]): Options | Failure {
  const parser = new ArgumentParser(words);
  let [replaces, isAbsolute, hasIdleTime, hasFrequency] = [false, false, false, false];
  while (parser.hasMore) {
    if (parser.take('replace')) replaces = true;
    else if (parser.take('absttl')) isAbsolute = true;
    else if (!hasFrequency && parser.take('idletime', 1)) {
      hasIdleTime = true;
      parser.atLeast(0, badIdleTime, notAnInteger);
    } else if (!hasIdleTime && parser.take('freq', 1)) {
      hasFrequency = true;
      if (parser.atLeast(0, badFrequency, notAnInteger) > FREQUENCY_MAX) parser.fail(badFrequency);
    } else parser.fail();
  }
  return parser.finish({ replaces, isAbsolute });
}

/** What a payload has. */
function restored(payload: Buffer): Value | Failure {
  if (!isIntact(payload)) return badPayload;
  const found = valueIn(payload, VALUE_BYTES_MAX);
  if (found === undefined) return badFormat;
  const { type, value, isCollection } = found;
  if (value !== undefined) return { value, isCollection };
  return isLacking(type) ? notStored(type) : tooLarge;
}

export const dumps: readonly Row[] = [
  read('dump', dump, 'Serialize a value in the RDB format'),
  write('restore', restore, 'Create a key from a DUMP payload', {
    event: 'restore',
  }),
];
