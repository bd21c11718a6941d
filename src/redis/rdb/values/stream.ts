/** Streams in a dump: the entries, then what the stream knows of itself, then its groups with their consumers. */
import { skipString } from '../strings.ts';
import { type Encodings, fixed, many, row, type Skip, skipLength } from './encoding.ts';

/** The id of an entry, where it is written as two numbers. */
const id = row(skipLength, skipLength);
const rawId = fixed(16);
const time = fixed(8);

/** Nodes, each with the id that its entries refer to, and a listpack. */
const entries = many(row(skipString, skipString));

const consumers = (times: Skip): Skip => many(row(skipString, times, many(rawId)));

/** Entries that were delivered, but not acknowledged: when, and how often. */
const pending = many(row(rawId, time, skipLength));

/** From Redis 8.6: for how long and how many ids of producers are remembered, these with their entries, and two counts. */
const producers = row(
  skipLength,
  skipLength,
  many(row(skipString, many(row(skipString, id)))),
  skipLength,
  skipLength,
);

/** From Redis 7.2: also when each was last active. */
const activeConsumers = consumers(row(time, time));

export const streams: Encodings<Skip> = [
  [15, row(entries, skipLength, id, many(row(skipString, id, pending, consumers(time))))],
  [19, withCounts(consumers(time))],
  [21, withCounts(activeConsumers)],
];

export const streamsOfRedis: Encodings<Skip> = [
  [26, row(withCounts(activeConsumers), producers)],
  // From Redis 8.8: each group ends with the pending entries that no consumer has, after XNACK.
  [27, row(withCounts(row(activeConsumers, many(rawId))), producers)],
];

/** From Redis 7.0: also the first id, the highest deleted one and a count, and a count for each group. */
function withCounts(restOfGroup: Skip): Skip {
  const groups = many(row(skipString, id, skipLength, pending, restOfGroup));
  return row(entries, skipLength, id, id, id, skipLength, groups);
}
