/** The program of the thread that merges checkpoints into the store, and of the one that checks a large store after its start. */
import { runJobs } from '../../../common/store/jobs/io/job-worker.ts';
import { StoreCensus } from '../../storage/census.ts';
import { memoryOf, Merge, type Plan } from '../../storage/merge.ts';
import { isIntactRecord } from '../../storage/record.ts';

// Only `Checkpoint` makes jobs.
runJobs({
  workOf: (plan) => new Merge(plan as Plan),
  memoryOf: (plan) => memoryOf(plan as Plan),
  isIntact: isIntactRecord,
  newCensus: () => new StoreCensus(),
});
