import { expect } from 'chai';

import { failureOf } from './trial.ts';

describe('passwords in a simulation of commands, rewrites, edits, late joins and restarts', function () {
  this.timeout(120_000);

  it("work only if an operator's last word allows it", () => {
    for (let seed = 1; seed <= 100; seed += 1) {
      const failure = failureOf(seed);
      expect(failure, failure).to.equal(undefined);
    }
  });
});
