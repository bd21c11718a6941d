/**
 * BLPOP and its relatives, as far as they do not wait: each does what another command does, at once.
 *
 *     BLPOP a b 5               LMPOP 2 a b LEFT           [a, [x]] ─► [a, x]
 *     BLMPOP 5 2 a b LEFT       LMPOP 2 a b LEFT
 *     BLMOVE a b LEFT RIGHT 5   LMOVE a b LEFT RIGHT
 *
 * The server that has the client's connection does the waiting (`blocking/blocked-clients.ts`). In transactions and scripts nobody waits.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { type EventNamer, type Row, write } from '../commands/row.ts';
import { timeoutIn } from './timeout.ts';
import { Draft, nowhere, type Write } from '../keyspace/draft.ts';
import { lmove, lmoveEvent, lmpop, lmpopEvent } from '../types/list/taking.ts';
import { zmpop, zmpopEvent } from '../types/zset/removing.ts';

type Words = readonly Buffer[];

/** The words of the command that does not wait. */
type Saying = (args: Words) => Words;

const popping =
  (end: string): Saying =>
  ([name = EMPTY, ...args]) => [
    ...[name, Buffer.from(`${args.length - 1}`)],
    ...[...args.slice(0, -1), Buffer.from(end)],
  ];

const withoutFirst: Saying = ([name = EMPTY, , ...args]) => [name, ...args];
const withoutLast: Saying = (args) => args.slice(0, -1);

interface Doing {
  readonly run: Write;
  readonly event: EventNamer;
  readonly says: Saying;
}

const lists = { run: lmpop, event: lmpopEvent };
const sortedSets = { run: zmpop, event: zmpopEvent };
const moving = { run: lmove, event: lmoveEvent, says: withoutLast };

const waiter = (name: string, { run, event, says }: Doing, summary: string, isFlat = false): Row => {
  const taking: Write = (args, draft) => {
    // What is wrong with the other words is said first, and that the key has another type last.
    const words = says(args);
    const failure = [run(words, new Draft(nowhere(draft.now))), timeoutIn(args)].find(isFailure);
    if (failure !== undefined) return failure;
    const reply = run(words, draft);
    return isFlat ? flat(reply) : reply;
  };
  return write(name, taking, summary, {
    event: (args, key) => event(says(args), key),
    takes: true,
    shaped: run === zmpop,
    remark:
      'who waits longest is served first by each server; all keys in one partition; an error, not nil, if no owner has answered by the timeout',
  });
};

const isFailure = (reply: Reply): reply is Failure => reply instanceof Failure;

/** The one element that was taken stands beside its key. */
const flat = (reply: Reply): Reply =>
  isList(reply) ? [reply[0], ...(isList(reply[1]) ? reply[1].flat() : [])] : reply;

const whole = { says: withoutFirst };

export const waiting: readonly Row[] = [
  waiter(
    'blpop',
    { ...lists, says: popping('LEFT') },
    'Wait for an element, and take it from the left',
    true,
  ),
  waiter(
    'brpop',
    { ...lists, says: popping('RIGHT') },
    'Wait for an element, and take it from the right',
    true,
  ),
  waiter('blmpop', { ...lists, ...whole }, 'Wait for elements of the first of several lists that has any'),
  waiter('blmove', moving, 'Wait for an element, and move it to another list'),
  waiter('brpoplpush', moving, 'Wait for an element, and move it to the left end of another list'),
  waiter(
    'bzpopmin',
    { ...sortedSets, says: popping('MIN') },
    'Wait for the member with the lowest score',
    true,
  ),
  waiter(
    'bzpopmax',
    { ...sortedSets, says: popping('MAX') },
    'Wait for the member with the highest score',
    true,
  ),
  waiter(
    'bzmpop',
    { ...sortedSets, ...whole },
    'Wait for members of the first of several sorted sets that has any',
  ),
];
