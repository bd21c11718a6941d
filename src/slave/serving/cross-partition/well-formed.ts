/** Checks what the layout of a gateway's steps cannot. A bad record of a transaction would end every replica that applied it. */
import { isHidden, type Key, nameOf } from '../../../common/ids.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { partitionOfKey, type Sharding } from '../../../common/slot.ts';
import type { Effect } from '../../../redis/keyspace/entry.ts';
import type { Copy, RunMessage, StepsMessage } from '../../../redis/keyspace/locks/steps.ts';
import { isLargeEntry } from '../../../redis/keyspace/pages/large.ts';

const NAME = /^[\w-]{1,64}\.\w{20}$/;

const isClientsKey = (key: Key): boolean => !isHidden(key) && nameOf(key).length <= KEY_BYTES_MAX;

const isCopied = (copy: Copy | Effect): boolean =>
  isClientsKey(copy.key) && !('value' in copy && isLargeEntry(copy));

export function isWellFormed(message: StepsMessage, sharding: Sharding): boolean {
  if (!message.steps.every(({ partition }) => partition < sharding.partitions)) return false;
  if ('attempt' in message) return isWellFormedRun(message, sharding);
  if (message.kind === 'get')
    return message.steps.every(
      ({ key, partition }) => isClientsKey(key) && partitionOfKey(key, sharding) === partition,
    );
  if (message.kind === 'check' || message.kind === 'unclaim') return true;
  if (
    message.kind === 'finish' &&
    !message.steps.every(({ writes }) => writes?.effects.every(isCopied) !== false)
  )
    return false;
  return message.steps.every(({ name }) => NAME.test(name));
}

function isWellFormedRun(message: RunMessage, { partitions }: Sharding): boolean {
  const { name, host, predecessor = name } = message.attempt;
  const others = message.kind === 'decide' ? message.others : [];
  return (
    NAME.test(name) &&
    NAME.test(predecessor) &&
    [host, ...others].every((partition) => partition < partitions) &&
    message.steps.every(({ wanted, copies }) => wanted.every(isClientsKey) && copies.every(isCopied))
  );
}
