/**
 * KEYRANGE and KEYRANGE_READ: which slave owns which slots, and where they can be read.
 *
 *     redis> KEYRANGE_READ
 *     1) 1) (integer) 0                  the first slot
 *        2) (integer) 8191               the last slot, included
 *        3) "127.0.0.1:7001 s1"          the owner's address and id; nil if there is no owner
 *        4) "127.0.0.1:7002 s2"          KEYRANGE_READ only: the replicas, in ring order
 *
 * Any server that knows the topology can answer. The ranges cover all slots. Adjacent ranges are merged if they have
 * the same owner and, for KEYRANGE_READ, the same replicas. `PIAZZA KEYRANGE` and `PIAZZA KEYRANGE_READ` return the
 * same data as JSON. A dead owner is listed until it is replaced, as in CLUSTER SLOTS.
 */
import { type SlaveId, SLOTS } from '../../../common/ids.ts';
import type { KeyRange, Place } from '../../../common/message/admin.ts';
import type { Reply } from '../../../common/reply.ts';
import { masterPortOf, type View } from '../../../common/view.ts';
import { runsOf } from './cluster-ranges.ts';
import type { CommandSpec } from '../registry.ts';

export const keyRangeCommand = ({ name }: CommandSpec, view: View): Reply =>
  keyRangesOf(view, name === 'keyrange_read').map(lineOf);

const lineOf = ({ firstSlot, lastSlot, owner, address = '', copies }: KeyRange): Reply => [
  firstSlot,
  lastSlot,
  owner === undefined ? undefined : textOf({ id: owner, address }),
  ...copies.map(textOf),
];

const textOf = ({ id, address }: Place): Buffer => Buffer.from(`${address} ${id}`.trimStart());

/** The ranges, in slot order. With `withReplicas`, adjacent ranges are merged only if all their members are equal. */
export function keyRangesOf(view: View, withReplicas: boolean): readonly KeyRange[] {
  const slotsEach = SLOTS / view.settings.partitions;
  return runsOf(view, withReplicas ? Infinity : 1).map(({ first, last, slaves }) => {
    const [owner, ...copies] = slaves.map((id) => placeOf(view, id));
    return {
      firstSlot: first,
      lastSlot: last,
      partitions: (last - first + 1) / slotsEach,
      ...(owner === undefined ? {} : { owner: owner.id, address: owner.address }),
      copies,
    };
  });
}

function placeOf(view: View, id: SlaveId): Place {
  const record = view.slaves.get(id);
  return { id, address: record === undefined ? '' : `${record.host}:${masterPortOf(record)}` };
}
