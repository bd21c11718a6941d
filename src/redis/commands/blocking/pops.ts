/**
 * The command table rows of BLPOP and its relatives. At the owner, each runs as its non-blocking equivalent:
 *
 *     BLPOP a b 5               LMPOP 2 a b LEFT           [a, [x]] ─► [a, x]
 *     BLMPOP 5 2 a b LEFT       LMPOP 2 a b LEFT
 *     BLMOVE a b LEFT RIGHT 5   LMOVE a b LEFT RIGHT
 *
 * In transactions and scripts they do not block.
 */
import { Failure, isList, type Reply } from '../../../common/reply.ts';
import { stamp } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { type EventNamer, type Row, write } from '../../datatypes/row.ts';
import { WriteSet, type Write } from '../../keyspace/write-set.ts';
import { nowhere } from '../empty-view.ts';
import { lmove, lmoveEvent, lmpop, lmpopEvent } from '../../datatypes/list/pops.ts';
import { zmpop, zmpopEvent } from '../../datatypes/zset/removing.ts';
import { type BlockingRule, mayAddElements } from '../../datatypes/blocking-rule.ts';
import { timeoutOf } from './timeout.ts';

type Args = readonly Buffer[];

/** The command that does the same without blocking. */
interface Pop {
  readonly run: Write;
  readonly event: EventNamer;
  readonly type: BlockingRule['type'];
}

const LMPOP: Pop = { run: lmpop, event: lmpopEvent, type: 'list' };
const ZMPOP: Pop = { run: zmpop, event: zmpopEvent, type: 'zset' };
const LMOVE: Pop = { run: lmove, event: lmoveEvent, type: 'list' };

/** Where a blocking command has its keys and its timeout. */
interface Syntax {
  /** The arguments of the command that does not block. */
  readonly plain: (args: Args) => Args;
  /** The index of the timeout argument. A negative index counts from the end. */
  readonly timeoutAt: number;
  /** Whether the reply is flattened from `[key, [element]]` to `[key, element]`. */
  readonly isFlat: boolean;
  readonly rule: Pick<BlockingRule, 'keys' | 'part'>;
}

const BLPOP = Buffer.from('BLPOP');
const FOR_EVER = Buffer.from('0');

/** `key … timeout` */
const single = (end: string): Syntax => ({
  plain: ([name = EMPTY, ...args]) => [
    name,
    Buffer.from(`${args.length - 1}`),
    ...args.slice(0, -1),
    Buffer.from(end),
  ],
  timeoutAt: -1,
  isFlat: true,
  rule: {
    part: (args, places) => [args[0] ?? EMPTY, ...places.map((at) => args[1 + at] ?? EMPTY), FOR_EVER],
  },
});

/** `timeout numkeys key … end [COUNT count]` */
const multiple: Syntax = {
  plain: ([name = EMPTY, , ...args]) => [name, ...args],
  timeoutAt: 1,
  isFlat: false,
  rule: {
    part: (args, places) => [
      ...args.slice(0, 2),
      Buffer.from(`${places.length}`),
      ...places.map((at) => args[3 + at] ?? EMPTY),
      ...args.slice(3 + Number(args[2])),
    ],
  },
};

/** `source destination … timeout` */
const moving: Syntax = {
  plain: (args) => args.slice(0, -1),
  timeoutAt: -1,
  isFlat: false,
  rule: {
    keys: (keys) => keys.slice(0, 1),
    part: ([, source = EMPTY]) => [BLPOP, source, FOR_EVER],
  },
};

function blocking(name: string, { run, event, type }: Pop, syntax: Syntax, summary: string): Row {
  const { plain, timeoutAt, isFlat, rule } = syntax;
  // Errors in the other arguments are found by a run on empty data, and reported before an invalid timeout. WRONGTYPE
  // comes last.
  const timeout = (args: Args): number | Failure => {
    const checked = run(plain(args), new WriteSet(nowhere(stamp(0))));
    return checked instanceof Failure ? checked : timeoutOf(args.at(timeoutAt));
  };
  const attempt: Write = (args, writeSet) => {
    const checked = timeout(args);
    if (checked instanceof Failure) return checked;
    const reply = run(plain(args), writeSet);
    return isFlat ? flat(reply) : reply;
  };
  return write(name, attempt, summary, {
    blocks: { timeout, type, wakes: 'first', isWokenBy: mayAddElements, ...rule },
    event: (args, key) => event(plain(args), key),
    takes: true,
    shaped: run === zmpop,
    remark: 'an error, not nil, if no owner has answered by the timeout',
  });
}

const flat = (reply: Reply): Reply =>
  isList(reply) ? [reply[0], ...(isList(reply[1]) ? reply[1].flat() : [])] : reply;

export const blockingPops: readonly Row[] = [
  blocking('blpop', LMPOP, single('LEFT'), 'Pop the first element of a list, or block until there is one'),
  blocking('brpop', LMPOP, single('RIGHT'), 'Pop the last element of a list, or block until there is one'),
  blocking('blmpop', LMPOP, multiple, 'Pop from the first non-empty list, or block until there is one'),
  blocking('blmove', LMOVE, moving, 'Move an element to another list, or block until there is one'),
  blocking(
    'brpoplpush',
    LMOVE,
    moving,
    'Move the last element to the head of another list, or block until there is one',
  ),
  blocking(
    'bzpopmin',
    ZMPOP,
    single('MIN'),
    'Pop the member with the lowest score, or block until there is one',
  ),
  blocking(
    'bzpopmax',
    ZMPOP,
    single('MAX'),
    'Pop the member with the highest score, or block until there is one',
  ),
  blocking('bzmpop', ZMPOP, multiple, 'Pop from the first non-empty sorted set, or block until there is one'),
];
