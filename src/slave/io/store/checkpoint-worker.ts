/** The program of the thread that merges checkpoints into the store and clears old tables, and of the one that checks a large store after its start. */
import { collectRegularly } from '../../../common/io/garbage.ts';
import { runJobs } from '../../../storage/lmdb/io/job-worker.ts';
import { TABLE_JOBS } from '../../tables/table-jobs.ts';

collectRegularly();
runJobs(TABLE_JOBS);
