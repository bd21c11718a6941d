/**
 * Finds the links from the gateway of a machine that has just been declared dead (E14). Writes may still be on their way
 * there, from a process that hangs or through a network that is cut, while their clients write at other machines.
 */
import type { SlaveId } from '../../../common/ids.ts';
import type { View } from '../../../common/view.ts';
import type { Client } from './client.ts';

export function linksOfNewlyDead<Link extends Pick<Client, 'order'>>(
  links: Iterable<Link>,
  before: View | undefined,
  view: View,
  self: SlaveId,
): readonly Link[] {
  const dead = [...(before?.slaves.values() ?? [])].filter(
    ({ id, stage }) => id !== self && stage !== 'dead' && view.slaves.get(id)?.stage === 'dead',
  );
  if (dead.length === 0) return [];
  // The gateway in a slave's process is named by the first digits of the slave's store id.
  return [...links].filter(({ order }) => {
    const digits = order && Buffer.from(order.sender.writer, 'latin1').toString('hex');
    return digits !== undefined && dead.some(({ store }) => store.startsWith(digits));
  });
}
