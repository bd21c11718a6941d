/**
 * Validators (shapes) for some values in messages. They are not in the files that define these values' types, so that
 * the dashboard can import those files without the validation code.
 */
import { BUCKETS, type Histogram } from '../histogram.ts';
import type { EpochHistory, LostEpochs } from '../metadata-log/forced-quorum.ts';
import { ID_LENGTH_MAX, type Move, STAGES } from '../move.ts';
import {
  flag,
  integer,
  list,
  number,
  oneOf,
  optional,
  record,
  type Shape,
  such,
  text,
} from '../wire/shape.ts';

/**
 * The maximum number of skipped epoch ranges. Only an operator's `force-quorum`, after most coordination servers are
 * lost, skips a range, so no real cluster reaches this.
 */
const LOST_MAX = 1_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);

export const epochHistory = record<EpochHistory>({
  last: count,
  lost: list(record<LostEpochs>({ after: count, before: count }), LOST_MAX),
  isIdle: optional(flag),
});

export const histogram = record<Histogram>({
  // The cast to a mutable array is safe, because the validator returns a fresh copy.
  counts: such(
    list(integer(0, Number.MAX_SAFE_INTEGER), BUCKETS),
    ({ length }) => length === BUCKETS,
  ) as Shape<number[]>,
  sumMs: number(0, Number.MAX_VALUE),
});

export const move = record<Move>({ id: text(ID_LENGTH_MAX), stage: oneOf(...STAGES) });
