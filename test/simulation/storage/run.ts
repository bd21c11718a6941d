/** `npm run sim -- --store`: trials of one store alone (`trial.ts`). */
import { messageOf } from '../../../src/common/util/thrown.ts';
import { newStorageCounts } from './counts.ts';
import { tryStore } from './trial.ts';

/** So many seeds should have met everything. */
const SEEDS_FOR_COVERAGE = 40;

/** Prints what has happened, and returns whether all has held. */
export function runStoreTrials(seeds: Iterable<number>, tellsStories: boolean): boolean {
  const counts = newStorageCounts();
  const failed: number[] = [];
  let runs = 0;
  for (const seed of seeds) {
    const story: string[] = [];
    runs += 1;
    try {
      tryStore(seed, counts, story);
    } catch (error) {
      failed.push(seed);
      story.push(error.stack);
      console.log(`seed ${seed}: ${messageOf(error)}`);
    }
    if (tellsStories) console.log(story.join('\n'));
  }
  for (const [name, count] of Object.entries(counts)) console.log(`${String(count).padStart(9)} ${name}`);
  const isIncomplete = runs >= SEEDS_FOR_COVERAGE && Object.values(counts).includes(0);
  if (isIncomplete) console.log('something has never happened');
  console.log(`${runs - failed.length} passed, ${failed.length + Number(isIncomplete)} failed`);
  if (failed.length > 0) console.log(`to watch it: npm run sim -- --store --story --seed ${failed[0]}`);
  return failed.length === 0 && !isIncomplete;
}
