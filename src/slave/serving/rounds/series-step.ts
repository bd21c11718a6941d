/** An owner's part of a label query, such as TS.MRANGE, while a round holds all keys (protocol, Y8). */
import { type Key, keyBytes } from '../../../common/ids.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { candidatesOf, matchOf } from '../../../redis/datatypes/time-series/labels/matching.ts';
import { isSeries } from '../../../redis/datatypes/time-series/labels/notes.ts';
import { type LabelQuery, labelQueryIn } from '../../../redis/datatypes/time-series/labels/query.ts';
import { Series } from '../../../redis/datatypes/time-series/series.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { replyTooLarge } from '../../../redis/keyspace/reply-size.ts';
import { ResultBudget } from '../../../redis/keyspace/result-budget.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { FindSeries, Matched } from '../../../redis/rounds/steps.ts';
import { fingerprintOf } from '../../quarantine/fingerprints.ts';
import { committedOf } from '../scans/scan.ts';
import { enter, leave } from '../guards/evaluation.ts';
import type { Doing } from './doing.ts';
import { REPLIES_BYTES_MAX } from './plain-work.ts';
import { stepViewOf } from './step-view.ts';

export function matched(doing: Doing, order: FindSeries): Matched {
  const { state } = doing;
  const refusal = enter(state, fingerprintOf(order.args, state.config.scripts.scriptCache));
  if (refusal !== undefined) throw new CommandError(refusal);
  try {
    return matchedIn(doing, order);
  } finally {
    leave(state);
  }
}

/** The cut has waited until all writes were committed, so the notes name every candidate. */
function matchedIn({ state, replica, base }: Doing, { database, args }: FindSeries): Matched {
  const query = labelQueryIn(args);
  const view = stepViewOf(base, { wantsChanges: false, random: base.random, found: () => undefined });
  const data = new WriteSet(view, database);
  const budget = new ResultBudget();
  const found: Matched['found'][number][] = [];
  const deferred: Buffer[] = [];
  let bytes = 0;
  const committed = committedOf(state, replica);
  const keys = { committed, changed: [], database: base.databaseMap.stored(database) };
  for (const name of candidatesOf(query.filter, keys)) {
    const isDeferred = needsSource(query, name, data);
    const match = isDeferred ? undefined : matchOf(query, { name, data }, budget);
    if (isDeferred) deferred.push(keyBytes(name));
    if (match !== undefined) found.push({ name: match[0], labels: match[1], samples: match[2] });
    bytes += match === undefined ? name.length : totalLength(match);
    if (bytes > REPLIES_BYTES_MAX) throw new CommandError(replyTooLarge);
  }
  return { kind: 'matched', found, deferred };
}

function needsSource(query: LabelQuery, name: Key, data: WriteSet): boolean {
  const isLatest = query.kind === 'last' ? query.isLatest : query.kind === 'range' && query.range.isLatest;
  return isLatest && isSeries(data.beside(name)) && data.open(name, Series).source !== undefined;
}
