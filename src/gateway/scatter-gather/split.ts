/**
 * Splits a multi-key command into one command per partition; `merge.ts` combines the replies.
 *
 * There may be millions of keys, and splitting blocks the event loop. So the keys are visited in memory order, and no
 * object is kept per key.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { key, type Partition, type Slot } from '../../common/ids.ts';
import { partitionOf, type Sharding, slotOfKey } from '../../common/slot.ts';
import { bulkBytes, headerBytes, putCount, putArg } from '../../redis/resp/writer.ts';

export interface RoutedPart {
  readonly partition: Partition;
  readonly bytes: Buffer;
  /** The positions of these keys among all keys of the command. */
  readonly places: readonly number[];
}

interface Draft {
  readonly places: number[];
  /** The encoded size of the part's keys. */
  length: number;
  /** Offsets in the shared buffer: where the part begins (`from`), and where its next argument is written (`at`). */
  from: number;
  at: number;
}

/** The slot of each key. `args[0]` is the command's name, and `last` is the last key's index, counted from the end. */
export const slotsOfArgs = (
  args: readonly Buffer[],
  sharding: Sharding,
  database: number,
  last = -1,
): readonly Slot[] =>
  args.slice(1, args.length + last + 1).map((arg) => slotOfKey(key(arg), sharding, database));

/** Builds one command per partition. Each repeats the arguments after the keys, such as the path of `JSON.MGET`. */
export function split(
  args: readonly Buffer[],
  slots: readonly Slot[],
  partitions: number,
): readonly RoutedPart[] {
  const tail = args.slice(1 + slots.length);
  const byPartition = new Map<Partition, Draft>();
  const parts = slots.map((slot, place) => {
    const partition = partitionOf(slot, partitions);
    let part = byPartition.get(partition);
    if (part === undefined) byPartition.set(partition, (part = { places: [], length: 0, from: 0, at: 0 }));
    part.places.push(place);
    part.length += bulkBytes(args[place + 1]?.length ?? 0);
    return part;
  });
  const bytes = begun(args[0] ?? EMPTY, [...byPartition.values()], tail);
  parts.forEach((part, place) => (part.at = putArg(bytes, part.at, args[place + 1] ?? EMPTY)));
  return Array.from(byPartition, ([partition, { places, from, at }]) => ({
    partition,
    bytes: bytes.subarray(
      from,
      tail.reduce((end, arg) => putArg(bytes, end, arg), at),
    ),
    places,
  }));
}

/** Allocates one buffer for all parts, and writes each part's header and command name. */
function begun(name: Buffer, parts: readonly Draft[], tail: readonly Buffer[]): Buffer {
  const argsBeside = 1 + tail.length;
  const bytesBeside = [name, ...tail].reduce((sum, { length }) => sum + bulkBytes(length), 0);
  let end = 0;
  for (const part of parts) {
    part.from = end;
    end += headerBytes(argsBeside + part.places.length) + bytesBeside + part.length;
  }
  const bytes = Buffer.alloc(end);
  for (const part of parts)
    part.at = putArg(bytes, putCount(bytes, part.from, argsBeside + part.places.length), name);
  return bytes;
}
