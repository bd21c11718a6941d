/**
 * Runs suites of tests, says again at the end what failed, and closes with one line that sums them:
 * `N passed, N failed`.
 *
 *     node --import tsx test/support/run-tests.ts                  those of `npm test`, in the rounds below
 *     node --import tsx test/support/run-tests.ts --long           the slow ones, likewise
 *     node --import tsx test/support/run-tests.ts release          those that CI leaves out
 *     node --import tsx test/support/run-tests.ts --quick          types, most unit tests, some seconds of simulation
 *     node --import tsx test/support/run-tests.ts parts clients    these, one after the other
 */
import { closingLine, type Counts, noCounts, sumOf } from './counts.ts';
import { isSuite, runSuite, stopSuites, type SuiteName, suiteNames } from './suites.ts';

/** One round follows the other. In each, the rows run at the same time, for two processors. */
type Rounds = readonly (readonly (readonly SuiteName[])[])[];

const USUAL: Rounds = [
  [
    ['unit', 'simulation', 'browser'],
    ['parts', 'server'],
  ],
  // Tests of faults often wait, and seldom for a processor. So the tests of what does not fail run beside them.
  [['system'], ['clients']],
  // These measure, or take all processors.
  [['alone']],
];

/** Within a minute on two processors. It needs no build. */
const QUICK: Rounds = [[['quick-unit'], ['types', 'quick-simulation']]];

const LONG: Rounds = [
  [
    ['slow-system', 'slow-server', 'slow-unit'],
    ['slow-parts', 'slow-clients', 'long', 'slow-browser'],
  ],
];

function roundsOf(words: readonly string[]): Rounds {
  if (words.length === 0) return USUAL;
  if (words.join(' ') === '--quick') return QUICK;
  if (words.join(' ') === '--long') return LONG;
  const unknown = words.find((word) => !isSuite(word));
  if (unknown !== undefined)
    throw new Error(`There is no suite "${unknown}"; there are: ${suiteNames.join(', ')}`);
  return [[words.filter(isSuite)]];
}

async function runRow(names: readonly SuiteName[]): Promise<Counts> {
  let total = noCounts;
  for (const name of names) total = sumOf(total, await runSuite(name));
  return total;
}

async function main(words: readonly string[]): Promise<void> {
  let total = noCounts;
  for (const rows of roundsOf(words)) total = (await Promise.all(rows.map(runRow))).reduce(sumOf, total);
  if (total.complaints.length > 0) console.log(`\nWhat failed:\n\n${total.complaints.join('\n\n')}`);
  console.log(`\n${closingLine(total)}`);
  process.exitCode = total.failed === 0 ? 0 : 1;
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    stopSuites(signal);
    process.exit(130);
  });
}

await main(process.argv.slice(2));
