/**
 * One world after the other until one complains: what the hunt runs as a process of its own, in a private copy.
 *
 * Each line that it prints is a record: a seed that begins, or what is wrong with it. A bug may well end the process,
 * or keep it busy for ever; whoever started it sees to that.
 */
import { REPLICATIONS } from '../../src/common/replication.ts';
import { ElectionTrial } from '../simulation/elections.ts';
import { planOf } from '../simulation/plan.ts';
import { TransactionTrial } from '../simulation/transactions/trial.ts';
import { attempt, complaintOf } from '../simulation/trial.ts';
import type { Bug } from './bug.ts';
import { tryStore } from '../simulation/storage/trial.ts';

export interface Order extends Pick<Bug, 'worlds' | 'isOfStore' | 'isOfElections' | 'isOfTransactions'> {
  readonly seeds: readonly number[];
}

export interface Line {
  readonly seed: number;
  readonly complaint?: string;
}

const { seeds, worlds, isOfStore, isOfElections, isOfTransactions } = JSON.parse(
  process.argv[2] ?? '',
) as Order; // Written by search.ts.

function complaintAbout(seed: number): string | undefined {
  try {
    if (isOfStore) tryStore(seed);
    else if (isOfElections) new ElectionTrial(seed).run();
    else if (isOfTransactions) new TransactionTrial(seed, REPLICATIONS[seed % REPLICATIONS.length]).run();
    else return complaintOf(attempt(planOf(seed, worlds)));
    return undefined;
  } catch (error) {
    return String(error);
  }
}

const say = (line: Line): void => void process.stdout.write(`${JSON.stringify(line)}\n`);

for (const seed of seeds) {
  say({ seed });
  const complaint = complaintAbout(seed);
  if (complaint === undefined) continue;
  say({ seed, complaint });
  break;
}
