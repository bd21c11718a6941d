/** What a slave reports about made-up search indexes. */
import type { IndexReport } from '../../../src/common/index-report.ts';
import { type IndexSummary, indexSummaryOf } from '../../../src/common/message/index-summary.ts';

const READY: IndexReport = {
  name: 'jobs',
  documents: 7,
  bytes: 900,
  progress: 1,
  state: 'ready',
  failures: 0,
};

export const summaryOf = (...changes: readonly Partial<IndexReport>[]): IndexSummary =>
  indexSummaryOf(changes.map((change) => ({ ...READY, ...change })));
