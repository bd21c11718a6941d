/**
 * One sickness of one machine, as the clients of the others feel it.
 *
 *     ├ warm ┼─ before ─┼────── sick, 15 s ──┬─ after ─┼ doctor ┼─ well again ─► safe ─► every write is there
 */
import { pause } from '../../support/processes/program.ts';
import type { Server } from '../server.ts';
import { sicknesses, type SicknessName } from '../sicknesses.ts';
import { machineIn, type Role } from './failovers.ts';
import type { Machines, Setup } from './machines.ts';
import { Observer } from './observer.ts';
import { messageOf, secondsText } from './options.ts';
import { Writers } from './writers.ts';

export interface Case {
  readonly sickness: SicknessName;
  /** `all`: every machine has it, so none may go. */
  readonly role: Role | 'all';
}

export interface Measures {
  readonly victim: string;
  readonly pauseMs: number;
  readonly errors: readonly string[];
  readonly rateBefore: number;
  readonly rateAfter: number;
  readonly status: readonly string[];
  readonly doctor: readonly string[];
  readonly changes: number;
  readonly deaths: number;
  /** After the sickness has ended; undefined: never. */
  readonly safeMs: number | undefined;
  readonly problems: readonly string[];
}

const WARM_MS = 1_500;
const RATE_MS = 3_000;
const SICK_MS = 15_000;
const PAUSE_MS_MAX = 5_000;

/** A machine that was sick is on probation for a while. */
const SAFE_MS = 120_000;

/** It may be tried once more. */
const DEATHS_MAX = 2;

export const diskFor = ({ sickness }: Case): NonNullable<Setup['disk']> =>
  sicknesses[sickness].takes === 'small-disk' ? 'tmpfs' : 'plain';

/** The cluster is safe at the start. */
export async function measure(machines: Machines, { sickness, role }: Case): Promise<Measures> {
  const victim = role === 'all' ? undefined : await machineIn(machines, role);
  const sound = victim === undefined ? machines.othersThan() : machines.othersThan(victim);
  const writers = new Writers(sound);
  const observer = new Observer(machines, sound[0]);
  await pause(WARM_MS + RATE_MS);
  const wellUntil = performance.now();
  const struck = victim === undefined ? sound : [victim];
  machines.tell(`${sickness} at ${struck.map(({ id }) => id).join(', ')}`);
  const heals = await Promise.all(struck.map(({ id }) => sicknesses[sickness].strike(machines, id)));
  await pause(SICK_MS);
  const end = performance.now();
  const [doctor] = await Promise.all([observer.doctor(), observer.stop()]);
  for (const heal of heals) await heal();
  machines.tell('well again');
  const { safeMs, trouble } = await recovery(machines, writers);
  const deaths = await observer.deaths();
  const measures = {
    victim: victim?.id ?? 'all',
    pauseMs: writers.pauseBetween(wellUntil, end),
    errors: writers.failuresBetween(wellUntil, Infinity),
    rateBefore: writers.rateBetween(wellUntil - RATE_MS, wellUntil),
    rateAfter: writers.rateBetween(end - RATE_MS, end),
    status: [...observer.blamed],
    doctor,
    changes: observer.changes,
    deaths: deaths.length,
    safeMs,
  };
  const problems = [
    ...ofService(measures, victim !== undefined),
    ...ofSound(measures, sound, [...observer.removed, ...deaths]),
    ...(victim === undefined ? [] : ofVictim(measures, victim, observer)),
    ...trouble,
  ];
  return { problems, ...measures };
}

/** The writers go on meanwhile: the return of the machine must not cost them an error either. */
async function recovery(
  machines: Machines,
  writers: Writers,
): Promise<{ safeMs: number | undefined; trouble: readonly string[] }> {
  const began = performance.now();
  let safeMs: number | undefined;
  try {
    await machines
      .untilSafe(SAFE_MS)
      .then(() => (safeMs = performance.now() - began))
      .finally(() => writers.stop());
    await writers.audit(machines.othersThan()[0]);
    return { safeMs, trouble: [] };
  } catch (error) {
    return { safeMs, trouble: [messageOf(error)] };
  }
}

type Figures = Omit<Measures, 'problems'>;

const those = (checks: readonly (readonly [boolean, string])[]): readonly string[] =>
  checks.filter(([isSo]) => isSo).map(([, text]) => text);

const ofService = (
  { pauseMs, errors, rateBefore, rateAfter }: Figures,
  canBeFast: boolean,
): readonly string[] =>
  those([
    [pauseMs > PAUSE_MS_MAX, `a pause of ${secondsText(pauseMs)}`],
    [errors.length > 0, `clients heard ${errors.join(', ')}`],
    [
      canBeFast && rateAfter < rateBefore / 2,
      `${Math.round(rateAfter)} writes a second after ${Math.round(rateBefore)}`,
    ],
  ]);

const names = (blames: readonly string[], { id }: Server): boolean =>
  blames.some((one) => one.startsWith(`${id} `));

function ofSound(
  { status, victim, changes }: Figures,
  sound: readonly Server[],
  gone: readonly Server[],
): readonly string[] {
  return those([
    ...sound.map((server) => [gone.includes(server), `${server.id} had to go`] as const),
    ...sound.map((server) => [names(status, server), `the status blames ${server.id}`] as const),
    [victim === 'all' && changes > 0, 'the members changed'],
  ]);
}

const ofVictim = (
  { status, doctor, deaths }: Figures,
  victim: Server,
  { masters, leader }: Observer,
): readonly string[] =>
  those([
    [masters.includes(victim), 'it is still master'],
    [leader === victim, 'it still leads'],
    [deaths > DEATHS_MAX, `declared dead ${deaths} times`],
    [!names(status, victim), 'the status does not name it'],
    [!names(doctor, victim), 'doctor does not name it'],
  ]);
