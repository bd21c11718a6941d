/**
 * The progress of the healing, as a line of the status page.
 *
 *     [#############.................]   45%  115 of 256 partitions settled  12.3 MiB copied  4.1 MiB/s  about 20 s
 *
 * The remaining time can only be estimated from several looks, which `pace` holds.
 */
import { bytesText, durationText } from '../../../common/text/amounts.ts';
import type { Status } from '../../../common/message/admin.ts';
import type { Pace } from '../../../transfer/pace.ts';
import { barText } from '../../../transfer/progress.ts';

/** Undefined if nothing is healing, or if no partition has an owner yet. */
export function healingText(status: Status, pace?: Pace): string | undefined {
  const { healing, partitions, state, lost } = status;
  if (healing.partitions === 0 || (state === 'unavailable' && lost === undefined)) return undefined;
  const settled = Math.max(0, partitions - healing.partitions);
  const { copiedBytes, bytesPerSecond } = healing;
  return [
    barText(settled / Math.max(1, partitions)),
    `${settled} of ${partitions} partitions settled`,
    ...(copiedBytes === undefined ? [] : [`${bytesText(copiedBytes)} copied`]),
    ...(bytesPerSecond === undefined ? [] : [`${bytesText(bytesPerSecond)}/s`]),
    ...(pace?.leftMs === undefined ? [] : [`about ${durationText(pace.leftMs)}`]),
  ].join('  ');
}
