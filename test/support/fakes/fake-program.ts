/**
 * A program that does nothing but live, by the rules of `runProgram`: for tests of signals, ends and parents.
 *
 * Its one argument says how it behaves; it prints `started`, and `stopped` with the reason when it was stopped.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { argv } from 'node:process';

import { createLog } from '../../../src/common/io/log.ts';
import { type Ending, runProgram, say, type Untimed } from '../../../src/common/io/process.ts';
import { hasRestarted } from '../../../src/common/io/restart.ts';
import { Bug } from '../../../src/common/invariant.ts';

const behaviour = argv[2] ?? 'live';
const log = createLog({ format: 'text', level: 'info' });

/** Something that goes wrong or ends a moment after the start. */
function afterStart(ending: Ending): void {
  switch (behaviour) {
    case 'bug':
      setImmediate(() => {
        throw new Bug('two and two are four');
      });
      break;
    case 'rejection':
      void Promise.reject(new Error('nobody looked'));
      break;
    case 'end':
      ending.end('it was drained', 0);
      break;
    case 'end later':
      setImmediate(() => ending.end('it has run', 0));
      break;
    case 'restart':
      if (hasRestarted())
        say(`again as ${process.pid}: ${readFileSync(0, 'utf8')}, ${process.env['KEPT'] ?? ''}`);
      else ending.restart('it wants to');
      break;
    case 'restart always':
      ending.restart('it wants to');
      break;
    case 'fail':
      ending.fail('the disk is full:\nmake room');
  }
}

async function stop(why: string, untimed: Untimed): Promise<void> {
  say(`stopped: ${why}`);
  if (behaviour === 'saving') {
    await untimed(new Promise((resolve) => setTimeout(resolve, 1_000)));
    say('saved');
    await new Promise(() => undefined);
  }
  if (behaviour === 'slow') await new Promise(() => undefined);
  if (behaviour === 'signalled twice') {
    process.kill(process.pid, 'SIGINT');
    await once(process, 'SIGINT');
    // The stop outlasts the two seconds after which a further signal would end it.
    await new Promise((resolve) => setTimeout(resolve, 2_500));
  }
}

runProgram({
  name: 'fake',
  log,
  // The timeout of the stop that saves is 200 ms. No other stop may meet its timeout.
  stopMs: behaviour === 'saving' ? -7_800 : 120_000,
  inheritance: { input: Buffer.from('its input'), env: { KEPT: 'its variable' } },
  start: async (ending) => {
    if (behaviour === 'no start') throw new Error('port 7000 is already in use: choose another');
    setInterval(() => undefined, 1_000);
    say('started');
    afterStart(ending);
    return { stop };
  },
});
