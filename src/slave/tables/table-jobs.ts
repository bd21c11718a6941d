/**
 * The jobs of the store's worker threads: merging checkpoints, deleting old tables, and verifying a large store after
 * startup.
 */
import { StoreAudit } from './audit.ts';
import { TableDeletion, type ClearingPlan } from './clearing.ts';
import { memoryOf, Merge, type MergePlan } from './merge.ts';
import { isIntactRecord } from './record.ts';
import type { JobProgram } from '../../storage/table-store.ts';

// Every job either merges a checkpoint into a table (`MergePlan`), or deletes an old table's records (`ClearingPlan`).
const isClearing = (plan: unknown): plan is ClearingPlan => 'clears' in (plan as MergePlan | ClearingPlan);

export const TABLE_JOBS: JobProgram = {
  workOf: (plan) => (isClearing(plan) ? new TableDeletion(plan) : new Merge(plan as MergePlan)),
  memoryOf: (plan) => (isClearing(plan) ? [] : memoryOf(plan as MergePlan)),
  isIntact: isIntactRecord,
  newAudit: () => new StoreAudit(),
};
