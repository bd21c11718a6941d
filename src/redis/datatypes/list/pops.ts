/** The commands that pop elements from a list, or move them to another list. */
import { key } from '../../../common/ids.ts';
import { Failure, NO_LIST } from '../../../common/reply.ts';
import { syntaxError, wrongArity } from '../../resp/errors.ts';
import { type EventNamer, type Row, write } from '../row.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { countOf, notPositive } from '../../resp/parse/count.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument } from '../../keyspace/data.ts';
import { type End, List } from './list.ts';
import { multiPopOf } from '../../resp/parse/multi-pop.ts';

const ENDS = ['left', 'right'] as const;

const popped = { left: 'lpop', right: 'rpop' } as const;
const pushed = { left: 'lpush', right: 'rpush' } as const;

function endOf(arg: Buffer | undefined): End | undefined {
  if (arg === undefined) return undefined;
  if (isKeyword(arg, 'left')) return 'left';
  return isKeyword(arg, 'right') ? 'right' : undefined;
}

/** `LPOP key [count]` */
const popFrom =
  (end: End): Write =>
  (args, writeSet) => {
    const [, , arg, ...more] = args;
    if (more.length > 0) return wrongArity(popped[end]);
    const count = arg === undefined ? 1 : countOf(arg, 0);
    if (count === undefined) return notPositive;
    const list = writeSet.open(key(argument(args, 1)), List);
    if (arg === undefined) return list.pop(end, 1)[0];
    if (list.size === 0) return NO_LIST;
    return count === 0 ? [] : list.pop(end, count);
  };

/** `LMPOP numkeys key … LEFT|RIGHT [COUNT count]`: pops only from the first list that exists. */
export const lmpop: Write = (args, writeSet) => {
  const popping = multiPopOf(args, ENDS);
  if (popping instanceof Failure) return popping;
  const { names, end, count } = popping;
  for (const name of names) {
    const list = writeSet.open(key(name), List);
    if (list.size > 0) return [name, list.pop(end, count)];
  }
  return NO_LIST;
};

export const lmpopEvent: EventNamer = (args) => {
  const end = endOf(args[2 + (countOf(argument(args, 1), 1) ?? 0)]);
  return popped[end ?? 'left'];
};

/** `LMOVE source destination LEFT|RIGHT LEFT|RIGHT`, or `RPOPLPUSH source destination` */
export const lmove: Write = (args, writeSet) => {
  const [from, to] = endsOf(args);
  if (from === undefined || to === undefined) return syntaxError;
  const name = key(argument(args, 1));
  if (writeSet.entry(name) === undefined) return undefined;
  // The destination is opened first, so that keyspace events come in the same order as in Redis.
  const destination = writeSet.open(key(argument(args, 2)), List);
  const source = writeSet.open(name, List);
  const taken = source.pop(from, 1);
  destination.push(to, taken);
  return taken[0];
};

const endsOf = ([, , , ...args]: readonly Buffer[]): readonly (End | undefined)[] =>
  args.length === 0 ? ['right', 'left'] : args.map(endOf);

/** A push event for the destination, and a pop event for the source. A key that is both gets both events. */
export const lmoveEvent: EventNamer = (args, name) => {
  const [from = 'right', to = 'left'] = endsOf(args);
  const source = key(argument(args, 1));
  const destination = key(argument(args, 2));
  return [...(name === destination ? [pushed[to]] : []), ...(name === source ? [popped[from]] : [])];
};

export const listTaking: readonly Row[] = [
  write('lpop', popFrom('left'), 'Pop elements from the head of a list', { event: 'lpop', takes: true }),
  write('rpop', popFrom('right'), 'Pop elements from the tail of a list', {
    event: 'rpop',
    takes: true,
  }),
  write('lmpop', lmpop, 'Pop elements from the first non-empty list', {
    event: lmpopEvent,
    takes: true,
  }),
  write('lmove', lmove, 'Pop an element from one list and push it to another', {
    event: lmoveEvent,
    takes: true,
  }),
  write('rpoplpush', lmove, 'Move an element from the right end of a list to the left one of another', {
    event: lmoveEvent,
    takes: true,
  }),
];
