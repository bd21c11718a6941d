/** The time of the last backup is in the journal. */
import { expect } from 'chai';

import { isOfJournal } from '../../../src/common/journal/keeper.ts';
import { backupChange } from '../../../src/coordination/journal.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { founded, WALL_AT_ZERO } from '../../support/fakes/coordinator-bench.ts';

describe('the time of the last backup', () => {
  it('is shown once it is durable, and after a restart', () => {
    const { bench } = founded('ab');
    expect(bench.order({ kind: 'backup-done' })).to.equal('taken');
    expect(statusOf(bench.state).lastBackupAt).to.equal(0);
    bench.persist();
    expect(statusOf(bench.state).lastBackupAt).to.equal(WALL_AT_ZERO + bench.now);
    expect(statusOf(bench.restart().state).lastBackupAt).to.equal(WALL_AT_ZERO + bench.now);
  });

  it('is among the records that every keeper copies', () => {
    expect(isOfJournal(backupChange(1))).to.equal(true);
  });
});
