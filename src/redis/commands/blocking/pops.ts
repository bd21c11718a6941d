/**
 * The command table rows of BLPOP and its relatives. At the owner, each runs as its non-blocking equivalent:
 *
 *     BLPOP a b 5               LMPOP 2 a b LEFT           [a, [x]] ─► [a, x]
 *     BLMPOP 5 2 a b LEFT       LMPOP 2 a b LEFT
 *     BLMOVE a b LEFT RIGHT 5   LMOVE a b LEFT RIGHT
 *
 * In transactions and scripts they do not block.
 */
import { keyBytes } from '../../../common/ids.ts';
import { Failure, isList, type Reply } from '../../../common/reply.ts';
import { stamp } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isWrongType } from '../../resp/errors.ts';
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
  readonly rule: Pick<BlockingRule, 'keys' | 'retry' | 'probe' | 'onWrongType'>;
}

const ONE = Buffer.from('1');

/** The rule for popping from any of several keys. A retry names only the ready key: others may have changed type. */
const onAnyKey = (retry: NonNullable<BlockingRule['retry']>): Syntax['rule'] => ({
  retry,
  probe: (keys, query, hear) =>
    query('exists', keys.map(keyBytes), (count) => hear(typeof count === 'number' ? count === 0 : undefined)),
  onWrongType: (_keys, _query, hear) => hear('other-type'),
});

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
  rule: onAnyKey((args, ready) => [args[0] ?? EMPTY, keyBytes(ready), args.at(-1) ?? EMPTY]),
});

/** `timeout numkeys key … end [COUNT count]` */
const multiple: Syntax = {
  plain: ([name = EMPTY, , ...args]) => [name, ...args],
  timeoutAt: 1,
  isFlat: false,
  rule: onAnyKey((args, ready) => [
    ...args.slice(0, 2),
    ONE,
    keyBytes(ready),
    ...args.slice(3 + Number(args[2])),
  ]),
};

/** `source destination … timeout` */
const moving: Syntax = {
  plain: (args) => args.slice(0, -1),
  timeoutAt: -1,
  isFlat: false,
  rule: {
    keys: (keys) => keys.slice(0, 1),
    // The destination is included only so that its partition is checked, and may add 1 to the count. The source is
    // listed twice, so a count above 1 means that the source exists.
    probe: (keys, query, hear) =>
      query('exists', [...keys.slice(0, 1), ...keys].map(keyBytes), (count) =>
        hear(typeof count === 'number' ? count <= 1 : undefined),
      ),
    // A client stays blocked if the source now has another type, but gets the error if the destination has the wrong
    // type.
    onWrongType(keys, query, hear) {
      const [source = EMPTY, destination = EMPTY] = keys.map(keyBytes);
      query('llen', [source], (length) => {
        if (length === 0 || isWrongType(length)) return hear('other-type');
        query('llen', [destination], (reply) => hear(isWrongType(reply) ? 'answer' : 'refused'));
      });
    },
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
