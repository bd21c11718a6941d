/**
 * The commands for a key's time to live: EXPIRE and its relatives, TTL and its relatives, PERSIST.
 *
 * An instant that has already passed deletes the key at once, as in Redis.
 */
import { key } from '../../common/ids.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { echoing, textOf } from '../resp/errors.ts';
import { read, type Row, write } from './row.ts';
import { anyInstantOf, FORMS, type TimeForm, toldInstant } from './expiry-time.ts';
import type { WriteSet, Write } from '../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../keyspace/data.ts';
import { NEVER } from '../keyspace/time.ts';
import { ArgumentParser } from '../resp/parse/argument-parser.ts';

type Condition = 'nx' | 'xx' | 'gt' | 'lt';

const CONDITIONS: readonly Condition[] = ['nx', 'xx', 'gt', 'lt'];

const NO_CONDITIONS: ReadonlySet<Condition> = new Set();

const nxWithOthers = new Failure('ERR NX and XX, GT or LT options at the same time are not compatible');

const gtWithLt = new Failure('ERR GT and LT options at the same time are not compatible');

const expiringCommand =
  (command: string, form: TimeForm): Write =>
  (args, writeSet) => {
    const conditions = conditionsOf(args);
    if (conditions instanceof Failure) return conditions;
    const instant = anyInstantOf(argument(args, 2), { form, time: writeSet, command });
    return instant instanceof Failure ? instant : expireAt(args, writeSet, { instant, conditions });
  };

const expire = expiringCommand('expire', FORMS.ex);
const pexpire = expiringCommand('pexpire', FORMS.px);
const expireat = expiringCommand('expireat', FORMS.exat);
const pexpireat = expiringCommand('pexpireat', FORMS.pxat);

/** Parses the conditions that follow `EXPIRE key time`. */
export function conditionsOf(args: readonly Buffer[]): ReadonlySet<Condition> | Failure {
  if (args.length === 3) return NO_CONDITIONS;
  const conditions = new Set<Condition>();
  const parser = new ArgumentParser(args, 3);
  while (parser.hasMore) {
    const condition = parser.takeOneOf(CONDITIONS);
    if (condition === undefined) return echoing(`ERR Unsupported option ${textOf(parser.bytes())}`);
    conditions.add(condition);
  }
  if (conditions.has('nx') && conditions.size > 1) return nxWithOthers;
  return conditions.has('gt') && conditions.has('lt') ? gtWithLt : conditions;
}

interface Deadline {
  readonly instant: number;
  readonly conditions: ReadonlySet<Condition>;
}

function expireAt(args: readonly Buffer[], writeSet: WriteSet, { instant, conditions }: Deadline): Reply {
  const name = key(argument(args, 1));
  const existing = writeSet.entry(name);
  if (existing === undefined) return 0;
  if (!allHold(conditions, existing.expiresAt, instant)) return 0;
  // This check also keeps a time of 0 (the year 1970) from being stored, where it would mean "never expires".
  if (instant <= writeSet.expiredUpTo) writeSet.expire(name);
  else if (instant !== existing.expiresAt) writeSet.put(name, { ...existing, expiresAt: instant });
  return 1;
}

export function allHold(conditions: ReadonlySet<Condition>, expiresAt: number, instant: number): boolean {
  for (const condition of conditions) if (!holds(condition, expiresAt, instant)) return false;
  return true;
}

/** For GT and LT, a key without an expiry time lives for ever. */
function holds(condition: Condition, expiresAt: number, instant: number): boolean {
  const current = expiresAt === NEVER ? Infinity : expiresAt;
  switch (condition) {
    case 'nx':
      return expiresAt === NEVER;
    case 'xx':
      return expiresAt !== NEVER;
    case 'gt':
      return instant > current;
    default:
      return instant < current;
  }
}

export const ABSENT = -2;
export const FOR_EVER = -1;

/** Converts milliseconds to seconds, rounding to the nearest second as Redis does. */
export const seconds = (ms: number): number => Math.floor((ms + 500) / 1000);

const expiryRead =
  (answer: (expiresAt: number, data: Data) => number): Read =>
  (args, data) => {
    const existing = data.entry(key(argument(args, 1)));
    if (existing === undefined) return ABSENT;
    return existing.expiresAt === NEVER ? FOR_EVER : answer(existing.expiresAt, data);
  };

export const left = (expiresAt: number, { now }: Data): number => expiresAt - Math.floor(now);

const ttl = expiryRead((expiresAt, data) => seconds(left(expiresAt, data)));
const pttl = expiryRead(left);
const expiretime = expiryRead((expiresAt, data) => seconds(toldInstant(expiresAt, data)));
const pexpiretime = expiryRead(toldInstant);

const persist: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  const existing = writeSet.entry(name);
  if (existing === undefined || existing.expiresAt === NEVER) return 0;
  writeSet.put(name, { ...existing, expiresAt: NEVER });
  return 1;
};

/** The keyspace events of the EXPIRE commands. `deletion` applies when a time in the past deletes the key. */
const EXPIRING = { event: 'expire', deletion: 'expired' };

export const expiry: readonly Row[] = [
  write('expire', expire, 'Set the time to live of a key in seconds', EXPIRING),
  write('pexpire', pexpire, 'Set the time to live of a key in milliseconds', EXPIRING),
  write('expireat', expireat, 'Let a key expire at a time in seconds', EXPIRING),
  write('pexpireat', pexpireat, 'Let a key expire at a time in milliseconds', EXPIRING),
  read('ttl', ttl, 'In how many seconds a key expires'),
  read('pttl', pttl, 'In how many milliseconds a key expires'),
  read('expiretime', expiretime, 'When a key expires, in seconds'),
  read('pexpiretime', pexpiretime, 'When a key expires, in milliseconds'),
  write('persist', persist, 'Remove the expiry of a key', { event: 'persist' }),
];
