/**
 * Trials from the command line: one seed is one history, to the byte.
 *
 *     npm run sim -- --seed 7 [--count 100 | --seconds 120] [--replication chain] [--servers 3] [--story] [--shrink] [--twice]
 *
 * `--shiviz FILE [--partition 13] [--from 3500 --to 6000]` draws a run as a space-time diagram (`space-time.ts`).
 * `--sick [--sickness slow-disk,clone]` makes one machine after the other sick, in place of the usual faults (`sick/course.ts`).
 * `--store` tries the storage engine alone, on a disk that fails much more often (`storage/trial.ts`).
 * `--reverts` puts machines back to snapshots, while DNS is slow (`reverts.ts`).
 * `--waits` has clients that block and watch at every machine of one Redis (`waits.ts`).
 * `--hang-ups` has clients that send and close, or give up at a server that hangs (`hang-ups.ts`).
 * `--search` has clients that write documents and search there (`searches.ts`).
 * `--ring-search` has such clients at the gateways of a ring (`ring-searches.ts`).
 * `--transactions` has clients that use keys of several partitions together (`transactions/trial.ts`).
 * `--elections` tries the elections of coordination servers alone (`elections.ts`).
 * `--users` tries the rules for users and passwords alone (`users/trial.ts`).
 * `--sequel power-failure` says what follows damage there, and `--turns 2` how many sicknesses a run has.
 * `--troubled 20000` makes the trouble last for so many milliseconds, for more seeds in the same time.
 * `--story` tells each run; `--shrink` looks for a shorter plan that fails too, and tells that one; `--twice`
 * runs each seed twice and compares. What a run never reached it has not tested: with forty seeds or more,
 * something on the list of what should happen that never did is a failure too.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { addCoverage, type Coverage, neverHappened, newCoverage } from './coverage.ts';
import { ElectionTrial } from './elections.ts';
import { type Choice, faultsNamed, type Plan, planOf } from './plan.ts';
import { runRevertTrials } from './reverts.ts';
import { RingSearchTrial } from './ring-searches.ts';
import { shrunk } from './shrink.ts';
import { SEQUELS, sicknessesNamed, type Situation, SITUATIONS } from './sick/kinds.ts';
import { sickPlanOf } from './sick/plan.ts';
import { type Frame, SpaceTime } from './space-time.ts';
import { storyOf } from './story.ts';
import { attempt, complaintOf, type Outcome } from './trial.ts';
import { runStoreTrials } from './storage/run.ts';
import { HangUpTrial } from './hang-ups.ts';
import { WaitTrial } from './waits.ts';
import { runMachineTrials } from './three-machines.ts';
import { SearchTrial } from './searches.ts';
import { TransactionTrial } from './transactions/trial.ts';
import { runUsersTrials } from './users/trial.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '1' },
    seconds: { type: 'string' },
    story: { type: 'boolean', default: false },
    shrink: { type: 'boolean', default: false },
    reverts: { type: 'boolean', default: false },
    'hang-ups': { type: 'boolean', default: false },
    waits: { type: 'boolean', default: false },
    'ring-search': { type: 'boolean', default: false },
    search: { type: 'boolean', default: false },
    transactions: { type: 'boolean', default: false },
    users: { type: 'boolean', default: false },
    elections: { type: 'boolean', default: false },
    twice: { type: 'boolean', default: false },
    servers: { type: 'string' },
    slaves: { type: 'string' },
    replicas: { type: 'string' },
    partitions: { type: 'string' },
    replication: { type: 'string' },
    faults: { type: 'string' },
    turns: { type: 'string', default: '4' },
    sick: { type: 'boolean', default: false },
    store: { type: 'boolean', default: false },
    sickness: { type: 'string' },
    sequel: { type: 'string' },
    troubled: { type: 'string' },
    shiviz: { type: 'string' },
    partition: { type: 'string' },
    from: { type: 'string', default: '0' },
    to: { type: 'string', default: 'Infinity' },
  },
});

const numberOf = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text);

/** What is given here is not left to the seed. */
const choice: Choice = {
  servers: numberOf(values.servers),
  slaves: numberOf(values.slaves),
  replicas: numberOf(values.replicas),
  partitions: numberOf(values.partitions),
  replication: REPLICATIONS.find((name) => name === values.replication),
  kinds: faultsNamed(values.faults),
  ...(values.troubled !== undefined && { troubledMs: Number(values.troubled) }),
};

const sicknesses = sicknessesNamed(values.sickness);
const sequel = SEQUELS.find((name) => name === values.sequel);
const isSick = values.sick || sicknesses !== undefined;

const frame: Frame = {
  partition: numberOf(values.partition),
  from: Number(values.from),
  to: Number(values.to),
};

/** So many seeds should have met everything. */
const SEEDS_FOR_COVERAGE = 40;

interface Sum {
  readonly coverage: Coverage;
  readonly situations: Situation[];
  readonly failed: number[];
  runs: number;
  simulatedMs: number;
  events: number;
}

function run(seed: number, sum: Sum): void {
  const plan = isSick
    ? sickPlanOf(seed, { ...choice, sicknesses, sequel, count: Number(values.turns) })
    : planOf(seed, choice);
  const spaceTime = values.shiviz === undefined ? undefined : new SpaceTime(frame);
  const outcome = attempt(plan, spaceTime);
  if (spaceTime !== undefined) writeFileSync(values.shiviz ?? '', `${spaceTime.lines.join('\n')}\n`);
  sum.runs += 1;
  sum.simulatedMs += outcome.simulatedMs;
  sum.events += outcome.events;
  addCoverage(sum.coverage, outcome.coverage);
  sum.situations.push(...outcome.situations);
  const complaint = complaintOf(outcome) ?? (values.twice ? difference(plan, outcome) : undefined);
  if (complaint !== undefined) {
    sum.failed.push(seed);
    console.log(`seed ${seed}: ${complaint}`);
  }
  if (values.story) console.log(storyOf(plan, outcome).join('\n'));
  if (values.shrink && complaint !== undefined) tellShrunk(plan);
}

function difference(plan: Plan, outcome: Outcome): string | undefined {
  return JSON.stringify(attempt(plan)) === JSON.stringify(outcome)
    ? undefined
    : 'the same seed told another story';
}

function tellShrunk(plan: Plan): void {
  const short = shrunk(plan, (candidate) => complaintOf(attempt(candidate)) !== undefined);
  console.log(storyOf(short, attempt(short)).join('\n'));
}

/** What was not left to the seed must not be there, either. */
function optionsText(): string {
  const { replication, servers, slaves, replicas, partitions, faults, sickness } = values;
  const given = Object.entries({
    replication,
    servers,
    slaves,
    replicas,
    partitions,
    faults,
    sickness,
    sequel,
  });
  return given.map(([name, value]) => (value === undefined ? '' : ` --${name} ${value}`)).join('');
}

const countsOf = ({ coverage, situations }: Sum): readonly (readonly [string, number])[] =>
  isSick
    ? SITUATIONS.map((name) => [name, situations.filter((one) => one === name).length])
    : Object.entries(coverage);

/** Chosen faults do not bring everything about, nor does a chosen shape with sick machines. */
function missingIn(sum: Sum): readonly string[] {
  if (choice.kinds !== undefined || sum.runs < SEEDS_FOR_COVERAGE) return [];
  if (!isSick) return neverHappened(sum.coverage, choice.replication, choice.partitions);
  return optionsText() === '' ? SITUATIONS.filter((name) => !sum.situations.includes(name)) : [];
}

/** The laboratory knows only runs with the usual faults and length. */
function watcherText(): string {
  if (isSick) return 'sim -- --story --sick';
  return values.troubled === undefined ? 'lab --' : `sim -- --story --troubled ${values.troubled}`;
}

function* seeds(): Generator<number> {
  const began = performance.now();
  const secondsMax = numberOf(values.seconds);
  const isOver = (done: number): boolean =>
    secondsMax === undefined ? done >= Number(values.count) : performance.now() - began >= secondsMax * 1_000;
  for (let done = 0; !isOver(done); done += 1) yield Number(values.seed) + done;
}

function main(): void {
  const sum: Sum = {
    coverage: newCoverage(),
    situations: [],
    failed: [],
    runs: 0,
    simulatedMs: 0,
    events: 0,
  };
  const began = performance.now();
  const first = Number(values.seed);
  for (const seed of seeds()) run(seed, sum);
  const seconds = (performance.now() - began) / 1_000;
  for (const [name, count] of countsOf(sum)) console.log(`${String(count).padStart(9)} ${name}`);
  const missing = missingIn(sum);
  if (missing.length > 0) console.log(`never happened: ${missing.join(', ')}`);
  const simulated = sum.simulatedMs / 1_000;
  console.log(
    `${simulated.toFixed(0)} simulated seconds in ${seconds.toFixed(1)}: ${(simulated / seconds).toFixed(0)} times as fast as real time, ${(sum.events / simulated).toFixed(0)} events a simulated second`,
  );
  console.log(
    `seeds ${first} to ${first + sum.runs - 1}${sum.failed.length > 0 ? `; failed: ${sum.failed.join(' ')}` : ''}`,
  );
  console.log(
    `${sum.runs - sum.failed.length} passed, ${sum.failed.length + Math.sign(missing.length)} failed`,
  );
  const [seed] = sum.failed;
  if (seed !== undefined) console.log(`to watch it: npm run ${watcherText()} --seed ${seed}${optionsText()}`);
  process.exitCode = sum.failed.length + missing.length > 0 ? 1 : 0;
}

const replications = REPLICATIONS.filter((one) => (values.replication ?? one) === one);

if (values.store) process.exitCode = runStoreTrials(seeds(), values.story) ? 0 : 1;
else if (values.reverts) process.exitCode = runRevertTrials(seeds(), replications) ? 0 : 1;
else if (values.waits) process.exitCode = runMachineTrials(WaitTrial, seeds(), replications) ? 0 : 1;
else if (values['hang-ups']) process.exitCode = runMachineTrials(HangUpTrial, seeds(), replications) ? 0 : 1;
else if (values.search) process.exitCode = runMachineTrials(SearchTrial, seeds(), replications) ? 0 : 1;
else if (values['ring-search'])
  process.exitCode = runMachineTrials(RingSearchTrial, seeds(), replications) ? 0 : 1;
else if (values.transactions)
  process.exitCode = runMachineTrials(TransactionTrial, seeds(), replications) ? 0 : 1;
else if (values.elections) process.exitCode = runMachineTrials(ElectionTrial, seeds(), ['successor']) ? 0 : 1;
else if (values.users) process.exitCode = runUsersTrials(seeds()) ? 0 : 1;
else main();
