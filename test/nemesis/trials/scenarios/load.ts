/** Load that must not be taken for sickness. */
import { readFileSync } from 'node:fs';

import { decodeEvents } from '../../../../src/common/message/admin.ts';
import { pause } from '../../../support/processes/program.ts';
import { delayFlushes } from '../../flushes.ts';
import { secondsText } from '../options.ts';
import { insist } from '../pipeline.ts';
import { demand, type Scenario } from './scenario.ts';

const KEYS = 5_000_000;
const PIPELINE = 2_000;
const CONNECTIONS = 4;
const FLUSH_MS = 20;
const AWAY_MS = 120_000;
const RETURN_MS_MAX = 600_000;

const VALUE = 'v'.repeat(64);

const fill: Scenario = {
  name: 'fill-on-slow-disks',
  isAlone: true,
  play: async (machines) => {
    const [master, absent] = await machines.membersOf('key');
    for (const { id } of machines.servers) delayFlushes(machines.dir, id, FLUSH_MS);
    const load = { written: 0, isBack: false };
    // The keys are written again until the machine is back, so that it returns under the full load.
    const write = async (): Promise<void> => {
      while (load.written < KEYS || !load.isBack) {
        const from = (load.written += PIPELINE) - PIPELINE;
        const commands = Array.from({ length: PIPELINE }, (_, at) => [
          'SET',
          `key ${(from + at) % KEYS}`,
          VALUE,
        ]);
        await insist(master.spec, commands);
      }
    };
    const leave = async (): Promise<number> => {
      while (load.written < KEYS / 2) await pause(100);
      await machines.kill([absent]);
      await pause(AWAY_MS);
      const began = performance.now();
      machines.start([absent]);
      await machines.untilSafe(RETURN_MS_MAX);
      load.isBack = true;
      return performance.now() - began;
    };
    const [returnMs] = await Promise.all([leave(), ...Array.from({ length: CONNECTIONS }, write)]);
    await machines.untilSafe();
    const [keys, events] = await insist(master.spec, [['DBSIZE'], ['PIAZZA', 'EVENTS']]);
    demand(keys === KEYS, `there are ${JSON.stringify(keys)} keys`);
    const verdicts = decodeEvents(String(events)).filter(
      ({ kind }) => kind === 'sick' || kind === 'declared-dead',
    );
    const wrong = verdicts.filter(({ cause }) => cause !== 'exited').map(({ text }) => text);
    demand(wrong.length === 0 && machines.exits.length === 0, `false verdicts: ${wrong.join('; ')}`);
    const resyncs = readFileSync(master.spec.logFile, 'utf8').match(/(partial|full) resync/g) ?? [];
    return `${load.written} writes; the return took ${secondsText(returnMs)} (${resyncs.join(', ')})`;
  },
};

export const loadScenarios: readonly Scenario[] = [fill];
