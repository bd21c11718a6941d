/**
 * Random damage in the files of three `piazza-server`, one machine at a time, under a ledger of all types (`damage-round.ts`).
 *
 *   npm run nemesis -- damages [--rounds 500] [--seed N] [--first 1] [--shape default|ring|raft] [--clusters 3] [--scrub-interval 200]
 *
 * Nothing may be lost, wrong or revived, a backup must be complete or fail, and the cluster must become safe again by itself. After a
 * round that fails, its logs and directories are kept, and the run goes on with a new cluster. `--clusters` run side by side.
 *
 * The seed and a round's number fix its machine, kind of damage and restarts. File and offset also depend on what the files hold.
 */
import { parseArgs } from 'node:util';

import { prng } from '../../../src/common/util/prng.ts';
import type { Damage } from '../damage.ts';
import { scrubOptionsOf } from '../scrub.ts';
import { untilCheckpointed } from './checkpoints.ts';
import { DamageRound, type Healing, type Stage } from './damage-round.ts';
import { isPresent, Ledger } from './ledger.ts';
import { endText, Machines } from './machines.ts';
import { messageOf, secondsText, SHAPE_NAMES, SHAPES, tableOf, wholeOf, argOf } from './options.ts';
import { type Perform, type Room, runProgram } from './rooms.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '500' },
    seed: { type: 'string', default: `${Date.now() % 1_000_000}` },
    first: { type: 'string', default: '1' },
    shape: { type: 'string', default: 'default' },
    clusters: { type: 'string', default: '3' },
    'scrub-interval': { type: 'string', default: '200' },
  },
});

const shape = argOf('shape', values.shape, SHAPE_NAMES);
const scrubIntervalMs = wholeOf('scrub-interval', values['scrub-interval']);

interface Task {
  readonly seed: number;
  readonly rounds: readonly number[];
  /** The options for it; an earlier release has none. */
  readonly scrub: readonly string[];
}

interface Report {
  readonly round: number;
  readonly text: string;
  readonly damage: Damage | undefined;
  readonly outcome: Healing | 'FAILED';
  readonly backup: DamageRound['backup'];
  /** How servers ended by themselves. */
  readonly exits: readonly string[];
  readonly tookMs: number;
  readonly failure?: { readonly why: string; readonly kept: string };
}

/** Ends with the first round that fails. */
async function inside({ seed, rounds, scrub }: Task, room: Room<Report>): Promise<void> {
  const machines = await Machines.prepare(room.dir, { options: [...SHAPES[shape], ...scrub] });
  const ledger = new Ledger(prng(seed));
  const stage = { machines, ledger, hasScrub: scrub.length > 0 };
  for (const round of rounds) {
    const one = new DamageRound(stage, seedOf(seed, round));
    const began = performance.now();
    machines.tell(`round ${round}`);
    const ending = await (round === rounds[0] ? begin(stage) : Promise.resolve())
      .then(() => one.run())
      .then(
        (outcome) => ({ outcome }),
        async (error: unknown) => {
          machines.tell(`FAILED: ${messageOf(error)}`);
          const failure = { why: messageOf(error), kept: await machines.keep(`${seed}-${round}`) };
          return { outcome: 'FAILED' as const, failure };
        },
      );
    const { text, damage, backup } = one;
    const exits = machines.exits.splice(0).map(endText);
    await room.report({ round, text, damage, backup, exits, tookMs: performance.now() - began, ...ending });
    if (ending.outcome === 'FAILED') return;
  }
}

/** Neighbouring seeds have no rounds in common. */
const seedOf = (seed: number, round: number): number => Math.floor(prng(seed).next() * 2 ** 31) + round;

async function begin({ machines, ledger }: Stage): Promise<void> {
  machines.start();
  await machines.untilSafe();
  await ledger.fill(machines.othersThan()[0].spec);
  const keys = ledger.entries.filter(({ content }) => isPresent(content)).map(({ key }) => key);
  await untilCheckpointed(machines, keys);
}

async function outside(perform: Perform<Task, Report>): Promise<boolean> {
  const [seed, first] = [wholeOf('seed', values.seed, 0), wholeOf('first', values.first)];
  const clusters = wholeOf('clusters', values.clusters);
  const all = Array.from({ length: wholeOf('rounds', values.rounds) }, (_, at) => first + at);
  const scrub = await scrubOptionsOf('piazza-server', scrubIntervalMs);
  console.log(
    `seed ${seed}, ${all.length} rounds, ${shape}${scrub.length > 0 ? '' : '; these servers have no scrub'}`,
  );
  const reports = new Map<number, Report>();
  const hear = (report: Report): void => {
    reports.set(report.round, report);
    console.log(linesOf(report, seed));
  };
  const lane = async (_: unknown, at: number): Promise<void> => {
    const left = (): readonly number[] =>
      all.filter((round) => round % clusters === at && !reports.has(round));
    while (left().length > 0) await perform({ seed, scrub, rounds: left() }, hear);
  };
  await Promise.all(Array.from({ length: clusters }, lane));
  console.log(summaryOf([...reports.values()], seed));
  return [...reports.values()].every(({ failure }) => failure === undefined);
}

function linesOf({ round, text, outcome, exits, tookMs, failure }: Report, seed: number): string {
  const ended = exits.length === 0 ? '' : `; ended with ${exits.join(', ')}`;
  const line = `${`${round}`.padStart(4)} ${secondsText(tookMs).padStart(7)}  ${outcome.padEnd(15)} ${text}${ended}`;
  if (failure === undefined) return line;
  const again = `npm run nemesis -- damages --seed ${seed} --first ${round} --rounds 1 --shape ${shape}`;
  return [line, failure.why, `kept: ${failure.kept}`, `again: ${again}`].join('\n       ');
}

const OUTCOMES = ['healed running', 'healed at start', 'unnoticed', 'FAILED'] as const;

function summaryOf(reports: readonly Report[], seed: number): string {
  const fileOf = ({ damage }: Report): string =>
    damage?.file.replace(/^piazza-server\//, '').replace(/\.\d+$/, '.N') ?? 'none';
  const table = (title: string, groupOf: (report: Report) => string): string => {
    const rows = [...new Set(reports.map(groupOf))].sort().map((group) => {
      const own = reports.filter((report) => groupOf(report) === group);
      const counts = OUTCOMES.map((one) => own.filter(({ outcome }) => outcome === one).length);
      return [group, ...[own.length, ...counts, own.flatMap(({ exits }) => exits).length].map(String)];
    });
    return tableOf([[title, 'rounds', ...OUTCOMES, 'exits'], ...rows]);
  };
  const failed = reports.filter(({ failure }) => failure !== undefined).map(({ round }) => round);
  return [
    '',
    table('kind', ({ damage }) => damage?.kind ?? 'none'),
    '',
    table('file', fileOf),
    '',
    `backups: ${countsOf(reports.flatMap(({ backup }) => backup ?? []))}`,
    `servers that ended by themselves: ${countsOf(reports.flatMap(({ exits }) => exits))}`,
    `damages: seed ${seed}, ${reports.length} rounds in ${secondsText(performance.now())}: ${failed.length === 0 ? 'passed' : `${failed.length} FAILED: ${failed.join(', ')}`}`,
  ].join('\n');
}

const countsOf = (args: readonly string[]): string =>
  [...new Set(args)].map((arg) => `${args.filter((one) => one === arg).length} × ${arg}`).join(', ') ||
  'none';

await runProgram({ outside, inside });
