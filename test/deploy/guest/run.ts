/**
 * Runs the deployments for real, in Debian guests that it builds from packages: by hand before a release.
 *
 *   npm run guest [-- STAGE …] [--tls] [--set partitions=16]
 *
 * Without names of stages, it leaves out those that have passed for the same source. So it can be stopped, and goes on.
 * With names, it runs these, and keeps the package and the image of the last run, unless `product`, `image` and `import` are
 * among them. The options are for the chart.
 *
 * It needs root, micromamba, and Debian's qemu-system-x86, qemu-user, debootstrap, dpkg-dev, cpio, e2fsprogs and iproute2.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { inRoom } from '../../nemesis/room.ts';
import { PRODUCT } from '../../runner/passes.ts';
import { digestOf, importsOf, reachedFrom } from '../../support/source-tree.ts';
import { runOnArm64 } from './arm64.ts';
import { type ChartOptions, runChart } from './chart.ts';
import { cutPower, killMaster } from './compose.ts';
import { Guest } from './guest.ts';
import { buildImage, DISKS, importImage } from './image.ts';
import { sendLargestInputs } from './largest-inputs.ts';
import { Progress } from './progress.ts';
import { runUnits } from './units.ts';

const STAGES: Record<string, { file: string; run: (guest: Guest, options: ChartOptions) => Promise<void> }> =
  {
    arm64: { file: 'arm64', run: runOnArm64 },
    units: { file: 'units', run: runUnits },
    image: { file: 'image', run: buildImage },
    compose: { file: 'compose', run: killMaster },
    'power-cut': { file: 'compose', run: cutPower },
    memory: { file: 'largest-inputs', run: sendLargestInputs },
    import: { file: 'image', run: importImage },
    chart: { file: 'chart', run: runChart },
  };

/** A guest takes one processor. The two lanes of a phase run side by side, and the second phase needs the image. */
const PHASES = [
  [['image'], ['arm64', 'units']],
  [
    ['import', 'chart'],
    ['compose', 'power-cut', 'memory'],
  ],
];

const ENDING_WITH_US = ['setpriv', '--pdeathsig', 'KILL'];

const HERE = import.meta.dirname;
const CACHE = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'piazza-tests', 'guest');
const [system, product] = [join(CACHE, 'system'), join(CACHE, 'product')];

const { values, positionals } = parseArgs({
  options: { tls: { type: 'boolean' }, set: { type: 'string', multiple: true }, inside: { type: 'string' } },
  allowPositionals: true,
});
const source = digestOf([...PRODUCT, 'test/deploy/guest/system.sh', 'test/deploy/guest/product.sh']);
const progress = new Progress(join(CACHE, 'passed.json'), source, (stage) => {
  if (stage === 'product') return '';
  const code = digestOf([...reachedFrom([`test/deploy/guest/${STAGES[stage].file}.ts`], importsOf)]);
  return stage === 'chart' ? JSON.stringify([code, values.tls, values.set]) : code;
});
const ALL = ['product', ...Object.keys(STAGES)];
const chosen = positionals.length > 0 ? positionals : ALL.filter((stage) => !progress.hasPassed(stage));
const isChosen = (name: string): boolean => chosen.includes(name);

async function succeeds(name: string, [command, ...args]: readonly string[]): Promise<boolean> {
  const began = performance.now();
  const [status] = await once(spawn(command, args, { stdio: 'inherit' }), 'exit');
  const minutes = ((performance.now() - began) / 60_000).toFixed(1);
  console.log(`=== ${name} has ${status === 0 ? 'passed' : 'FAILED'} in ${minutes} min`);
  return status === 0;
}

function emptied(folder: string): string {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** The system is kept until its script changes. */
async function build(): Promise<boolean> {
  const [script, stamp] = [join(HERE, 'system.sh'), join(system, 'stamp')];
  const digest = createHash('sha256').update(readFileSync(script)).digest('hex');
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== digest) {
    if (!(await succeeds('system', [script, emptied(system)]))) return false;
    writeFileSync(stamp, digest);
  }
  mkdirSync(product, { recursive: true });
  const isKept = !isChosen('product') && existsSync(join(product, 'local.img'));
  return (
    isKept || progress.run('product', () => succeeds('product', [join(HERE, 'product.sh'), system, product]))
  );
}

/** Returns the stages that have failed. Each has namespaces of its own, with which its guest and its link end. */
async function runLane(stages: readonly string[]): Promise<readonly string[]> {
  const failed: string[] = [];
  for (const stage of stages.filter(isChosen)) {
    const own = emptied(join(CACHE, stage));
    const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside', stage];
    const hasPassed = await progress.run(stage, () => {
      if (stage in DISKS) rmSync(join(product, DISKS[stage]), { force: true });
      return succeeds(stage, [...ENDING_WITH_US, ...inRoom(command)]);
    });
    if (hasPassed) rmSync(own, { recursive: true });
    else failed.push(`${stage} has failed; its logs and disks are in ${own}`);
  }
  return failed;
}

if (values.inside !== undefined) {
  process.title = values.inside;
  await STAGES[values.inside].run(new Guest({ system, product, own: join(CACHE, values.inside) }), values);
  process.exit(0);
}

if (!positionals.every((name) => ALL.includes(name))) {
  console.error(`The stages are: ${ALL.join(', ')}`);
  process.exit(2);
}
console.log(`Stages to run: ${chosen.join(', ') || 'none, since all have passed for this source'}`);
if (!(await build())) process.exit(1);
const failures: string[] = [];
for (const lanes of PHASES) failures.push(...(await Promise.all(lanes.map(runLane))).flat());
console.log([...failures, `all: ${(performance.now() / 60_000).toFixed(0)} min`].join('\n'));
process.exit(failures.length === 0 ? 0 : 1);
