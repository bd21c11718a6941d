/**
 * Write tracing: records when a write's log entry reaches each replica.
 *
 * A write is traced at its client's request, or as a latency sample. A partition traces only a few at a time; other
 * writes run normally, untraced.
 */
import { type Histogram, observe } from '../../common/histogram.ts';
import { type Mark, rounded, type WriteTimes } from '../../common/message/trace.ts';
import { after, type Instant } from '../../common/time.ts';

/** The most writes that a partition traces at one time. */
const TRACED_MAX = 16;

/** The timeline of a command since its arrival. */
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

/** Sampled write latencies. */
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

/**
 * Starts tracing a write, if its client asked for that or a sample is due. A write that has logged nothing has no commit
 * of its own, which could end the trace.
 */
export function follow(
  traced: Traced[],
  { trace, at }: { readonly trace?: Trace | undefined; readonly at: Instant },
  { seq, isLogged }: { readonly seq: number; readonly isLogged: boolean },
  { now, samples }: Measured,
): void {
  const isSample = trace === undefined;
  if (!isLogged || (isSample && now < samples.next)) return;
  if (isSample) samples.next = after(now, SAMPLE_EVERY_MS);
  const one = { trace: trace ?? { since: at, marks: [] }, seq, isSample };
  mark(one.trace, 'in its log', now);
  if (traced.length < TRACED_MAX) traced.push(one);
}

/** Marks the traces of entries up to `upTo` as durable at the owner or at a follower. */
export function noteHeld(traced: readonly Traced[], what: string, upTo: number, now: Instant): void {
  for (const { trace, seq } of traced) if (seq <= upTo) mark(trace, what, now);
}

/** Ends the traces of entries up to `upTo`, which are now committed. */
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
