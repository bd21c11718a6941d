/** A machine whose network or disk is sick: `OK` must still outlive the loss of any one machine, and the others must go on. */
import { pause } from '../../../support/processes/program.ts';
import { delayFlushes } from '../../flushes.ts';
import { sicknesses } from '../../sicknesses.ts';
import { machineIn } from '../failovers.ts';
import { secondsText } from '../options.ts';
import { ask, insist } from '../pipeline.ts';
import { type Case, diskFor, measure } from '../sick-round.ts';
import { Writers } from '../writers.ts';
import { demand, type Scenario } from './scenario.ts';

/** Several failovers fit into that. */
const SICK_MS = 8_000;

/** Long enough for a slave to be declared dead. With a disk that hangs for good, there would be no quorum to do that. */
const STALL_MS = 1_500;

const leaderWithoutUdp: Scenario = {
  name: 'leader-without-udp-dies',
  isForEveryShape: true,
  play: async (machines) => {
    const leader = await machineIn(machines, 'leader');
    const writers = new Writers(machines.servers);
    await sicknesses['no-udp'].strike(machines, leader.id);
    await pause(SICK_MS);
    await machines.kill([leader]);
    await writers.stop();
    await writers.audit(machines.othersThan(leader)[0]);
    return `the other two have all ${writers.acknowledged.size} acknowledged writes`;
  },
};

const lastDisk: Scenario = {
  name: 'one-down-and-one-stalled',
  isForEveryShape: true,
  play: async (machines) => {
    const [master] = await machines.membersOf('key');
    const [down] = machines.othersThan(master);
    const [stalled] = machines.othersThan(master, down);
    await machines.kill([down]);
    await insist(master.spec, [['SET', 'key', 'on two disks']]);
    const heal = delayFlushes(machines.dir, stalled.id, STALL_MS);
    const codes = new Set<string>();
    for (const end = performance.now() + 2 * SICK_MS; performance.now() < end; await pause(100)) {
      const began = performance.now();
      const heard = await ask(master.spec, 'SET', 'key', 'other');
      const isEarly = performance.now() - began < STALL_MS / 2;
      demand(heard.kind !== 'answer' || !isEarly, 'SET says OK before a second disk can have it');
      codes.add(heard.kind === 'answer' ? 'a late OK' : (/^[A-Z]{3,}/.exec(heard.why)?.[0] ?? heard.why));
    }
    heal();
    await insist(master.spec, [['SET', 'key', 'on two disks again']]);
    return `SET gets ${[...codes].join(', ')}, and OK when the disk is back`;
  },
};

const felt = (one: Case): Scenario => ({
  name: `${one.sickness}-at-${one.role === 'both' ? 'leading-master' : one.role}`,
  setup: { disk: diskFor(one) },
  play: async (machines) => {
    const { problems, pauseMs, rateBefore, rateAfter, status } = await measure(machines, one);
    demand(problems.length === 0, problems.join('; '));
    return `a pause of ${secondsText(pauseMs)}, ${Math.round(rateAfter)} writes a second after ${Math.round(rateBefore)}; ${status.join(', ')}`;
  },
});

export const sicknessScenarios: readonly Scenario[] = [
  leaderWithoutUdp,
  lastDisk,
  felt({ sickness: 'nearly-full', role: 'master' }),
  felt({ sickness: 'large-packets', role: 'both' }),
  felt({ sickness: 'loss-out', role: 'master' }),
  felt({ sickness: 'fsync-200ms', role: 'follower' }),
  felt({ sickness: 'fsync-200ms', role: 'master' }),
  felt({ sickness: 'fsync-hangs', role: 'follower' }),
  felt({ sickness: 'fsync-5s', role: 'follower' }),
  felt({ sickness: 'full', role: 'follower' }),
  felt({ sickness: 'fsync-hangs', role: 'master' }),
];
