/** GROUPBY and REDUCE: merges the series with one value of a label into one series. */
import { draw, noteWork } from '../../../../common/memory/drawing.ts';
import { addTo } from '../../../../common/util/add-to.ts';
import { joined, totalLength } from '../../../../common/util/slices.ts';
import { nameOf } from '../../../keyspace/elements.ts';
import type { ResultBudget } from '../../../keyspace/result-budget.ts';
import { Accumulator, type Aggregator, isCounting } from '../aggregators.ts';
import { decodePairs } from '../layout.ts';
import type { RangeQuery } from '../ranges/query.ts';
import { sampleBytesOf, SampleList } from '../ranges/sample-list.ts';
import type { Match } from './matching.ts';

const SAMPLE_BYTES = sampleBytesOf(1);

/** The series for each value of the label, sorted by value. Series without the label are left out. */
export function groupsOf(
  found: readonly Match[],
  label: Buffer,
): readonly (readonly [Buffer, readonly Match[]])[] {
  const groups = new Map<string, Match[]>();
  for (const match of found) {
    const value = decodePairs(match[1]).find(([name]) => name.equals(label))?.[1];
    if (value !== undefined) addTo(groups, nameOf(value), match);
  }
  return [...groups.keys()].sort().map((value) => [Buffer.from(value, 'latin1'), groups.get(value) ?? []]);
}

/** One packed sample for each timestamp that any of the series has. */
export function reduced(
  members: readonly Match[],
  reducer: Aggregator,
  { isReversed, count }: RangeQuery,
  budget: ResultBudget,
): Buffer {
  const pieces = members.map(([, , samples]) => samples);
  draw(2 * totalLength(pieces));
  const packed = joined(pieces);
  const offsets = sortedOffsetsOf(packed, isReversed ? -1 : 1);
  const list = new SampleList(budget);
  for (let index = 0; index < offsets.length && list.size < count;) {
    const timestamp = packed.readBigUInt64BE(offsets[index]);
    const gathered = new Accumulator(reducer);
    for (; index < offsets.length && packed.readBigUInt64BE(offsets[index]) === timestamp; index += 1) {
      noteWork();
      gathered.add({ timestamp, value: packed.readDoubleBE((offsets[index] ?? 0) + 8) }, timestamp);
    }
    list.add(timestamp, [gathered.count > 0 || isCounting(reducer) ? gathered.result() : NaN]);
  }
  return list.packed;
}

/**
 * The offsets of the samples by time. Samples of one time keep their order, so that sums do not depend on the
 * direction.
 */
function sortedOffsetsOf(packed: Buffer, sign: 1 | -1): Uint32Array {
  const offsets = new Uint32Array(packed.length / SAMPLE_BYTES).map((_, index) => SAMPLE_BYTES * index);
  const differenceAt = (one: number, other: number): number =>
    packed.readUInt32BE(one) - packed.readUInt32BE(other);
  return offsets.sort((one, other) => {
    noteWork();
    return sign * (differenceAt(one, other) || differenceAt(one + 4, other + 4)) || one - other;
  });
}
