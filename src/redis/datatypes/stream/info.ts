/** XINFO: describes a stream, its groups and their consumers. Timestamps are reported in wall-clock time. */
import { Failure, Pairs, type Reply } from '../../../common/reply.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { read, type Row } from '../row.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import type { Time } from '../../keyspace/time.ts';
import { bytesOfItem } from '../../keyspace/reply-part.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { badSubcommand, countReply, noGroup, noSuchKey, rowReply } from './replies.ts';
import type { Group } from './group.ts';
import { idText } from './id.ts';
import { lagOf, plausible, type Summary } from './lag.ts';
import { type Consumer, GROUPS, NEVER_ACTIVE, type StreamRow, UNKNOWN } from './layout.ts';
import { nodeCountOf } from './nodes.ts';
import { nowOf, streamAt } from './opening.ts';
import { firstOf, type Range, sizeOf } from '../sorted-rows.ts';
import type { Stream } from './stream.ts';

type Facts = Pairs['entries'];

function factsOfStream(stream: Stream, { encodingLimits }: Data): Facts {
  const { length, firstId, lastId, maxDeletedId, entriesAdded } = stream.summary;
  const nodes = nodeCountOf(stream, encodingLimits.streamNode);
  return [
    ['length', length],
    ['radix-tree-keys', nodes],
    ['radix-tree-nodes', nodes + 1],
    ['last-generated-id', idText(lastId)],
    ['max-deleted-entry-id', idText(maxDeletedId)],
    ['entries-added', countReply(entriesAdded)],
    ['recorded-first-entry-id', idText(firstId)],
  ];
}

/**
 * The fields about idempotent producers. Omitted if the stream never had any, because clients may fail on unknown
 * fields.
 */
function factsOfProducers({ producers }: Stream, time: Time): Facts {
  if (!producers.areKnown) return [];
  const settings = producers.settings;
  const counts = producers.counts(time);
  return [
    ['idmp-duration', settings.seconds],
    ['idmp-maxsize', settings.messagesMax],
    ['pids-tracked', counts.producers],
    ['iids-tracked', counts.messages],
    ['iids-added', countReply(settings.added)],
    ['iids-duplicates', countReply(settings.duplicates)],
  ];
}

/** The `nacked-count` field. Omitted while it is 0, because clients may fail on unknown fields. */
const factsOfNacked = ({ nackedCount }: Group): Facts =>
  nackedCount === 0 ? [] : [['nacked-count', nackedCount]];

function factsOfPosition(group: Group, summary: Summary): Facts {
  const position = plausible(summary, group.position);
  const lag = lagOf(summary, position);
  return [
    ['last-delivered-id', idText(position.lastId)],
    ['entries-read', position.entriesRead === UNKNOWN ? undefined : countReply(position.entriesRead)],
    ['lag', lag === undefined ? undefined : countReply(lag)],
  ];
}

function briefly(stream: Stream, data: Data): Reply {
  const { rows, entries } = stream;
  const entryAt = (place: number): Reply =>
    sizeOf(entries) === 0 ? undefined : rows.slice({ from: place, to: place + 1 }).map(rowReply)[0];
  return new Pairs([
    ...factsOfStream(stream, data),
    ...factsOfProducers(stream, data),
    ['groups', sizeOf(rows.rangeOf(GROUPS))],
    ['first-entry', entryAt(entries.from)],
    ['last-entry', entryAt(entries.to - 1)],
  ]);
}

/** The reply of `XINFO STREAM … FULL`. `count` limits the entries, and the pending ids of each group and consumer. */
function fully(stream: Stream, count: number, data: Data): Reply {
  const { aheadMs } = data;
  const { summary } = stream;
  const budget = new ResultBudget();
  const shown = (range: Range): readonly StreamRow[] => {
    const rows = stream.rows.slice(firstOf(range, count));
    for (const row of rows) budget.add(bytesOfItem(row), 1);
    return rows;
  };
  const pendingOf = (group: Group, consumer?: Buffer): Facts => {
    const range = group.pendingRange({ consumer });
    const pending = shown(range).map((row) => {
      const { id, consumer: owner, deliveredAt, count: times, turn } = group.pendingIn(row);
      return [
        idText(id),
        ...(consumer === undefined ? [owner] : []),
        turn === undefined ? deliveredAt - aheadMs : 0,
        countReply(times),
      ];
    });
    return [
      ['pel-count', sizeOf(range)],
      ...(consumer === undefined ? factsOfNacked(group) : []),
      ['pending', pending],
    ];
  };
  const consumerOf = (group: Group, { name, seenAt, activeAt }: Consumer): Reply =>
    new Pairs([
      ['name', name],
      ['seen-time', seenAt - aheadMs],
      ['active-time', activeAt === NEVER_ACTIVE ? activeAt : activeAt - aheadMs],
      ...pendingOf(group, name),
    ]);
  const groupOf = (group: Group): Reply =>
    new Pairs([
      ['name', group.name],
      ...factsOfPosition(group, summary),
      ...pendingOf(group),
      ['consumers', group.consumers.map((consumer) => consumerOf(group, consumer))],
    ]);
  return new Pairs([
    ...factsOfStream(stream, data),
    ...factsOfProducers(stream, data),
    ['entries', shown(stream.entries).map(rowReply)],
    ['groups', stream.groups.map(groupOf)],
  ]);
}

const DEFAULT_COUNT = 10;

/** Parses the count of `XINFO STREAM key FULL [COUNT count]`. */
function countOf(args: readonly Buffer[]): number | Failure {
  const parser = new ArgumentParser(args, 3);
  const isFull = parser.take('full');
  const count = isFull && parser.remaining === 2 && parser.take('count') ? parser.integer() : DEFAULT_COUNT;
  if (parser.hasMore) parser.fail(badSubcommand(args));
  return parser.finish(count < 0 ? DEFAULT_COUNT : count || Infinity);
}

function groupsOf({ groups, summary }: Stream): Reply {
  return groups.map(
    (group) =>
      new Pairs([
        ['name', group.name],
        ['consumers', group.consumerCount],
        ['pending', sizeOf(group.pendingRange())],
        ...factsOfPosition(group, summary),
      ]),
  );
}

const consumersOf = (group: Group, now: number): Reply =>
  group.consumers.map(
    ({ name, seenAt, activeAt }) =>
      new Pairs([
        ['name', name],
        ['pending', sizeOf(group.pendingRange({ consumer: name }))],
        ['idle', Math.max(0, now - seenAt)],
        ['inactive', activeAt === NEVER_ACTIVE ? activeAt : Math.max(0, now - activeAt)],
      ]),
  );

const xinfo: Read = (args, data) => {
  const arg = argument(args, 1);
  if (isKeyword(arg, 'help')) return badSubcommand(args);
  const stream = streamAt(args, data, 2);
  if (!stream.exists) return noSuchKey;
  if (isKeyword(arg, 'groups')) return groupsOf(stream);
  if (isKeyword(arg, 'consumers')) {
    const group = stream.group(argument(args, 3));
    return group === undefined
      ? noGroup(argument(args, 2), argument(args, 3))
      : consumersOf(group, nowOf(data));
  }
  if (args.length === 3) return briefly(stream, data);
  const count = countOf(args);
  return count instanceof Failure ? count : fully(stream, count, data);
};

export const infoCommands: readonly Row[] = [
  read('xinfo', xinfo, 'About a stream', {
    shaped: true,
    remark:
      'the `idle` of a consumer that gets nothing can be a second too high, because not every empty read is written to disk',
    subcommands: {
      consumers: 'List the consumers of a group',
      groups: 'List the consumer groups of a stream',
      stream: 'Describe a stream',
    },
  }),
];
