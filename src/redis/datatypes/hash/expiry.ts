/**
 * The commands for the expiry times of fields: HEXPIRE, HTTL and their relatives, HPERSIST, HGETEX, HSETEX and HGETDEL.
 *
 * An instant that has already passed deletes the field at once.
 */
import { type Key, key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { syntaxError } from '../../resp/errors.ts';
import { repliesTo } from '../../keyspace/reply-size.ts';
import { read, type Row, write } from '../row.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { NEVER } from '../../keyspace/time.ts';
import { FORMS, type TimeForm, toldInstant } from '../expiry-time.ts';
import { ABSENT, allHold, conditionsOf, FOR_EVER, left, seconds } from '../expiry.ts';
import { type Expiry, getexOptionsOf } from '../string/set-options.ts';
import {
  fieldInstantOf,
  fieldsOf,
  hsetexOptionsOf,
  optionsAndFieldsOf,
  type SetOptions,
} from './expiry-options.ts';
import { Hash } from './hash.ts';
import { TimedHash } from './timed-hash.ts';

const NOT_MET = 0;
const CHANGED = 1;
const DELETED = 2;

const nameIn = (args: readonly Buffer[]): Key => key(argument(args, 1));

const hashOf = (args: readonly Buffer[], data: Data): TimedHash =>
  new TimedHash(data.open(nameIn(args), Hash), data);

/** Sets the expiry time of an existing field. Returns true if the time has passed, which deletes the field. */
function expire(hash: TimedHash, field: Buffer, instant: number, { expiredUpTo }: WriteSet): boolean {
  if (instant > expiredUpTo) hash.setTime(field, instant);
  else if (hash.delete(field)) hash.noteExpired(field);
  return instant <= expiredUpTo;
}

/** Removes a field's expiry time. Returns whether the field had one. */
function persist(hash: TimedHash, field: Buffer): boolean {
  const hadTime = (hash.timeOf(field) ?? NEVER) !== NEVER;
  if (hadTime) hash.setTime(field, NEVER);
  return hadTime;
}

/**
 * Emits the keyspace events for fields that were deleted as expired. If there are none, the event in the command table
 * applies.
 */
function tellExpired(args: readonly Buffer[], writeSet: WriteSet, hash: TimedHash): void {
  if (hash.expired === 0) return;
  writeSet.lookups?.noteFields('hexpired', () => hash.expiredNames);
  writeSet.tell(nameIn(args), hash.size === 0 ? ['hexpired', 'del'] : ['hexpired']);
  writeSet.expiredFields += hash.expired;
}

const expiring =
  (command: string, form: TimeForm): Write =>
  (args, writeSet) => {
    const parsed = optionsAndFieldsOf(args, { from: 3, width: 1, optionsOf: conditionsOf });
    if (parsed instanceof Failure) return parsed;
    const instant = fieldInstantOf(argument(args, 2), { form, time: writeSet, command });
    if (instant instanceof Failure) return instant;
    const hash = hashOf(args, writeSet);
    const replies = parsed.args.map((field) => {
      const time = hash.timeOf(field);
      if (time === undefined) return ABSENT;
      if (!allHold(parsed.options, time, instant)) return NOT_MET;
      return expire(hash, field, instant, writeSet) ? DELETED : CHANGED;
    });
    writeSet.lookups?.noteFields('hexpire', () => parsed.args.filter((_, at) => replies[at] === CHANGED));
    tellExpired(args, writeSet, hash);
    return replies;
  };

const reading =
  (answer: (time: number, data: Data) => number): Read =>
  (args, data) => {
    const fields = fieldsOf(args, syntaxError);
    if (fields instanceof Failure) return fields;
    const hash = hashOf(args, data);
    return fields.map((field) => {
      const time = hash.timeOf(field);
      if (time === undefined) return ABSENT;
      return time === NEVER ? FOR_EVER : answer(time, data);
    });
  };

const httl = reading((time, data) => seconds(left(time, data)));
const hexpiretime = reading((time, data) => seconds(toldInstant(time, data)));

const hpersist: Write = (args, writeSet) => {
  const fields = fieldsOf(args);
  if (fields instanceof Failure) return fields;
  const hash = hashOf(args, writeSet);
  const replies = fields.map((field) => {
    if (hash.timeOf(field) === undefined) return ABSENT;
    return persist(hash, field) ? CHANGED : FOR_EVER;
  });
  writeSet.lookups?.noteFields('hpersist', () => fields.filter((_, at) => replies[at] === CHANGED));
  return replies;
};

/** The instant that an expiry option names, or undefined if it names none. */
function instantIn(expiry: Expiry, writeSet: WriteSet, command: string): number | Failure | undefined {
  if (typeof expiry !== 'object') return undefined;
  return fieldInstantOf(expiry.argument, { form: expiry.form, time: writeSet, command });
}

/**
 * The values of these fields, checked against the reply limit before anything is changed. `isTaken` means that the
 * command deletes the fields, so a repeated field gives nil.
 */
function valuesOf(hash: TimedHash, fields: readonly Buffer[], isTaken: boolean): Reply {
  const seen = new KeyMap<true>();
  return repliesTo(fields, (field) => {
    if (!isTaken) return hash.get(field);
    const name = key(field);
    if (seen.has(name)) return undefined;
    seen.set(name, true);
    return hash.get(field);
  });
}

const HGETEX = { from: 2, width: 1, optionsOf: getexOptionsOf };

const hgetex: Write = (args, writeSet) => {
  const parsed = optionsAndFieldsOf(args, HGETEX);
  if (parsed instanceof Failure) return parsed;
  const { options, args: fields } = parsed;
  const hash = hashOf(args, writeSet);
  const instant = instantIn(options.expiry, writeSet, 'hgetex');
  if (instant instanceof Failure) return instant;
  const values = valuesOf(hash, fields, instant !== undefined && instant <= writeSet.expiredUpTo);
  if (values instanceof Failure) return values;
  const changed = fields.filter((field) => {
    if (options.expiry === 'persist') return persist(hash, field);
    return (
      instant !== undefined && hash.timeOf(field) !== undefined && !expire(hash, field, instant, writeSet)
    );
  });
  writeSet.lookups?.noteFields(options.expiry === 'persist' ? 'hpersist' : 'hexpire', () => changed);
  tellExpired(args, writeSet, hash);
  return values;
};

function hgetexEvent(args: readonly Buffer[]): string {
  const parsed = optionsAndFieldsOf(args, HGETEX);
  return !(parsed instanceof Failure) && parsed.options.expiry === 'persist' ? 'hpersist' : 'hexpire';
}

const hgetdel: Write = (args, writeSet) => {
  const fields = fieldsOf(args);
  if (fields instanceof Failure) return fields;
  const hash = hashOf(args, writeSet);
  const values = valuesOf(hash, fields, true);
  if (values instanceof Failure) return values;
  const deleted = fields.filter((field) => hash.delete(field));
  writeSet.lookups?.noteFields('hdel', () => deleted);
  return values;
};

const hsetex: Write = (args, writeSet) => {
  const parsed = optionsAndFieldsOf(args, { from: 2, width: 2, optionsOf: hsetexOptionsOf });
  if (parsed instanceof Failure) return parsed;
  const { options, args: fieldArgs } = parsed;
  const hash = hashOf(args, writeSet);
  if (options.onKey === (hash.size > 0 ? 'nx' : 'xx')) return 0;
  const instant = instantIn(options.expiry, writeSet, 'hsetex');
  if (instant instanceof Failure) return instant;
  const fields = fieldArgs.filter((_, index) => index % 2 === 0);
  if (!fields.every((field) => maySet(hash, field, options))) return 0;
  const isOver = instant !== undefined && instant <= writeSet.expiredUpTo;
  for (const [index, field] of fields.entries()) {
    const value = argument(fieldArgs, 2 * index + 1);
    if (isOver) hash.delete(field);
    else if (options.expiry === 'keepttl') hash.update(field, value);
    else hash.set(field, value, instant);
  }
  noteSetFields(writeSet, fields, isOver ? fields : hash.expiredNames);
  writeSet.tell(nameIn(args), hsetexEvents(hash, instant !== undefined, isOver));
  writeSet.expiredFields += hash.expired + (isOver ? fields.length : 0);
  return 1;
};

function noteSetFields({ lookups }: WriteSet, set: readonly Buffer[], expired: readonly Buffer[]): void {
  lookups?.noteFields('hset', () => set);
  lookups?.noteFields('hexpire', () => set);
  lookups?.noteFields('hexpired', () => expired);
}

const maySet = (hash: TimedHash, field: Buffer, { onFields }: SetOptions): boolean =>
  onFields === undefined || (hash.timeOf(field) === undefined) === (onFields === 'fnx');

function hsetexEvents(hash: TimedHash, hasTime: boolean, isOver: boolean): readonly string[] {
  if (isOver) return ['hset', 'hexpire', 'hexpired', ...(hash.size === 0 ? ['del'] : [])];
  return [...(hash.expired > 0 ? ['hexpired'] : []), 'hset', ...(hasTime ? ['hexpire'] : [])];
}

const HEXPIRE = { event: 'hexpire' };

export const fieldExpiry: readonly Row[] = [
  write('hexpire', expiring('hexpire', FORMS.ex), 'Set the time to live of fields in seconds', HEXPIRE),
  write(
    'hpexpire',
    expiring('hpexpire', FORMS.px),
    'Set the time to live of fields in milliseconds',
    HEXPIRE,
  ),
  write('hexpireat', expiring('hexpireat', FORMS.exat), 'Let fields expire at a time in seconds', HEXPIRE),
  write(
    'hpexpireat',
    expiring('hpexpireat', FORMS.pxat),
    'Let fields expire at a time in milliseconds',
    HEXPIRE,
  ),
  read('httl', httl, 'In how many seconds fields expire'),
  read('hpttl', reading(left), 'In how many milliseconds fields expire'),
  read('hexpiretime', hexpiretime, 'When fields expire, in seconds'),
  read('hpexpiretime', reading(toldInstant), 'When fields expire, in milliseconds'),
  write('hpersist', hpersist, 'Remove the expiry of fields', { event: 'hpersist' }),
  write('hgetex', hgetex, 'Read fields, and change their expiry', {
    event: hgetexEvent,
    shaped: true,
    takes: true,
  }),
  write('hgetdel', hgetdel, 'Read fields, and delete them', { event: 'hdel', shaped: true, takes: true }),
  write('hsetex', hsetex, 'Set fields, with an expiry or on a condition', { event: 'hset' }),
];
