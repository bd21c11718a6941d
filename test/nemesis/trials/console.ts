/**
 * Brings about a situation at three `piazza-server` (`situations.ts`), with the dashboard open in Chromium.
 *
 *   npm run nemesis -- console [--situations master-dead,oom] [--pictures FOLDER]
 *
 * Dashboard, `status` and `doctor` must all say what clients notice, the cause and what to do, and a write must fare as they say.
 * None of them, nor the events, may have another name for a machine than its address.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import type { Page } from 'playwright-core';

import { openBrowser, openPage } from '../../support/browser.ts';
import type { Server } from '../server.ts';
import { HTTP_PORT, Machines } from './machines.ts';
import { messageOf, argsOf } from './options.ts';
import { ask, insist } from './pipeline.ts';
import { type Perform, type Room, runProgram } from './rooms.ts';
import {
  type Cast,
  KEY,
  type Situation,
  SITUATION_NAMES,
  type SituationName,
  situations,
} from './situations.ts';

const { values } = parseArgs({ options: { situations: { type: 'string' }, pictures: { type: 'string' } } });

interface Report {
  readonly problem: string | undefined;
  readonly status: string;
}

const TOLD_MS = 30_000;

/** The id of a slave, the address of a coordination server, and the words of the ring. */
const OTHER_NAMES = /\S*(-6379|:16379)|\b(slave|standby|owner|partition)s?\b/i;

const nameOf = ({ spec }: Server): string => `${spec.host}:${spec.port}`;

/** The first lines of each: the word with what clients notice, the cause, and what to do. */
function patternOf({ condition, effect, culprit, advice }: Situation, cast: Cast): RegExp {
  const lines = `^${condition}\\s+${effect}\\.?\\n+(\\w+ +[\\w-]+: )?${culprit}.*\\n+( +\\S+ )?${advice}`;
  const named = lines
    .replaceAll('MASTER', nameOf(cast.master))
    .replaceAll('REPLICA', nameOf(cast.replica))
    .replaceAll('ASKED', nameOf(cast.asked));
  return new RegExp(named, 'i');
}

async function whyNotTold(situation: Situation, cast: Cast, page: Page): Promise<string | undefined> {
  const { machines, asked } = cast;
  // It also keeps the disks at work, so that a slow one is noticed.
  const write = JSON.stringify(await ask(asked.spec, 'SET', 'probe', 'x'.repeat(10_000)));
  if (!new RegExp(situation.write).test(write)) return `a write gets ${write}`;
  const pattern = patternOf(situation, cast);
  const banner = (await page.locator('.middle strong, .banner').allInnerTexts()).reverse().join(' ');
  if (!pattern.test(banner)) return `the dashboard says: ${banner}`;
  for (const command of ['status', 'doctor', 'events']) {
    const { out, err } = await machines.client(asked, command);
    if (command !== 'events' && !pattern.test(out)) return `${command} says: ${out}${err}`;
    if (OTHER_NAMES.test(out)) return `${command} has "${OTHER_NAMES.exec(out)?.[0]}": ${out}`;
  }
  const shown = await page.locator('body').innerText();
  return OTHER_NAMES.test(shown)
    ? `the dashboard has "${OTHER_NAMES.exec(shown)?.[0]}": ${shown}`
    : undefined;
}

async function inside(name: SituationName, room: Room<Report>): Promise<void> {
  const situation: Situation = situations[name];
  const machines = await Machines.prepare(room.dir, { options: [], ...situation });
  machines.start();
  const [browser] = await Promise.all([openBrowser(), machines.untilSafe()]);
  const [master] = await machines.membersOf(KEY);
  const [replica, asked = replica] = machines.othersThan(master);
  const cast = { machines, master, replica, asked };
  await insist(asked.spec, [['SET', KEY, '1000']]);
  const { page } = await openPage(browser, `http://${asked.spec.host}:${HTTP_PORT}/`);
  await page.locator('.middle strong', { hasText: 'healthy' }).waitFor();
  await situation.cause(cast);
  const problem = await machines
    .until('told', () => whyNotTold(situation, cast, page), TOLD_MS)
    .then(() => undefined, messageOf);
  if (values.pictures !== undefined) await page.screenshot({ path: join(values.pictures, `${name}.png`) });
  await browser.close();
  await room.report({
    problem,
    status: Buffer.from((await machines.client(asked, 'status')).out, 'latin1').toString(),
  });
}

async function outside(perform: Perform<SituationName, Report>): Promise<boolean> {
  const names = argsOf('situations', values.situations, SITUATION_NAMES);
  if (values.pictures !== undefined) mkdirSync(values.pictures, { recursive: true });
  let right = 0;
  for (const name of names)
    await perform(name, ({ problem, status }) => {
      right += Number(problem === undefined);
      console.log(`${name}: ${problem === undefined ? 'right' : `WRONG: ${problem}`}\n\n${status}`);
    });
  console.log(`console: ${right} of ${names.length} situations are right`);
  return right === names.length;
}

await runProgram({ outside, inside });
