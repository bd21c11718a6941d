/**
 * The entry point of the store's worker threads, which merge checkpoints, clear old tables, and check a large store
 * after startup.
 */
import { collectRegularly } from '../../../common/io/garbage.ts';
import { runJobs } from '../../../storage/lmdb/io/job-worker.ts';
import { TABLE_JOBS } from '../../tables/table-jobs.ts';

collectRegularly();
runJobs(TABLE_JOBS);
