/**
 * Where a command's time went, as `PIAZZA TRACE command …` reports it:
 *
 *     [the command's reply, a bulk string with Span[] as JSON]        the outermost span first
 *
 * Each span is measured by one process with its monotonic clock, and clocks of different hosts are never compared. So a
 * trace gives each span's duration, but not its offset within the enclosing span. Spans never contain keys or values.
 */
import type { Reply } from '../reply.ts';
import { integer, list, number, optional, record, text } from '../wire/shape.ts';
import { decoderOf } from './json.ts';

/** An event, `ms` after the start of its span. */
export interface Mark {
  readonly what: string;
  readonly ms: number;
}

export interface Span {
  /** The process that measured the span. */
  readonly by: string;
  /** A slave's span has a partition and an epoch. That of a cross-partition transaction has only its host. */
  readonly partition?: number | undefined;
  readonly epoch?: number | undefined;
  readonly tookMs: number;
  readonly marks: readonly Mark[];
}

/**
 * Sums from which mean write times are computed: the number of measured writes, and their total microseconds from
 * arrival until they were in the owner's log, on its disk, and committed.
 */
export interface WriteTimes {
  readonly writes: number;
  readonly loggedUs: number;
  readonly storedUs: number;
  readonly committedUs: number;
}

export const NO_WRITES: WriteTimes = { writes: 0, loggedUs: 0, storedUs: 0, committedUs: 0 };

const count = integer(0, Number.MAX_SAFE_INTEGER);

export const writeTimes = record<WriteTimes>({
  writes: count,
  loggedUs: count,
  storedUs: count,
  committedUs: count,
});

const SPANS_MAX = 16;
const MARKS_MAX = 64;
const phrase = text(256);
const ms = number(0, Number.MAX_SAFE_INTEGER);

const span = record<Span>({
  by: phrase,
  partition: optional(ms),
  epoch: optional(ms),
  tookMs: ms,
  marks: list(record<Mark>({ what: phrase, ms }), MARKS_MAX),
});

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
