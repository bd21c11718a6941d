/**
 * Trimming, for XADD and XTRIM: `MAXLEN|MINID [=|~] threshold [LIMIT count] [KEEPREF|DELREF|ACKED]`.
 *
 * With `~`, only whole nodes are removed (`nodes.ts`). So a stream that is trimmed with each XADD rewrites its first
 * pages only once per node.
 */
import { Failure } from '../../../common/reply.ts';
import { notAnInteger } from '../../resp/errors.ts';
import type { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import type { Group } from './group.ts';
import { type Id, parseId } from './id.ts';
import { idIn } from './layout.ts';
import { inWholeNodes, type NodeLimits } from './nodes.ts';
import { firstOf, type Range, sizeOf } from '../sorted-rows.ts';
import type { Stream } from './stream.ts';

/**
 * What happens to an entry that groups still need. KEEPREF deletes it but leaves it pending, DELREF also removes it
 * from the pending lists, and ACKED keeps it.
 */
export const POLICIES = ['keepref', 'delref', 'acked'] as const;

export type Policy = (typeof POLICIES)[number];

export interface Trimming {
  /** The number of entries to keep (MAXLEN), or the lowest id to keep (MINID). */
  threshold: number | Id | undefined;
  isApproximate: boolean;
  limit: number | undefined;
  policy: Policy | undefined;
}

export const noTrimming = (): Trimming => ({
  threshold: undefined,
  isApproximate: false,
  limit: undefined,
  policy: undefined,
});

/**
 * The default LIMIT of `~` is as many entries as fill `nodes` nodes, but at most `entries`. If nodes have no entry
 * limit, the default is `withoutNodes`.
 */
const PRESET_LIMIT = { nodes: 100, entries: 1_000_000, withoutNodes: 10_000 };

const STRATEGIES = ['maxlen', 'minid'] as const;
const SIGNS = ['~', '='] as const;

const twoStrategies = new Failure(
  'ERR syntax error, MAXLEN and MINID options at the same time are not compatible',
);
const negativeLength = new Failure('ERR The MAXLEN argument must be >= 0.');
const negativeLimit = new Failure('ERR The LIMIT argument must be >= 0.');
const limitAlone = new Failure(
  'ERR syntax error, LIMIT cannot be used without specifying a trimming strategy',
);
const noStrategy = new Failure('ERR syntax error, XTRIM must be called with a trimming strategy');
const exactLimit = new Failure('ERR syntax error, LIMIT cannot be used without the special ~ option');

/** Parses the next option into `trimming`. Returns false if it is not a trimming option. */
export function takeTrimming(parser: ArgumentParser, trimming: Trimming): boolean {
  const strategy = parser.takeOneOf(STRATEGIES, 1);
  if (strategy !== undefined) {
    if (trimming.threshold !== undefined) parser.fail(twoStrategies);
    trimming.isApproximate = parser.takeOneOf(SIGNS, 1) === '~';
    trimming.threshold =
      strategy === 'maxlen'
        ? parser.atLeast(0, negativeLength, notAnInteger)
        : parser.check(parseId(parser.bytes()));
  } else if (parser.take('limit', 1)) trimming.limit = parser.atLeast(0, negativeLimit, notAnInteger);
  else return trimming.policy === undefined && (trimming.policy = parser.takeOneOf(POLICIES)) !== undefined;
  return true;
}

/** The error for an invalid combination of options, if any. */
export function checkTrimming(
  { threshold, isApproximate, limit }: Trimming,
  isNeeded: boolean,
): Failure | undefined {
  if (threshold === undefined && (limit ?? 0) > 0) return limitAlone;
  if (threshold === undefined && isNeeded) return noStrategy;
  return limit !== undefined && !isApproximate ? exactLimit : undefined;
}

/** Trims the stream, and returns the number of removed entries. */
export function trim(stream: Stream, trimming: Trimming, nodes: NodeLimits): number {
  const { threshold, policy } = trimming;
  if (threshold === undefined) return 0;
  const { entries } = stream;
  const isByLength = typeof threshold === 'number';
  const excess = isByLength ? sizeOf(entries) - threshold : stream.placeOf(threshold) - entries.from;
  if (excess <= 0) return 0;
  const limit = limitOf(trimming, nodes);
  const count = trimming.isApproximate ? inWholeNodes(stream, Math.min(excess, limit), nodes) : excess;
  if (count === 0) return 0;
  if (policy === 'acked')
    return cutAcknowledged(stream, isByLength ? entries : firstOf(entries, count), count, limit);
  if (policy === 'delref') acknowledgeEverywhere(stream, firstOf(entries, count));
  stream.cut(firstOf(policy === 'delref' ? stream.entries : entries, count));
  return count;
}

function limitOf({ isApproximate, limit }: Trimming, { entries }: NodeLimits): number {
  if (!isApproximate || limit === 0) return Infinity;
  return limit ?? Math.min(PRESET_LIMIT.nodes * entries || PRESET_LIMIT.withoutNodes, PRESET_LIMIT.entries);
}

function acknowledgeEverywhere(stream: Stream, { from, to }: Range): void {
  const start = stream.idAt(from);
  const end = stream.idAt(to - 1);
  for (const group of stream.groups) {
    const ids = stream.rows.slice(group.pendingRange({ start, end })).map(([key]) => idIn(key));
    for (const id of ids) if (stream.has(id)) group.acknowledge(id);
  }
}

/**
 * Removes up to `count` entries in `among` that all groups have read and acknowledged. Skips at most `limit` other
 * entries.
 */
function cutAcknowledged(stream: Stream, among: Range, count: number, limit: number): number {
  const { groups } = stream;
  let { from } = among;
  let to = groups.reduce((end, { position }) => Math.min(end, stream.placeBehind(position.lastId)), among.to);
  let removed = 0;
  while (removed < count && from < to && from - among.from < limit) {
    const start = stream.idAt(from);
    const free = groups.reduce((end, group) => Math.min(end, nextPendingPlace(stream, group, start)), to);
    const run = Math.min(free - from, count - removed);
    if (run === 0) from += 1;
    else stream.cut({ from, to: from + run });
    to -= run;
    removed += run;
  }
  return removed;
}

/**
 * Finds the group's first pending id at or after `start`, and returns the position of that id among the stream's
 * entries, even if its entry was deleted. Returns Infinity if there is no such id.
 */
function nextPendingPlace(stream: Stream, group: Group, start: Id): number {
  const pending = group.pendingRange({ start });
  return sizeOf(pending) === 0 ? Infinity : stream.placeOf(stream.idAt(pending.from));
}
