/** What INFO shows of a ring's rounds. */
import type { Usage } from '../../common/message/usage.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Takes the usage of each live slave. The fields are left out unless all have reported. */
export function roundFields(usages: readonly (Usage | undefined)[]): InfoSection[1] {
  const rounds = usages.flatMap((usage) => usage?.rounds ?? []);
  const seals = usages.flatMap((usage) => usage?.seals ?? []);
  if (usages.length === 0 || Math.min(rounds.length, seals.length) < usages.length) return [];
  return Object.entries({
    piazza_rounds: sum(rounds.map(({ completed }) => completed)),
    piazza_rounds_abandoned: sum(rounds.map(({ abandoned }) => abandoned)),
    piazza_round_jobs: sum(rounds.map(({ jobs }) => jobs)),
    piazza_round_age_ms: Math.max(...rounds.map(({ running }) => running?.ms ?? 0)),
    piazza_old_locks: sum(seals.map(({ old }) => old)),
    piazza_old_lock_age_ms: Math.max(...seals.map(({ oldestMs }) => oldestMs)),
  });
}
