/**
 * Short runs of the nemesis: servers are killed, paused and cut off while clients write down what they see.
 *
 * The seed chooses the schedule, the protocol beside the default one, and the number of coordination servers.
 */
import { expect } from 'chai';

import { bundledProgram } from '../../../support/processes/bundled-program.ts';
import { runTool } from '../../../support/processes/tools.ts';
import { DEFAULT_PROTOCOL, otherProtocolsInTurn } from '../../../support/protocols.ts';
import { withSeeds } from '../../../support/seeds.ts';

const nemesis = await bundledProgram('test/nemesis/run.ts');

/** The length of the schedule. Its first fault is made however slow the machine is. */
const SECONDS = 7;

describe('a cluster under attack', () => {
  withSeeds('nemesis', (seed) => {
    for (const [at, replication] of [DEFAULT_PROTOCOL, ...otherProtocolsInTurn(seed)].entries()) {
      // The remainder of the seed has chosen the protocol, which must meet every number of servers.
      const servers = 1 + ((Math.floor(seed / 3) + at) % 3);
      it(`shows its clients nothing that could not be, and is whole afterwards, with ${replication} and ${servers} coordination servers`, async () => {
        const options = [
          '--seconds',
          `${SECONDS}`,
          '--seed',
          `${seed}`,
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
        const { status, out, err } = await runTool(process.execPath, [nemesis, ...options], { withinMs: 0 });
        expect(status, `seed ${seed}\n${out}${err}`).to.equal(0);
        expect(out).to.match(/^faults made:\n {2}[a-z]/m);
      });
    }
  });
});
