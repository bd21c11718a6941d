/** Decides what becomes of the jobs of an abandoned round (protocol, Y6). Each setback brings them nearer to an end. */
import { noGoodReplicas } from '../../../common/fault.ts';
import type { Partition } from '../../../common/ids.ts';
import { READ_ONLY_FAILURES } from '../../../common/move.ts';
import type { Failure } from '../../../common/reply.ts';
import { oom } from '../../../redis/resp/errors.ts';
import type { TakenJob } from './jobs.ts';
import type { Cause } from './owners.ts';

/** Gives some of the jobs their results, or changes how they run. */
export function settle(jobs: readonly TakenJob[], cause: Cause): void {
  if (cause.kind === 'obstructed') obstruct(jobs, cause.failures);
  else if (cause.kind === 'refused') halve(jobs, cause.failure);
  else if (cause.kind === 'full') warn(jobs, cause.partition, cause.failure);
}

function obstruct(jobs: readonly TakenJob[], failures: ReadonlyMap<Partition, Failure>): void {
  const isAnyNeeded = jobs.some(({ partitions }) => [...failures.keys()].some((one) => partitions.has(one)));
  for (const job of jobs)
    for (const [partition, { text }] of failures)
      if (job.partitions.has(partition) || !isAnyNeeded)
        job.result ??= { kind: 'obstructed', partition, error: text };
}

/** The job that is to blame is found by halving. */
function halve(jobs: readonly TakenJob[], { text }: Failure): void {
  for (const job of jobs.slice(Math.floor(jobs.length / 2)))
    job.result = jobs.length === 1 ? { kind: 'refused', error: text } : { kind: 'postponed' };
}

function warn(jobs: readonly TakenJob[], partition: Partition, failure: Failure): void {
  const unaware = jobs.filter(
    ({ job, partitions, refusalToGrow }) =>
      job.form === 'tangled' && partitions.has(partition) && refusalToGrow === undefined,
  );
  // Scripts tell these errors apart by identity, which the wire does not keep.
  for (const job of unaware)
    job.refusalToGrow =
      [oom, noGoodReplicas, ...READ_ONLY_FAILURES].find(({ text }) => text === failure.text) ?? failure;
  if (unaware.length === 0) halve(jobs, failure);
}
