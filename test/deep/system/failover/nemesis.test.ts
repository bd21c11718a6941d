/**
 * Short runs of the nemesis: servers are killed, paused and cut off while clients write down what they see.
 *
 * Other chances each time, and so other schedules: the seed is in the message, and NEMESIS_SEED takes it again. It also
 * chooses how many coordination servers each protocol has.
 */
import { expect } from 'chai';

import { REPLICATIONS } from '../../../../src/common/replication.ts';
import { bundledProgram } from '../../../support/processes/bundled-program.ts';
import { runTool } from '../../../support/processes/tools.ts';

const nemesis = await bundledProgram('test/nemesis/run.ts');

const SECONDS = 7;

/** With every server starting slowly, and repair at its slowest. */
const BOUND_MS = 150_000;

const seed = process.env['NEMESIS_SEED'] ?? `${Date.now() % 1_000_000}`;

describe('a cluster under attack', () => {
  for (const [at, replication] of REPLICATIONS.entries()) {
    const servers = 1 + ((Number(seed) + at) % 3);
    it(`shows its clients nothing that could not be, and is whole afterwards, with ${replication} and ${servers} coordination servers`, async () => {
      const options = [
        '--seconds',
        `${SECONDS}`,
        '--seed',
        seed,
        '--slaves',
        '4',
        '--faults',
        'kill,pause,cut',
        '--replication',
        replication,
        '--replicas',
        '3',
        '--servers',
        `${servers}`,
      ];
      const { status, out, err } = await runTool(process.execPath, [nemesis, ...options], {
        withinMs: BOUND_MS,
      });
      expect(status, `seed ${seed}\n${out}${err}`).to.equal(0);
      expect(out).to.match(/^faults made:\n {2}[a-z]/m);
    });
  }
});
