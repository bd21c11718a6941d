/**
 * Named situations on real `piazza-server` with default options (`scenarios/`), each of which ends right or wrong, with the reason.
 *
 *   npm run nemesis -- scenarios [--only NAME,NAME] [--except NAME] [--shapes default,ring,raft] [--times 1] [--clusters 2] [--keep]
 *
 * Each has a new cluster. One that ends wrong keeps its logs and directories; with `--keep` the others keep their logs. `--list` names them.
 */
import { parseArgs } from 'node:util';

import { endText, Machines } from './machines.ts';
import { messageOf, secondsText, SHAPE_NAMES, type ShapeName, SHAPES, wholeOf, argsOf } from './options.ts';
import { type Perform, type Room, runProgram, sideBySide } from './rooms.ts';
import { clockScenarios } from './scenarios/clock.ts';
import { damageScenarios } from './scenarios/damage.ts';
import { loadScenarios } from './scenarios/load.ts';
import { operationScenarios } from './scenarios/operation.ts';
import type { Scenario } from './scenarios/scenario.ts';
import { sicknessScenarios } from './scenarios/sickness.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    except: { type: 'string' },
    shapes: { type: 'string' },
    times: { type: 'string', default: '1' },
    clusters: { type: 'string', default: '1' },
    keep: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
  },
});

const SCENARIOS = [
  ...damageScenarios,
  ...clockScenarios,
  ...sicknessScenarios,
  ...operationScenarios,
  ...loadScenarios,
];
const NAMES = SCENARIOS.map(({ name }) => name);

interface Task {
  readonly name: string;
  readonly shape: ShapeName;
}

interface Report {
  readonly isRight: boolean;
  readonly text: string;
  readonly kept: string | undefined;
}

const scenarioOf = ({ name }: Task): Scenario => SCENARIOS[NAMES.indexOf(name)] as Scenario; // Tasks have these names.

async function play(scenario: Scenario, machines: Machines): Promise<string> {
  if (scenario.startsThem !== true) {
    machines.start();
    await machines.untilSafe();
  }
  return scenario.play(machines);
}

async function inside(task: Task, room: Room<Report>): Promise<void> {
  const scenario = scenarioOf(task);
  const machines = await Machines.prepare(room.dir, { options: SHAPES[task.shape], ...scenario.setup });
  const { isRight, text } = await play(scenario, machines).then(
    (seen) => ({ isRight: true, text: seen }),
    (error: unknown) => ({ isRight: false, text: messageOf(error) }),
  );
  machines.tell(text);
  const ends = machines.exits.map((exit) => `${exit.id} ended with ${endText(exit)}`);
  const isKept = !isRight || values.keep;
  const kept = isKept
    ? await machines.keep(`${task.name}-${task.shape}`, isRight ? 'logs' : 'all')
    : undefined;
  await room.report({ isRight, text: [text, ...new Set(ends)].join('; '), kept });
}

function tasksAsked(): readonly Task[] {
  const left = values.except === undefined ? [] : argsOf('except', values.except, NAMES);
  const names = argsOf('only', values.only, NAMES).filter((name) => !left.includes(name));
  return argsOf('shapes', values.shapes, SHAPE_NAMES)
    .flatMap((shape) => names.map((name) => ({ name, shape })))
    .filter((task) => task.shape === 'default' || scenarioOf(task).isForEveryShape === true)
    .flatMap((task) => Array.from({ length: wholeOf('times', values.times) }, () => task));
}

async function outside(perform: Perform<Task, Report>): Promise<boolean> {
  const tasks = tasksAsked();
  let right = 0;
  const work = (task: Task): Promise<void> => {
    const began = performance.now();
    return perform(task, ({ isRight, text, kept }) => {
      right += Number(isRight);
      const took = secondsText(performance.now() - began).padStart(7);
      console.log(
        `${isRight ? 'right' : 'WRONG'} ${task.name.padEnd(32)} ${task.shape.padEnd(7)} ${took}  ${text}`,
      );
      if (kept !== undefined) console.log(`      kept: ${kept}`);
    });
  };
  const isAlone = (task: Task): boolean => scenarioOf(task).isAlone === true;
  await sideBySide(
    tasks.filter((task) => !isAlone(task)),
    wholeOf('clusters', values.clusters),
    work,
  );
  await sideBySide(tasks.filter(isAlone), 1, work);
  console.log(`scenarios: ${right} of ${tasks.length} are right`);
  return right === tasks.length;
}

if (values.list) console.log(NAMES.join('\n'));
else await runProgram({ outside, inside });
