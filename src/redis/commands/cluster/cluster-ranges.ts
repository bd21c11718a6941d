/**
 * Converts the cluster topology (the "view") into slot ranges with their replicas, for the CLUSTER commands.
 *
 *     partitions  0 [s1 s2] │ 1 [s1 s2] │ 2 [s1 s3] │ 3 nobody      (4,096 slots each)
 *     ranges      0–8191 [s1 s2] │ 8192–12287 [s1 s3]
 *     owned       s1: 0–12287
 *
 * Partitions that have not been created yet are in no range. A dead owner keeps its slots until there is a new one, as
 * in Redis.
 */
import { addTo } from '../../../common/util/add-to.ts';
import type { Partition, SlaveId } from '../../../common/ids.ts';
import { slotsOf } from '../../../common/slot.ts';
import { type Member, ownerOf, type SlaveRecord, type View } from '../../../common/view.ts';

export interface SlotSpan {
  readonly first: number;
  /** The last slot of the span, not the one after it. */
  readonly last: number;
}

export interface Range extends SlotSpan {
  /** The owner first, then the replicas in order. */
  readonly slaves: readonly SlaveId[];
}

/** The ranges of slots, in order. Neighbouring partitions with the same members form one range. */
export const rangesOf = (view: View): readonly Range[] => runsOf(view, Infinity).filter(isSomebodys);

const isSomebodys = ({ slaves }: Range): boolean => slaves.length > 0;

/** Splits all slots into consecutive ranges whose first `shown` members are equal. Includes ranges without members. */
export function runsOf(view: View, shown: number): readonly Range[] {
  const runs: Range[] = [];
  for (const partition of partitionsOf(view)) {
    const slaves = slavesOf(view, partition).slice(0, shown);
    const { first, last } = slotsOf(partition, view.settings.partitions);
    const before = runs.at(-1);
    if (before !== undefined && isSame(before.slaves, slaves)) runs[runs.length - 1] = { ...before, last };
    else runs.push({ first, last, slaves });
  }
  return runs;
}

const slavesOf = (view: View, partition: Partition): Slaves =>
  (view.configurations[partition]?.members ?? []).map(({ slave }) => slave);

const isSame = (a: Slaves, b: Slaves): boolean =>
  a.length === b.length && a.every((id, index) => id === b[index]);

/** The slots that each slave owns, whoever holds the copies. Slaves that own nothing are left out. */
export function ownedSpansOf(view: View): ReadonlyMap<SlaveId, readonly SlotSpan[]> {
  const spans = new Map<SlaveId, SlotSpan[]>();
  for (const { first, last, slaves } of runsOf(view, 1)) {
    for (const id of slaves) addTo(spans, id, { first, last });
  }
  return spans;
}

type Slaves = readonly SlaveId[];

/** All partitions. The cast is safe, since every index below `partitions` is a partition. */
const partitionsOf = (view: View): readonly Partition[] =>
  Array.from({ length: view.settings.partitions }, (_, index) => index as Partition);

/** The record of a member; undefined if the slave with this id now has another store. */
export function recordOf(view: View, member: Member): SlaveRecord | undefined {
  const record = view.slaves.get(member.slave);
  return record?.store === member.store ? record : undefined;
}

export interface SlotCounts {
  readonly assigned: number;
  /** Slots whose owner shows no sign of trouble. */
  readonly ok: number;
  readonly suspect: number;
  /** Slots whose owner is dead, or has a different store than when it became the owner. */
  readonly dead: number;
}

export function slotCountsOf(view: View): SlotCounts {
  const counts = { assigned: 0, ok: 0, suspect: 0, dead: 0 };
  for (const partition of partitionsOf(view)) {
    const owner = ownerOf(view, partition);
    if (owner === undefined) continue;
    const { first, last } = slotsOf(partition, view.settings.partitions);
    counts.assigned += last - first + 1;
    counts[healthOf(recordOf(view, owner))] += last - first + 1;
  }
  return counts;
}

function healthOf(record: SlaveRecord | undefined): 'ok' | 'suspect' | 'dead' {
  if (record === undefined || record.stage === 'dead') return 'dead';
  return record.stage === 'suspect' ? 'suspect' : 'ok';
}
