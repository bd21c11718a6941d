/**
 * Every family of commands, at growing sizes up to past its limit, at `piazza-server`s on small machines (`../memory`).
 *
 *   npm run nemesis -- memory [--seed N] [--mib 512] [--machines 1] [--clients 1] [--full-indexes] [--partitions 1]
 *                             [--series 2] [--commands 99] [--only PATTERN] [--node PATH] [--verbose]
 *
 * No server may die, and each must take a write after every input. `--series` are chosen from each family, and
 * `--commands` for each large value. TEST_DIST names another build.
 */
import { parseArgs } from 'node:util';

import { MemoryTrial, seriesOf } from '../memory/trial.ts';
import { wholeOf } from './options.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: `${Date.now() % 1_000_000}` },
    mib: { type: 'string', default: '512' },
    machines: { type: 'string', default: '1' },
    clients: { type: 'string', default: '1' },
    'full-indexes': { type: 'boolean', default: false },
    partitions: { type: 'string', default: '1' },
    series: { type: 'string', default: '2' },
    commands: { type: 'string', default: '99' },
    only: { type: 'string' },
    verbose: { type: 'boolean', default: false },
    node: { type: 'string' },
  },
});

const trial = new MemoryTrial({
  seed: wholeOf('seed', values.seed),
  mib: wholeOf('mib', values.mib),
  machines: wholeOf('machines', values.machines),
  clients: wholeOf('clients', values.clients),
  hasFullIndexes: values['full-indexes'],
  node: values.node,
  tell: values.verbose ? console.log : undefined,
  options: ['--partitions', values.partitions],
});
const chosen = seriesOf(trial.random, {
  series: wholeOf('series', values.series),
  commands: wholeOf('commands', values.commands),
  only: values.only === undefined ? undefined : new RegExp(values.only),
});

let failures = 0;
for (const series of chosen) {
  const began = Date.now();
  const { title, outcomes, peakBytes, failure } = await trial.run(series);
  const figures = `${Math.round((Date.now() - began) / 1_000)} s, ${Math.round(peakBytes / 2 ** 20)} MiB`;
  console.log(
    `${failure === undefined ? 'ok' : 'FAILED'} (${figures}; ${[...outcomes].join(', ')}) ${title}`,
  );
  if (failure === undefined) continue;
  failures += 1;
  console.log(failure.replaceAll(/^/gm, '    '));
}
await trial.stop();
console.log(`seed ${values.seed}: ${chosen.length - failures} passed, ${failures} failed`);
process.exitCode = failures === 0 ? 0 : 1;
