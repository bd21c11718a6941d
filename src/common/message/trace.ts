/**
 * Where a command's time went, as `PIAZZA TRACE command …` reports it:
 *
 *     [the command's reply, a bulk string with Span[] as JSON]        the outermost span first
 *
 * Each span is measured by one process with its monotonic clock, and clocks of different hosts are never compared. So a
 * trace gives each span's duration, but not its offset within the enclosing span. Spans never contain keys or values.
 */
import type { Reply } from '../reply.ts';
import { integer, list, number, optional, record, text, type TypeOf } from '../wire/shape.ts';
import { decoderOf } from './json.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);

/**
 * Sums from which mean write times are computed: the number of measured writes, and their total microseconds from
 * arrival until they were in the owner's log, on its disk, and committed.
 */
export const writeTimes = record({
  writes: count,
  loggedUs: count,
  storedUs: count,
  committedUs: count,
});
export type WriteTimes = TypeOf<typeof writeTimes>;

export const NO_WRITES: WriteTimes = { writes: 0, loggedUs: 0, storedUs: 0, committedUs: 0 };

const SPANS_MAX = 16;
const MARKS_MAX = 64;
const phrase = text(256);
const ms = number(0, Number.MAX_SAFE_INTEGER);

/** An event, `ms` after the start of its span. */
const mark = record({ what: phrase, ms });
export type Mark = TypeOf<typeof mark>;

const span = record({
  /** The process that measured the span. */
  by: phrase,
  /** A slave's span has a partition and an epoch. */
  partition: optional(ms),
  epoch: optional(ms),
  tookMs: ms,
  marks: list(mark, MARKS_MAX),
});
export type Span = TypeOf<typeof span>;

export const decodeSpans = decoderOf(list(span, SPANS_MAX));

/** The command's own reply, and its spans. Undefined if the reply has no trace. */
export function tracedIn(tracedReply: Reply): readonly [reply: Reply, spans: readonly Span[]] | undefined {
  const [reply, json] = Array.isArray(tracedReply) ? (tracedReply as readonly Reply[]) : [];
  const spans = Buffer.isBuffer(json) ? decodeSpans(json.toString()) : undefined;
  return spans && [reply, spans];
}

export const encodeSpans = (spans: readonly Span[]): Buffer => Buffer.from(JSON.stringify(spans));

/** Rounds milliseconds to three decimals. Nothing here is measured more exactly. */
export const rounded = (ms: number): number => Math.round(ms * 1_000) / 1_000;
