/** No input ends a server on a small machine. `npm run nemesis -- memory` sends more series, with any seed. */
import { expect } from 'chai';

import { MemoryTrial, seriesOf, type Setup } from '../../../nemesis/memory/trial.ts';
import { NODE_24 } from '../../../support/processes/node-24.ts';
import { inTurn, withSeeds } from '../../../support/seeds.ts';

const ALONE = { machines: 1, clients: 1, hasFullIndexes: false };

/** Sends one series each of one in `parts` of the families. */
function survives(setup: Setup, parts: number, only?: RegExp): Mocha.AsyncFunc {
  return async function () {
    const trial = new MemoryTrial(setup);
    const outcomes = new Set<string>();
    try {
      const all = seriesOf(trial.random, { series: 1, commands: 2, only });
      for (const series of inTurn(setup.seed, all, parts)) {
        const result = await trial.run(series);
        expect(result.failure, result.title).to.equal(undefined);
        for (const outcome of result.outcomes) outcomes.add(outcome);
      }
    } finally {
      await trial.stop();
    }
    expect([...outcomes]).to.include.members(['served', 'refused']);
  };
}

describe('servers on small machines survive', () => {
  withSeeds('small machines', (seed) => {
    it('the families of commands in turn, with 512 MiB', survives({ ...ALONE, seed, mib: 512 }, 3));

    // Its heap is laid out differently.
    const hasNode24 = NODE_24 !== undefined;
    (hasNode24 ? it : it.skip)(
      `several clients beside full indexes, with 1 GiB and Node.js 24${hasNode24 ? '' : ' (NODE_24 is not set)'}`,
      survives(
        { seed, mib: 1_024, machines: 1, clients: 3, hasFullIndexes: true, node: NODE_24 },
        1,
        /^scripts that allocate|^large JSON documents: numbers|GET of 100 kB$/,
      ),
    );
  });
});
