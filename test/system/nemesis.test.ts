/**
 * Short runs of the nemesis: servers are killed, paused and cut off while clients write down what they see.
 *
 * Other chances each time, and so other schedules: the seed is in the message, and NEMESIS_SEED takes it again. It also
 * chooses two of the protocols, since a run with each of them takes a minute, and how many coordination servers each has.
 */
import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { runTool } from '../support/processes/tools.ts';

const SECONDS = 7;

/** With every server starting slowly, and repair at its slowest. */
const BOUND_MS = 150_000;

const seed = process.env['NEMESIS_SEED'] ?? `${Date.now() % 1_000_000}`;

const isChosen = (_: unknown, index: number): boolean => (index + Number(seed)) % 2 === 0;

describe('a cluster under attack', function () {
  this.timeout(BOUND_MS + 10_000);

  for (const [at, replication] of REPLICATIONS.filter(isChosen).entries()) {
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
      const { status, out, err } = await runTool(
        process.execPath,
        ['--import', 'tsx', 'test/nemesis/run.ts', ...options],
        { withinMs: BOUND_MS },
      );
      expect(status, `seed ${seed}\n${out}${err}`).to.equal(0);
      expect(out).to.match(/^faults made:\n {2}[a-z]/m);
    });
  }
});
