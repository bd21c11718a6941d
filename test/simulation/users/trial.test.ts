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

  it('end when edits have replaced them, also if the users in force are not the saved ones', () => {
    for (const failure of [1220, 1417, 1637, 2212, 2311].map(failureOf))
      expect(failure, failure).to.equal(undefined);
  });
});
