/** The program of the thread that merges checkpoints into the store and clears old tables, and of the one that checks a large store after its start. */
import { collectRegularly } from '../../../common/io/garbage.ts';
import { runJobs } from '../../../common/store/jobs/io/job-worker.ts';
import { StoreAudit } from '../../storage/audit.ts';
import { Clearing, type ClearingPlan } from '../../storage/clearing.ts';
import { memoryOf, Merge, type Plan } from '../../storage/merge.ts';
import { isIntactRecord } from '../../storage/record.ts';

// There are no other jobs than those two.
const isClearing = (plan: unknown): plan is ClearingPlan => 'clears' in (plan as Plan | ClearingPlan);

collectRegularly();
runJobs({
  workOf: (plan) => (isClearing(plan) ? new Clearing(plan) : new Merge(plan as Plan)),
  memoryOf: (plan) => (isClearing(plan) ? [] : memoryOf(plan as Plan)),
  isIntact: isIntactRecord,
  newAudit: () => new StoreAudit(),
});
