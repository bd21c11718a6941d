/** Adds a sample to a series, as its retention, IGNORE and its duplicate policy allow, and applies its rules. */
import type { Reply } from '../../../common/reply.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { inRange } from '../../resp/parse/integer.ts';
import type { Policy, Sample, Settings } from './layout.ts';
import { failure } from './opening.ts';
import { compactAppended, compactUpdated } from './rules/compaction.ts';
import type { Named } from './rules/links.ts';

const tooOld = failure('Timestamp is older than retention');
const blocked = failure(
  'Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM',
);

export interface Insertion {
  readonly sample: Sample;
  /** Overrides the series' duplicate policy. */
  readonly policy?: Policy | undefined;
  readonly event: string;
}

/** Returns the sample's timestamp, or the last one if the sample is ignored. After an error nothing has changed. */
export function insert(target: Named<WriteSet>, { sample, policy: given, event }: Insertion): Reply {
  const { name, series, data } = target;
  const { settings, last, rules } = series;
  const policy = given ?? settings.policy;
  if (last !== undefined && policy === 'last' && isIgnored(sample, last, settings))
    return inRange(last.timestamp);
  if (last === undefined || sample.timestamp > last.timestamp) {
    series.append(sample);
    compactAppended(target, rules, sample);
  } else {
    if (sample.timestamp < series.oldest) return tooOld;
    const value = resolved(series.valueAt(sample.timestamp), sample.value, policy);
    if (value === undefined) return blocked;
    series.put({ timestamp: sample.timestamp, value });
    compactUpdated(target, rules, sample.timestamp);
  }
  data.tell(name, [event]);
  return inRange(sample.timestamp);
}

const isIgnored = ({ timestamp, value }: Sample, last: Sample, settings: Settings): boolean =>
  timestamp >= last.timestamp &&
  timestamp - last.timestamp <= settings.ignoredTime &&
  Math.abs(value - last.value) <= settings.ignoredValue;

const COMBINATIONS = { min: Math.min, max: Math.max, sum: (one: number, other: number) => one + other };

/** The value to store where there may be one already. Undefined if the policy refuses the new value. */
function resolved(stored: number | undefined, value: number, policy: Policy): number | undefined {
  if (stored === undefined) return value;
  if (policy === 'block' || policy === 'none') return undefined;
  if (policy === 'first') return Number.isNaN(stored) ? value : stored;
  if (policy === 'last') return Number.isNaN(value) ? stored : value;
  return Number.isNaN(stored) === Number.isNaN(value) ? COMBINATIONS[policy](stored, value) : undefined;
}
