/**
 * One of three `piazza-server` has a sick disk or network for 15 s (`../sicknesses.ts`), as master, as leader and as follower.
 *
 *   npm run nemesis -- sick [--faults fsync-hangs,no-udp] [--roles master,leader,follower,both,all] [--shape ring] [--clusters 2] [--keep]
 *
 * Clients of the other machines must write again within 5 s, hear no error, and have half of their former rate in the last 3 s. The sick
 * machine must lose its roles and be named, and no other. With the role `all`, every disk is slow, and nobody may go.
 *
 *     pause     the longest time for which a client got no OK
 *     rate      writes a second before, and at the end
 *     changes   of masters or members, looked at four times a second; deaths: how often a slave was declared dead
 *     safe      from the end of the sickness until /safez is content at every machine
 *
 * Each row has a new cluster, and one that is wrong keeps its logs. Clusters that run side by side disturb each other's rates.
 */
import { parseArgs } from 'node:util';

import { SICKNESS_NAMES } from '../sicknesses.ts';
import { ROLES } from './failovers.ts';
import { Machines } from './machines.ts';
import { messageOf, secondsText, SHAPE_NAMES, SHAPES, tableOf, wholeOf, argOf, argsOf } from './options.ts';
import { type Perform, type Room, runProgram, sideBySide } from './rooms.ts';
import { type Case, diskFor, measure, type Measures } from './sick-round.ts';

const { values } = parseArgs({
  options: {
    faults: { type: 'string' },
    roles: { type: 'string', default: 'master,leader,follower,all' },
    shape: { type: 'string', default: 'default' },
    clusters: { type: 'string', default: '1' },
    keep: { type: 'boolean', default: false },
  },
});

const shape = argOf('shape', values.shape, SHAPE_NAMES);

interface Report {
  readonly measures?: Measures;
  readonly problems: readonly string[];
  readonly kept: string | undefined;
}

async function inside(one: Case, room: Room<Report>): Promise<void> {
  const machines = await Machines.prepare(room.dir, { options: SHAPES[shape], disk: diskFor(one) });
  machines.start();
  const result = await machines
    .untilSafe()
    .then(() => measure(machines, one))
    .then(
      (measures) => ({ measures, problems: measures.problems }),
      (error: unknown) => ({ problems: [messageOf(error)] }),
    );
  const isKept = values.keep || result.problems.length > 0;
  const kept = isKept ? await machines.keep(`${one.sickness}-${one.role}`, 'logs') : undefined;
  await room.report({ kept, ...result });
}

const HEAD = [
  'fault',
  'role',
  'verdict',
  'pause',
  'errors',
  'rate',
  'changes',
  'deaths',
  'safe',
  'sick',
  'status',
  'doctor',
];

function rowOf({ sickness, role }: Case, { measures, problems }: Report): readonly string[] {
  const start = [sickness, role, problems.length === 0 ? 'right' : 'WRONG'];
  if (measures === undefined) return start;
  const { pauseMs, errors, rateBefore, rateAfter, changes, deaths, safeMs, victim, status, doctor } =
    measures;
  return [
    ...start,
    secondsText(pauseMs),
    errors.join(', ') || 'none',
    `${Math.round(rateBefore)} → ${Math.round(rateAfter)}`,
    `${changes}`,
    `${deaths}`,
    safeMs === undefined ? 'never' : secondsText(safeMs),
    victim,
    status.join(', ') || 'nobody',
    doctor.join(', ') || 'nobody',
  ];
}

async function outside(perform: Perform<Case, Report>): Promise<boolean> {
  const roles = argsOf('roles', values.roles, [...ROLES, 'all']);
  const cases = argsOf('faults', values.faults, SICKNESS_NAMES)
    .flatMap((sickness) => roles.map((role) => ({ sickness, role })))
    .filter(({ sickness, role }) => role !== 'all' || sickness === 'fsync-200ms');
  const reports = new Map<Case, Report>();
  await sideBySide(cases, wholeOf('clusters', values.clusters), (one) =>
    perform(one, (report) => {
      reports.set(one, report);
      const kept = report.kept === undefined ? [] : [`kept: ${report.kept}`];
      console.log([rowOf(one, report).join(' | '), ...report.problems, ...kept].join('\n    '));
    }),
  );
  const rows = cases.map((one) =>
    rowOf(one, reports.get(one) ?? { problems: ['no report'], kept: undefined }),
  );
  const right = [...reports.values()].filter(({ problems }) => problems.length === 0).length;
  console.log(`\n${tableOf([HEAD, ...rows])}\n\nsick: ${shape}: ${right} of ${cases.length} rows are right`);
  return right === cases.length;
}

await runProgram({ outside, inside });
