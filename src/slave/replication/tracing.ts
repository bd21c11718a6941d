/**
 * Traced writes: when the log entry of each reached the members.
 *
 * Some are traced because their client asked for it, and some to know how long writes take. A partition traces few at a
 * time. The others are done all the same, and only their way is not recorded.
 */
import { type Histogram, observe } from '../../common/histogram.ts';
import { type Mark, rounded, type WriteTimes } from '../../common/message/trace.ts';
import { after, type Instant } from '../../common/time.ts';

/** The most writes that a partition traces at one time. */
const TRACED_MAX = 16;

/** What happened to a command, since it came. */
export interface Trace {
  readonly since: Instant;
  readonly marks: Mark[];
}

/** A traced write that is logged and not committed yet. */
export interface Traced {
  readonly trace: Trace;
  readonly seq: number;
  readonly isSample: boolean;
}

/** How long writes take, from a few of them. */
export interface Samples {
  times: WriteTimes;
  /** The times from arrival to commit. */
  readonly durations: Histogram;
  /** When the next write is measured. */
  next: Instant;
}

const SAMPLE_EVERY_MS = 50;

interface Measured {
  readonly now: Instant;
  readonly samples: Samples;
}

export function mark({ since, marks }: Trace, what: string, now: Instant): void {
  if (marks.every((one) => one.what !== what)) marks.push({ what, ms: rounded(now - since) });
}

/** This write's entry has just been put into the log. It is followed if its client asked for it, or as a sample. */
export function follow(
  traced: Traced[],
  { trace, at }: { readonly trace?: Trace | undefined; readonly at: Instant },
  seq: number,
  { now, samples }: Measured,
): void {
  const isSample = trace === undefined;
  if (isSample && now < samples.next) return;
  if (isSample) samples.next = after(now, SAMPLE_EVERY_MS);
  const one = { trace: trace ?? { since: at, marks: [] }, seq, isSample };
  mark(one.trace, 'in its log', now);
  if (traced.length < TRACED_MAX) traced.push(one);
}

/** The log is held up to here, by the owner or by a follower. */
export function noteHeld(traced: readonly Traced[], what: string, upTo: number, now: Instant): void {
  for (const { trace, seq } of traced) if (seq <= upTo) mark(trace, what, now);
}

/** The log is committed up to here. */
export function noteCommitted(traced: Traced[], upTo: number, { now, samples }: Measured): void {
  noteHeld(traced, 'committed', upTo, now);
  for (const { trace, seq, isSample } of traced) {
    if (!isSample || seq > upTo) continue;
    samples.times = withTimesOf(samples.times, trace, now);
    observe(samples.durations, now - trace.since);
  }
  const left = traced.filter(({ seq }) => seq > upTo);
  traced.splice(0, traced.length, ...left);
}

/**
 * Adds a write's times. If a majority committed it before the owner's disk had it, the commit time counts as the disk
 * time.
 */
function withTimesOf(times: WriteTimes, { since, marks }: Trace, now: Instant): WriteTimes {
  const until = (what: string): number =>
    Math.max(0, Math.round(1_000 * (marks.find((one) => one.what === what)?.ms ?? now - since)));
  return {
    writes: times.writes + 1,
    loggedUs: times.loggedUs + until('in its log'),
    storedUs: times.storedUs + until('on its disk'),
    committedUs: times.committedUs + until('committed'),
  };
}
