/**
 * The progress of healing (rebuilding and rebalancing replicas), as a line of the status page.
 *
 *     [#############.................]   45%  115 of 256 partitions settled  12.3 MiB copied  4.1 MiB/s  about 20 s
 *
 * The remaining time can only be estimated from several samples, which `rate` holds.
 */
import { lacksSlaves } from '../../status/diagnosis/availability.ts';
import { isLed } from '../../status/diagnosis/machines.ts';
import { bytesText, durationText } from '../../common/text/amounts.ts';
import type { Status } from '../../common/message/admin.ts';
import type { RateEstimator } from '../../transfer/rate-estimator.ts';
import { barText } from '../../transfer/progress.ts';

/** Returns undefined if there is no progress to show. */
export function healingText(status: Status, rate?: RateEstimator): string | undefined {
  if (!isHealing(status)) return undefined;
  const { healing, partitions } = status;
  const settled = Math.max(0, partitions - healing.partitions);
  const { copiedBytes, bytesPerSecond } = healing;
  const parts = [
    ...(partitions === 1
      ? []
      : [barText(settled / partitions), `${settled} of ${partitions} partitions settled`]),
    `${bytesText(copiedBytes)} copied`,
    `${bytesText(bytesPerSecond)}/s`,
    ...(rate?.leftMs === undefined ? [] : [`about ${durationText(rate.leftMs)}`]),
  ];
  return parts.join('  ') || undefined;
}

/** False before partitions have owners, and while there is no slave to copy them to. */
function isHealing(status: Status): boolean {
  const { healing, state, lost } = status;
  if (healing.partitions === 0 || !isLed(status) || (state === 'unavailable' && lost === undefined))
    return false;
  return !lacksSlaves(status) || healing.copiedBytes > 0;
}
