/** What may not be taken for another history. The simulation has the real ones (`simulation/reverts.ts`). */
import { expect } from 'chai';

import { epoch } from '../../../src/common/ids.ts';
import { after } from '../../../src/common/time.ts';
import { letDepartedGo } from '../../../src/coordination/membership/departed.ts';
import { founded, obey, start } from '../../support/fakes/coordinator-bench.ts';
import { configuration, P } from '../../support/fakes/slave-bench.ts';

describe('a slave with data that the journal does not know of', () => {
  const claimOf = (name: string) => ({
    epoch: epoch(3),
    adopted: [{ partition: P, configuration: configuration(3, name), committed: 9 }],
  });

  it('is refused for good while a member is there', () => {
    const { bench, roles } = founded('abc');
    start(bench, roles[2], claimOf(roles[2]));
    expect(bench.lastSent(roles[2], 'refused')).to.include({ isFinal: true, hasOtherHistory: true });
    expect(bench.of('stop')).to.deep.equal([]);
  });

  it('is not forgotten by itself, as other dead slaves are after a day', () => {
    const { bench, roles } = founded('abc');
    bench.kill(roles[2]);
    obey(bench, 2_000);
    start(bench, roles[2], claimOf(roles[2]));
    bench.persist();
    for (const { state, now } of [bench, bench.restart()]) {
      const later = { ...state, now: after(now, 25 * 3_600_000) };
      letDepartedGo(later);
      expect(later.view.slaves.get(roles[2])).to.include({ stage: 'dead', hasOtherHistory: true });
      expect(later.parting.size).to.equal(0);
    }
  });

  it('stops a coordination server that no member confirms, whose journal may be an old copy', () => {
    const { bench: before, roles } = founded('abc');
    const bench = before.restart();
    start(bench, roles[2], claimOf(roles[2]));
    expect([bench.of('stop').length, bench.sent(roles[2], 'refused')]).to.deep.equal([1, []]);
  });

  it('is judged by what it had before a forfeit neither then nor later', () => {
    const { bench, roles } = founded('abc');
    const adopted = [{ partition: P, configuration: bench.configuration, committed: 1_000 }];
    for (const name of roles.slice(0, 2)) bench.kill(name);
    obey(bench, 2_000);
    expect(bench.order({ kind: 'forfeit', partitions: [P] })).to.equal('taken');
    obey(bench, 1_000);
    start(bench, roles[0], { adopted });
    obey(bench, 5_000);
    expect(bench.members).to.include(roles[0]);
    bench.says(roles[0], { kind: 'step-down' });
    obey(bench, 5_000);
    expect([bench.members, bench.sent(roles[0], 'refused')]).to.deep.equal([roles[2], []]);
  });
});
