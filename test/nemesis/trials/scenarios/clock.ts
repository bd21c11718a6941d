/** A machine that starts with a wrong clock, and is then given every chance to become master. */
import { needs, wrongClock } from '../../faults/clock.ts';
import type { Server } from '../../server.ts';
import { existsSync } from 'node:fs';
import type { Machines } from '../machines.ts';
import { askAll, insist } from '../pipeline.ts';
import { demand, type Scenario } from './scenario.ts';

const HOUR_S = 3_600;
const DAY_S = 24 * HOUR_S;

const keysOf = (name: string, count = 1_000): readonly string[] =>
  Array.from({ length: count }, (_, at) => `${name}:${at}`);

const SESSIONS = keysOf('session');

/** Enough for each machine of a ring to own some. */
const SOME = 20;

const OFF_MS_MAX = 60_000;
const SWEPT_MS = 10_000;

/** Each of the sound machines is killed when it is master, and once more for the case that they take turns. */
const FAILOVERS = 3;

/** `/safez` may refuse such a cluster. */
function untilAllHoldData(machines: Machines, at: Server): Promise<void> {
  return machines.until('healthy', async () => {
    const status = await machines.statusAt(at);
    const holders = status?.slaves.filter(
      ({ state, own, previous }) => state === 'alive' && own.partitions + previous.partitions > 0,
    );
    const isWhole = status?.state === 'healthy' && holders?.length === machines.servers.length;
    return isWhole && status.journal?.away === 0 ? undefined : `it is ${status?.state}`;
  });
}

async function auditTimes({ spec }: Server, name: string): Promise<void> {
  const found = await insist(
    spec,
    [...SESSIONS, 'lock'].map((key) => ['EXISTS', key]),
  );
  const gone = found.filter((count) => count !== 1).length;
  demand(gone === 0, `${gone} of ${found.length} keys with a time to live are gone`);
  const at = `${Math.floor(Date.now() / 1_000) + 600}`;
  const timed = keysOf(`timed:${name}`, SOME);
  await insist(
    spec,
    timed.map((key) => ['SET', key, '1', 'EXAT', at]),
  );
  for (const left of await insist(
    spec,
    timed.map((key) => ['TTL', key]),
  ))
    demand(Math.abs(Number(left) - 600) * 1_000 < OFF_MS_MAX, `EXAT in 600 s gives a TTL of ${left}`);
  for (const id of await insist(
    spec,
    keysOf('stream', SOME).map((key) => ['XADD', key, '*', 'a', '1']),
  ))
    demand(
      Math.abs(Number.parseInt(String(id)) - Date.now()) < OFF_MS_MAX,
      `a new entry of a stream has the id ${id}`,
    );
}

async function auditSweep(machines: Machines, { spec }: Server): Promise<void> {
  const [before] = await insist(spec, [['DBSIZE']]);
  await insist(
    spec,
    keysOf('brief').map((key) => ['SET', key, '1', 'PX', '100']),
  );
  const whyNot = async (): Promise<string | undefined> => {
    const [heard] = await askAll(spec, [['DBSIZE']]);
    return heard?.kind === 'answer' && heard.answer === before
      ? undefined
      : `DBSIZE is ${JSON.stringify(heard)}, and was ${before}`;
  };
  await machines.until('swept', whyNot, SWEPT_MS);
}

async function auditTime({ spec }: Server): Promise<void> {
  const [time] = await insist(spec, [['TIME']]);
  const offS = Number(String(time).split(',')[0]) - Date.now() / 1_000;
  demand(Math.abs(offS) < 60, `TIME is off by ${Math.round(offS)} s`);
}

const clock = (name: string, seconds: number): Scenario => ({
  name,
  isForEveryShape: true,
  play: async (machines) => {
    const lacking = needs({ hasFile: existsSync });
    if (lacking !== undefined) throw new Error(lacking);
    const [first, victim = machines.othersThan(first)[0]] = await machines.membersOf('lock');
    const lives = (at: number): string => `${at % 2 === 0 ? HOUR_S / 2 : 30 * DAY_S}`;
    await insist(
      first.spec,
      [...SESSIONS, 'lock'].map((key, at) => ['SET', key, '1', 'EX', lives(at)]),
    );
    const restart = async (environment: NodeJS.ProcessEnv): Promise<void> => {
      await machines.stop(victim);
      victim.wear(environment);
      machines.start();
    };
    await restart(wrongClock(seconds));
    await victim.served(OFF_MS_MAX);
    let wasMaster = false;
    for (let turn = 0; turn < FAILOVERS && !wasMaster; turn += 1) {
      await untilAllHoldData(machines, victim);
      const [master] = await machines.membersOf('lock');
      if (master !== victim) await machines.kill([master]);
      wasMaster = (await machines.membersOf('lock'))[0] === victim;
      await auditTimes(victim, `${turn}`);
      await auditTime(victim);
      machines.start();
    }
    await untilAllHoldData(machines, victim);
    await restart({});
    await machines.untilSafe();
    await auditTimes(victim, 'corrected');
    await auditSweep(machines, victim);
    return `it ${wasMaster ? 'became' : 'never became'} master; times to live, ids of streams and the sweep are right`;
  },
});

export const clockScenarios: readonly Scenario[] = [
  clock('clock-a-year-ahead', 365 * DAY_S),
  clock('clock-an-hour-behind', -HOUR_S),
];
