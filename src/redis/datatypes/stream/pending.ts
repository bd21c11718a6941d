/** XPENDING: the entries that a group has delivered, and that nobody has acknowledged. */
import { Failure, NO_LIST, type Reply } from '../../../common/reply.ts';
import { notAnInteger, syntaxError } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { read, type Row } from '../row.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { listed } from '../../keyspace/reply-part.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { countReply, noKeyOrGroup } from './replies.ts';
import { type Group, isDense, type Selection } from './group.ts';
import { ID_MAX, ID_MIN, idText, parseEnd, parseStart } from './id.ts';
import { deliveredAtIn, isDeliveredTo, type StreamRow } from './layout.ts';
import { nowOf, streamAt } from './opening.ts';
import { firstOf, sizeOf } from '../sorted-rows.ts';
import type { Stream } from './stream.ts';

interface Query extends Selection {
  readonly idleMsMin: number;
  readonly count: number;
}

const ARGS_MAX = 9;

/** `XPENDING key group [IDLE ms] start end count [consumer]`. As in Redis, further arguments are ignored. */
function queryOf(args: readonly Buffer[]): Query | Failure {
  const parser = new ArgumentParser(args, 3);
  if (parser.remaining < 3 || args.length > ARGS_MAX) return syntaxError;
  const idleMsMin = parser.take('idle') ? parser.integer() : 0;
  const rangeArgs = parser.several(3);
  const count = Math.max(0, Number(parser.check(integerOf(argument(rangeArgs, 2)) ?? notAnInteger)));
  const start = parser.check(parseStart(argument(rangeArgs, 0))) ?? ID_MIN;
  const end = parser.check(parseEnd(argument(rangeArgs, 1))) ?? ID_MAX;
  const [consumer] = parser.several(parser.remaining);
  return parser.finish({ idleMsMin, count, start, end, consumer });
}

/**
 * The summary form of XPENDING: the number of pending ids, the lowest and the highest id, and the number for each
 * consumer.
 */
function summaryOf(stream: Stream, group: Group): Reply {
  const range = group.pendingRange();
  if (sizeOf(range) === 0) return [0, undefined, undefined, NO_LIST];
  const consumers = Array.from(group.pendingCounts(), ([name, count]) => [name, Buffer.from(`${count}`)]);
  return [sizeOf(range), idText(stream.idAt(range.from)), idText(stream.idAt(range.to - 1)), consumers];
}

/** The first `query.count` pending rows that match the query, and were delivered at or before `latest`. */
function idleRows(stream: Stream, group: Group, query: Query, latest: number): readonly StreamRow[] {
  const found: StreamRow[] = [];
  const budget = new ResultBudget();
  const { consumer } = query;
  const own = group.pendingRange(query);
  const all = group.pendingRange({ ...query, consumer: undefined });
  const passesAll = isDense(own, all);
  stream.rows.pages.visit(passesAll ? all : own, (page, from, to) => {
    for (let place = from; place < to && found.length < query.count; place += 1) {
      const value = page.valueAt(place);
      const delivery = passesAll ? value : group.deliveryIn([page.textAt(place), value]);
      if (deliveredAtIn(delivery) > latest || (consumer !== undefined && !isDeliveredTo(delivery, consumer)))
        continue;
      budget.add(delivery.length, 1);
      found.push([page.textAt(place), value]);
    }
    return found.length < query.count;
  });
  return found;
}

const xpending: Read = (args, data) => {
  const query = args.length === 3 ? undefined : queryOf(args);
  if (query instanceof Failure) return query;
  const stream = streamAt(args, data);
  const group = stream.group(argument(args, 2));
  if (group === undefined) return noKeyOrGroup(argument(args, 1), argument(args, 2));
  if (query === undefined) return summaryOf(stream, group);
  const now = nowOf(data);
  const rows =
    query.idleMsMin > 0
      ? idleRows(stream, group, query, now - query.idleMsMin)
      : listed(stream.rows.items, data.replyPart, firstOf(group.pendingRange(query), query.count));
  return rows.map((row) => {
    const { id, consumer, deliveredAt, count, turn } = group.pendingIn(row);
    return [
      idText(id),
      consumer,
      turn === undefined ? Math.max(0, now - deliveredAt) : -1,
      countReply(count),
    ];
  });
};

export const pendingCommands: readonly Row[] = [
  read('xpending', xpending, 'The entries that a group has not acknowledged', { lists: true, shaped: true }),
];
