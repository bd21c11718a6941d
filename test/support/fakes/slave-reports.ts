/** Sends a coordinator the report of a slave without keys. */
import type { SlaveReport } from '../../../src/common/message/control.ts';
import { NO_WRITES } from '../../../src/common/message/trace.ts';
import type { CoordinatorBench } from './coordinator-bench.ts';

export function report(bench: CoordinatorBench, name: string, more: Partial<SlaveReport> = {}): void {
  const counts = {
    ownKeys: 0,
    previousKeys: 0,
    ownPartitions: 0,
    ownBytes: 0,
    previousPartitions: 0,
    previousBytes: 0,
    commands: 0,
    copiedBytes: 0,
  };
  bench.says(name, { kind: 'report', isLowOnSpace: false, writeTimes: NO_WRITES, ...counts, ...more });
}
