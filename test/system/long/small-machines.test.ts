/** No input ends a server on a small machine. `npm run nemesis -- memory` sends more series, with any seed. */
import { expect } from 'chai';

import { MemoryTrial, seriesOf, type Setup } from '../../nemesis/memory/trial.ts';

const ALONE = { machines: 1, clients: 1, hasFullIndexes: false };

function survives(title: string, setup: Setup, only?: RegExp): void {
  it(title, async function () {
    this.timeout(900_000);
    const trial = new MemoryTrial(setup);
    const outcomes = new Set<string>();
    try {
      for (const series of seriesOf(trial.random, { series: 1, commands: 2, only })) {
        const result = await trial.run(series);
        expect(result.failure, result.title).to.equal(undefined);
        for (const outcome of result.outcomes) outcomes.add(outcome);
      }
    } finally {
      await trial.stop();
    }
    expect([...outcomes]).to.include.members(['served', 'refused']);
  });
}

describe('servers on small machines', () => {
  survives('survive every family of commands with 512 MiB', { ...ALONE, seed: 1, mib: 512 });
});
