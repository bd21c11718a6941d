/** The program of the thread that merges checkpoints into the store. */
import { runJobs } from '../../../common/store/jobs/io/job-worker.ts';
import { memoryOf, Merge, type Plan } from '../../storage/merge.ts';
import { isIntactRecord } from '../../storage/record.ts';

// Only `Checkpoint` makes jobs.
runJobs({
  workOf: (plan) => new Merge(plan as Plan),
  memoryOf: (plan) => memoryOf(plan as Plan),
  isIntact: isIntactRecord,
});
