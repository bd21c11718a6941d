/** Every kind of simulation, with seeds that no earlier source has tried. */
import { expect } from 'chai';

import { bundledProgram } from '../../../support/processes/bundled-program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';
import { withSeeds } from '../../../support/seeds.ts';
import { SIMULATING_NODE } from '../../../support/v8-options.ts';

const simulator = await bundledProgram('test/simulation/run.ts');

const COUNTS = {
  '': 3,
  '--sick': 1,
  '--store': 100,
  '--elections': 20,
  '--reverts': 2,
  '--waits': 2,
  '--search': 2,
  '--ring-search': 2,
  '--transactions': 12,
  '--users': 3,
};

describe('the simulation', () => {
  for (const [kind, count] of Object.entries(COUNTS))
    withSeeds(`sim ${kind}`.trim(), (seed) => {
      const words = `--seed ${seed} --count ${count} ${kind}`.trim();
      it(`passes: npm run sim -- ${words}`, async () => {
        const [node, ...options] = SIMULATING_NODE;
        const said = await toolOutput(node, [...options, simulator, ...words.split(' ')]);
        expect(said).to.match(/^[1-9]\d* passed, 0 failed/m);
      });
    });
});
