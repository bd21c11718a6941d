/**
 * Compares three `piazza-server`s with Valkey 9 (`VALKEY_9_SERVER`) while several clients take turns, one seed after the other.
 *
 *   npm run compare -- interleaving [--seed 1] [--count N | --seconds S] [--replication NAME]
 */
import { parseArgs } from 'node:util';

import { Interleaving } from './interleaving.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string' },
    seconds: { type: 'string' },
    replication: { type: 'string' },
  },
});

const seconds = Number(values.seconds ?? Infinity);
const count = Number(values.count ?? (seconds === Infinity ? 1 : Infinity));
const totals = { seeds: 0, failed: 0, compared: 0 };

const interleaving = await Interleaving.start(
  values.replication ? ['--replication', values.replication] : [],
);
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => void interleaving.end().then(() => process.exit(130)));

try {
  for (const end = performance.now() + seconds * 1_000; totals.seeds < count && performance.now() < end;) {
    const seed = Number(values.seed) + totals.seeds;
    const { compared, difference } = await interleaving.compare(seed);
    totals.seeds += 1;
    totals.compared += compared;
    totals.failed += Number(difference !== undefined);
    if (difference !== undefined)
      console.log(`\n${difference}\nnpm run compare -- interleaving --seed ${seed}\n`);
  }
} finally {
  await interleaving.end();
}

console.log(`${totals.compared} replies and pushes compared`);
console.log(`${totals.seeds - totals.failed} passed, ${totals.failed} failed`);
process.exitCode = totals.failed === 0 ? 0 : 1;
