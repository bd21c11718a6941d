/**
 * Where a table stores the keys of one slot. Tables are ordered by Redis' slots, so a key that a slot rule has brought
 * into the partition may lie anywhere.
 */
import { type Slot, slot as slotAt } from '../../../common/ids.ts';
import { partitionOf, type Sharding, slotOf, slotsOf } from '../../../common/slot.ts';
import { tagOfDatabase } from '../../../common/slot-rules.ts';
import { databaseSpan, slotSpan, type Span, type TableId } from '../../log/store-layout.ts';

/** A database of a table, by the number that clients select and by the stored one. */
interface TableDatabase {
  readonly id: TableId;
  readonly selected: number;
  readonly stored: number;
}

/** Spans that do not overlap, and have all keys of the slot. Under slot rules they may have other keys, too. */
export function spansOfSlot(
  slot: Slot,
  { id, selected, stored }: TableDatabase,
  { partitions, together }: Sharding,
): readonly Span[] {
  const spanOf = (one: number): Span => slotSpan(id, slotAt(one), stored);
  if (together === undefined) return [spanOf(slot)];
  const whole = databaseSpan(id, stored);
  if (together.databases.includes(selected)) return slot === slotOf(tagOfDatabase(selected)) ? [whole] : [];
  const { first, last } = slotsOf(partitionOf(slot, partitions), partitions);
  const prefixes = prefixesOf(together.patterns);
  const neighbours = Array.from({ length: last - first + 1 }, (_, index) => first + index).filter(
    (one) => one !== slot,
  );
  return [
    spanOf(slot),
    { from: whole.from, to: spanOf(first).from },
    { from: spanOf(last).to, to: whole.to },
    ...neighbours.flatMap((one) => prefixes.map((prefix) => namesIn(spanOf(one), prefix))),
  ];
}

/** The texts before the patterns' first stars, without those that begin with another one. */
function prefixesOf(patterns: readonly string[]): readonly string[] {
  const all = [...new Set(patterns.map((pattern) => pattern.replace(/\*.*/, '')))];
  return all.filter((one) => !all.some((other) => other !== one && one.startsWith(other)));
}

/** The part of a slot's span whose names begin with `prefix`. A prefix is ASCII, so its last byte can be raised. */
function namesIn(span: Span, prefix: string): Span {
  if (prefix === '') return span;
  const from = Buffer.concat([span.from, Buffer.from(prefix)]);
  return {
    from,
    to: Buffer.concat([from.subarray(0, -1), Buffer.of(prefix.charCodeAt(prefix.length - 1) + 1)]),
  };
}
