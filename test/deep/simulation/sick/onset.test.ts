/** Each sickness at the owner of three machines. `npm run sim -- --sick` tries other roles, shapes and replications. */
import { expect } from 'chai';

import { attempt, complaintOf } from '../../../simulation/trial.ts';
import { type Sickness, SICKNESSES } from '../../../simulation/sick/kinds.ts';
import { sickPlanOf } from '../../../simulation/sick/plan.ts';

const ONE_REDIS = { servers: 3, slaves: 3, partitions: 1, replication: 'successor' } as const;

const IN_ONE_RUN = 3;

describe('three machines, of which the owner is sick', () => {
  for (let from = 0; from < SICKNESSES.length; from += IN_ONE_RUN) {
    const kinds = SICKNESSES.slice(from, from + IN_ONE_RUN);
    it(`go on, and take it back: ${kinds.join(', ')}`, () => {
      const sicknesses = kinds.map((kind): Sickness => ({ kind, role: 'owner', ms: 4_000 }));
      const outcome = attempt({ ...sickPlanOf(1, { ...ONE_REDIS, clients: ['gateway'] }), sicknesses });
      expect(complaintOf(outcome)).to.equal(undefined);
      expect(outcome.situations).to.include.members(kinds);
    });
  }
});
