import { expect } from 'chai';

import { toolOutput } from '../../../support/processes/tools.ts';

describe('the simulation', () => {
  it('finds a sample of the mutations that name no test', async () => {
    const hunt = ['--import', 'tsx', 'test/planted/hunt.ts', '--sample', '--by-seeds'];
    expect(await toolOutput(process.execPath, hunt, { withinMs: 0 })).to.match(/^[1-9]\d* passed, 0 failed/m);
  });
});
