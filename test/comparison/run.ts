/**
 * Compares Piazza with Valkey 9 (`VALKEY_9_SERVER`), one seed after the other.
 *
 *   npm run compare -- [--seed 1] [--count N | --seconds S] [--type zset|list|hash|set|string|stream] [--size N | --size-max N]
 *                      [--ring] [--story] [--replication NAME] [--patient]
 *
 *     --type, --size   of the collections, instead of what the seed chooses
 *     --size-max       leaves out the largest, which take seconds each
 *     --ring           at the gateway of a ring, with keys in different partitions
 *     --story          tells each seed and each step
 *     --patient        gives slaves three seconds for a heartbeat, for a machine that is overloaded
 *
 * A difference is printed with the command that repeats it, and the run goes on with new servers.
 */
import { parseArgs } from 'node:util';

import { Comparison, type Setup } from './comparison.ts';
import { Scene, TYPES } from './scene.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string' },
    seconds: { type: 'string' },
    type: { type: 'string' },
    size: { type: 'string' },
    'size-max': { type: 'string' },
    replication: { type: 'string' },
    ring: { type: 'boolean', default: false },
    story: { type: 'boolean', default: false },
    patient: { type: 'boolean', default: false },
  },
});

const TOTALS_EVERY_MS = 60_000;
const KILL_EVERY = 30;

function numberOf(option: 'seed' | 'count' | 'seconds' | 'size' | 'size-max'): number | undefined {
  const text = values[option];
  if (text !== undefined && !/^[1-9]\d*$/.test(text)) throw new Error(`--${option} takes a number from 1 on`);
  return text === undefined ? undefined : Number(text);
}

const sceneOptions = {
  isAtRing: values.ring,
  type: TYPES.find((type) => type === values.type),
  size: numberOf('size'),
  sizeMax: numberOf('size-max'),
};
if (sceneOptions.type !== values.type) throw new Error(`--type takes one of ${TYPES.join(', ')}`);

const setup: Setup = {
  isAtRing: values.ring,
  killEvery: KILL_EVERY,
  coordination: [
    ...(values.replication === undefined ? [] : ['--replication', values.replication]),
    ...(values.patient ? ['--window', '3000', '--promise', '2500', '--request-timeout', '10000'] : []),
  ],
  ...(values.story ? { tell: (step) => console.log(`  ${step}`) } : {}),
};

const repeating = (seed: number): string =>
  [
    `npm run compare -- --story --seed ${seed}`,
    ...(values.ring ? ['--ring'] : []),
    ...(['type', 'size', 'size-max', 'replication'] as const).flatMap((name) =>
      values[name] === undefined ? [] : [`--${name} ${values[name]}`],
    ),
  ].join(' ');

const [first, seconds] = [numberOf('seed') ?? 1, numberOf('seconds') ?? Infinity];
const count = numberOf('count') ?? (seconds === Infinity ? 1 : Infinity);
const began = performance.now();
const totals = { seeds: 0, failed: 0, compared: 0, kills: 0, largest: 0 };

function sayTotals(): void {
  const { seeds, failed, compared, kills, largest } = totals;
  const took = Math.round((performance.now() - began) / 1_000);
  console.log(
    `${took} s, ${seeds} seeds from ${first}: ${compared} answers compared, up to ${largest} elements, ${kills} owners killed, ${failed} differences`,
  );
}

let comparison = await Comparison.start(setup);
const telling = setInterval(sayTotals, TOTALS_EVERY_MS);
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => void comparison.end().then(() => process.exit(130)));

while (totals.seeds < count && performance.now() - began < seconds * 1_000) {
  const scene = new Scene(first + totals.seeds, sceneOptions);
  if (values.story) console.log(`seed ${scene.seed}: ${scene.title}`);
  const { compared, kills, difference } = await comparison.compare(scene);
  totals.seeds += 1;
  totals.compared += compared;
  totals.kills += kills;
  totals.largest = Math.max(totals.largest, scene.size);
  if (difference === undefined) continue;
  totals.failed += 1;
  console.log(`\n${difference}\n${repeating(scene.seed)}\n`);
  await comparison.end();
  comparison = await Comparison.start(setup);
}

clearInterval(telling);
await comparison.end();
sayTotals();
console.log(`${totals.seeds - totals.failed} passed, ${totals.failed} failed`);
process.exitCode = totals.failed === 0 ? 0 : 1;
