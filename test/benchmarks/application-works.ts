/** What `applications.ts` measures: nine kinds of work that applications do, and two kinds of `SET` to compare them with. */
import { sha1 } from '../../src/common/util/sha1.ts';
import {
  askOnce,
  type Done,
  type RoundTrips,
  runQueue,
  runRoundTrips,
  type Step,
  step,
  type Target,
} from './application-clients.ts';

export interface Work {
  readonly name: string;
  /** Such a work is not part of the mean. */
  readonly isReference?: boolean;
  /** Runs once, before the first round. */
  prepare?(at: Target): Promise<void>;
  run(at: Target, ms: number): Promise<Done>;
}

const CLIENTS = 50;
const PIPELINE = 16;
const KEYS = 10_000;
const STRINGS = 100_000;
const MEMBERS = 30_000;
const STREAM_LENGTH = 10_000;
const LONG_TRANSACTION = 20_000;
const VALUE = 'x'.repeat(64);

/** No key expires during a run, since that would take processor time in another contender's round. */
const LIFE_SECONDS = '86400';

const OK = /^\+OK\r/;
const QUEUED = /^\+QUEUED\r/;
const ONE = /^:1\r/;
const INTEGER = /^:\d+\r/;
const ENTRY_ID = /^\$\d+\r\n\d+-\d+\r/;

/** An array of this length, in which no element is an error or nil. */
const arrayOf = (length: number): RegExp => new RegExp(String.raw`^\*${length}\r(?![^]*\n\$?-)`);

const below = (limit: number): string => `${Math.floor(Math.random() * limit)}`;

const repeat = <Item>(length: number, next: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => next(at));

function roundTrips(name: string, load: RoundTrips): Work {
  return { name, run: (at, ms) => runRoundTrips(at, load, ms) };
}

/** Each command counts as an operation. `next` gives `width` of them. */
function pipelined(name: string, next: () => Step | Step[], width = 1): Work {
  return roundTrips(name, {
    clients: CLIENTS,
    operations: PIPELINE,
    next: () => repeat(PIPELINE / width, next).flat(),
  });
}

function script(name: string, text: string, reply: RegExp, nextArgs: () => readonly string[]): Work {
  const sha = sha1(Buffer.from(text));
  const next = (): Step[] => [step(reply, 'EVALSHA', sha, '1', ...nextArgs())];
  return {
    ...roundTrips(name, { clients: CLIENTS, operations: 1, next }),
    prepare: (at) => askOnce(at, [step(new RegExp(sha), 'SCRIPT', 'LOAD', text)]),
  };
}

function bullmq(underWay: number): Work {
  return { name: `BullMQ, ${underWay} jobs under way`, run: (at, ms) => runQueue(at, { underWay, ms }) };
}

const EDIT_SESSION = `local text = redis.call('GET', KEYS[1])
local session = text and cjson.decode(text)
  or {user = KEYS[1], name = 'Ada Lovelace', visits = 0, page = '/', seen = 0, roles = {'reader', 'writer'}}
session.visits = session.visits + 1
session.page = ARGV[1]
session.seen = tonumber(ARGV[2])
redis.call('SET', KEYS[1], cjson.encode(session))
return session.visits`;

export const LIMIT_RATE = `redis.call('SET', KEYS[1], 0, 'EX', ARGV[2], 'NX')
local count = redis.call('INCRBY', KEYS[1], ARGV[1])
local left = redis.call('PTTL', KEYS[1])
if left == -1 then redis.call('EXPIRE', KEYS[1], ARGV[2]) end
return {count, left}`;

const set = (): Step => step(OK, 'SET', `key:${below(STRINGS)}`, VALUE);

const addEvent = (): Step =>
  step(
    ENTRY_ID,
    'XADD',
    'events',
    'MAXLEN',
    '~',
    `${STREAM_LENGTH}`,
    '*',
    'user',
    below(KEYS),
    'text',
    VALUE,
  );

const rank = (): Step => step(INTEGER, 'ZADD', 'ranking', below(1e6), `player:${below(MEMBERS)}`);

function fillRanking(at: Target): Promise<void> {
  const pairs = repeat(MEMBERS, (member) => [below(1e6), `player:${member}`]).flat();
  return askOnce(at, [step(new RegExp(`^:${MEMBERS}\r`), 'ZADD', 'ranking', ...pairs)]);
}

function touchHash(): Step[] {
  const key = `user:${below(KEYS)}`;
  return [
    step(INTEGER, 'HSET', key, `field:${below(5)}`, below(1e8)),
    step(ONE, 'EXPIRE', key, LIFE_SECONDS),
  ];
}

const [MULTI, EXEC_FOUR] = [step(OK, 'MULTI'), step(arrayOf(4), 'EXEC')];

function placeOrder(): Step[] {
  const customer = `customer:${below(KEYS)}`;
  return [
    MULTI,
    step(QUEUED, 'HSET', `${customer}:order`, 'item', below(1e6), 'state', 'open'),
    step(QUEUED, 'INCR', `${customer}:orders`),
    step(QUEUED, 'SADD', `${customer}:categories`, below(10)),
    step(QUEUED, 'SET', `${customer}:note`, VALUE, 'EX', LIFE_SECONDS),
    EXEC_FOUR,
  ];
}

/** The stream is deleted first, so that it does not grow with the contender's rate. */
const IMPORT: readonly Step[] = [
  step(INTEGER, 'DEL', 'import'),
  MULTI,
  ...repeat(LONG_TRANSACTION, (row) => step(QUEUED, 'XADD', 'import', '*', 'row', `${row}`)),
  step(arrayOf(LONG_TRANSACTION), 'EXEC'),
];

export const works: readonly Work[] = [
  pipelined('XADD MAXLEN ~, pipelined', addEvent),
  script('a script that edits JSON', EDIT_SESSION, INTEGER, () => [
    `session:${below(KEYS)}`,
    `/items/${below(1e6)}`,
    below(1e9),
  ]),
  bullmq(300),
  { ...pipelined('ZADD, 30,000 members, pipelined', rank), prepare: fillRanking },
  bullmq(50),
  roundTrips('MULTI of four writes', { clients: CLIENTS, operations: 1, next: placeOrder }),
  roundTrips('MULTI of 20,000 XADDs', { clients: 1, operations: LONG_TRANSACTION, next: () => IMPORT }),
  script("a rate limiter's script", LIMIT_RATE, /^\*2\r\n:\d+\r\n:\d+\r/, () => [
    `limit:${below(KEYS)}`,
    '1',
    LIFE_SECONDS,
  ]),
  pipelined('HSET and EXPIRE, small hashes, pipelined', touchHash, 2),
  { ...pipelined('SET, pipelined', set), isReference: true },
  { ...roundTrips('SET, one client', { clients: 1, operations: 1, next: () => [set()] }), isReference: true },
];
