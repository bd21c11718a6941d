/** What a slave has the store's threads do: merge checkpoints, clear old tables, and audit a large store after its start. */
import { StoreAudit } from './audit.ts';
import { Clearing, type ClearingPlan } from './clearing.ts';
import { memoryOf, Merge, type Plan } from './merge.ts';
import { isIntactRecord } from './record.ts';
import type { JobProgram } from '../../storage/table-store.ts';

// There are no other jobs than merges and clearings.
const isClearing = (plan: unknown): plan is ClearingPlan => 'clears' in (plan as Plan | ClearingPlan);

export const TABLE_JOBS: JobProgram = {
  workOf: (plan) => (isClearing(plan) ? new Clearing(plan) : new Merge(plan as Plan)),
  memoryOf: (plan) => (isClearing(plan) ? [] : memoryOf(plan as Plan)),
  isIntact: isIntactRecord,
  newAudit: () => new StoreAudit(),
};
