/**
 * Keeps the destinations of a series' compaction rules up to date, after its samples have changed. A new last sample
 * costs the same at any size. Any other change aggregates its buckets anew, as in Redis.
 *
 * A rule that is found not to be live (`links.ts`) is dropped.
 */
import { key } from '../../../../common/ids.ts';
import type { WriteSet } from '../../../keyspace/write-set.ts';
import { Accumulator, lowerOf } from '../aggregators.ts';
import type { Sample } from '../layout.ts';
import type { Interval, Series } from '../series.ts';
import { destinationOf, type Named, sourceOf } from './links.ts';
import { bucketOf, type Rule } from './rule.ts';

type Source = Named<WriteSet>;

const WRITTEN = ['ts.add:dest'];
const DELETED = ['ts.del'];

function updateRules(
  { series }: Source,
  rules: readonly Rule[],
  updated: (rule: Rule) => Rule | undefined,
): void {
  if (rules.length > 0) series.setRules(rules.flatMap((rule) => updated(rule) ?? []));
}

export function compactAppended(source: Source, rules: readonly Rule[], sample: Sample): void {
  updateRules(source, rules, (rule) => {
    const { start } = bucketOf(sample.timestamp, rule);
    const current = rule.open === undefined || rule.open >= start ? rule : closed(source, rule, sample);
    current?.gathered.add(sample, start);
    return current && { ...current, open: start };
  });
}

/** Writes the open bucket, which `next` has ended, and returns the rule without that bucket's samples. */
function closed(source: Source, rule: Rule, next: Sample): Rule | undefined {
  const { open = 0n, gathered } = rule;
  const destination = destinationOf(source, rule);
  if (destination === undefined) return undefined;
  const hasSamples = gathered.count > 0;
  if (hasSamples) {
    destination.put({ timestamp: open, value: gathered.result(bucketOf(open, rule).end, next) });
    source.data.tell(key(rule.destination), WRITTEN);
  }
  return {
    ...rule,
    gathered: new Accumulator(gathered.aggregator, hasSamples ? gathered.previous : undefined),
  };
}

/** To be called after a sample was put at or before the last one. */
export function compactUpdated(source: Source, rules: readonly Rule[], timestamp: bigint): void {
  const { series, data } = source;
  updateRules(source, rules, (rule) => {
    if (timestamp >= openStartOf(series, rule)) return reopened(series, rule);
    const destination = destinationOf(source, rule);
    if (destination === undefined) return undefined;
    rewrite(series, destination, rule, timestamp);
    data.tell(key(rule.destination), WRITTEN);
    return rule;
  });
}

/** To be called after the samples of an interval were deleted. `last` was the highest timestamp before. */
export function compactDeleted(
  source: Source,
  rules: readonly Rule[],
  deleted: Interval,
  last: bigint,
): void {
  const { series, data } = source;
  const edges = [deleted.from, lowerOf(deleted.to, last)] as const;
  updateRules(source, rules, (rule) => {
    const destination = destinationOf(source, rule);
    if (destination === undefined) return undefined;
    const open = openStartOf(series, rule);
    const wasOpen = bucketOf(last, rule).start;
    // If the open bucket has lost all its samples, an earlier one is open again, and leaves the destination.
    const from = lowerOf(bucketOf(edges[0], rule).start, series.last === undefined ? wasOpen : open);
    destination.delete({ from, to: bucketOf(edges[1], rule).start });
    for (const edge of edges) if (edge < open) rewrite(series, destination, rule, edge);
    data.tell(key(rule.destination), DELETED);
    return edges[1] >= wasOpen ? reopened(series, rule) : rule;
  });
}

const openStartOf = ({ last }: Series, rule: Rule): bigint => bucketOf(last?.timestamp ?? 0n, rule).start;

/** The rule with the bucket of the last sample as its open bucket. */
function reopened(series: Series, rule: Rule): Rule {
  const open = openStartOf(series, rule);
  return { ...rule, open: series.last && open, gathered: gatheredAt(series, rule, open) };
}

/** Brings the destination's sample for the closed bucket that has this timestamp up to date. */
function rewrite(series: Series, destination: Series, rule: Rule, timestamp: bigint): void {
  const { start, end } = bucketOf(timestamp, rule);
  const gathered = gatheredAt(series, rule, start);
  const next = gathered.aggregator === 'twa' ? series.numberFrom(end) : undefined;
  if (gathered.count > 0) destination.put({ timestamp: start, value: gathered.result(end, next) });
  else destination.delete({ from: start, to: start });
}

function gatheredAt(series: Series, rule: Rule, start: bigint): Accumulator {
  const { aggregator } = rule.gathered;
  const gathered = new Accumulator(aggregator, aggregator === 'twa' ? series.numberBefore(start) : undefined);
  series.visit({ from: start, to: bucketOf(start, rule).end - 1n }, false, (sample) => {
    gathered.add(sample, start);
    return true;
  });
  return gathered;
}

/** For LATEST: the sample that the source's open bucket would add to this series, if it ended now. */
export function openSampleOf(destination: Named): Sample | undefined {
  const { open, gathered } = sourceOf(destination)?.rule ?? {};
  if (open === undefined || gathered === undefined || gathered.count === 0) return undefined;
  const isLater = open > (destination.series.last?.timestamp ?? -1n);
  return isLater ? { timestamp: open, value: gathered.result() } : undefined;
}
