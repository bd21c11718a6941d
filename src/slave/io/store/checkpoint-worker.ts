/** The program of the thread that merges checkpoints into the store and clears old tables, and of the one that checks a large store after its start. */
import { collectRegularly } from '../../../common/io/garbage.ts';
import { runJobs } from '../../../storage/lmdb/io/job-worker.ts';
import { StoreAudit } from '../../tables/audit.ts';
import { Clearing, type ClearingPlan } from '../../tables/clearing.ts';
import { memoryOf, Merge, type Plan } from '../../tables/merge.ts';
import { isIntactRecord } from '../../tables/record.ts';

// There are no other jobs than those two.
const isClearing = (plan: unknown): plan is ClearingPlan => 'clears' in (plan as Plan | ClearingPlan);

collectRegularly();
runJobs({
  workOf: (plan) => (isClearing(plan) ? new Clearing(plan) : new Merge(plan as Plan)),
  memoryOf: (plan) => (isClearing(plan) ? [] : memoryOf(plan as Plan)),
  isIntact: isIntactRecord,
  newAudit: () => new StoreAudit(),
});
