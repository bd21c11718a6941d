/** The time of the last backup is in the metadata log. */
import { expect } from 'chai';

import { isOfMetadataLog } from '../../../src/common/metadata-log/voter.ts';
import { backupChange } from '../../../src/coordination/metadata-log.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { CLUSTER_ID, founded, WALL_AT_ZERO } from '../../support/fakes/coordinator-bench.ts';

describe('the time of the last backup', () => {
  it('is shown once it is durable, and after a restart', () => {
    const { bench } = founded('ab');
    expect(bench.order({ kind: 'backup-done' })).to.equal('taken');
    expect(statusOf(bench.state).lastBackupAt).to.equal(0);
    bench.persist();
    expect(statusOf(bench.state).lastBackupAt).to.equal(WALL_AT_ZERO + bench.now);
    expect(statusOf(bench.restart().state).lastBackupAt).to.equal(WALL_AT_ZERO + bench.now);
  });

  it('is among the records that every voter copies', () => {
    expect(isOfMetadataLog(backupChange(1))).to.equal(true);
  });
});

describe('the reports of archivers', () => {
  it('are shown at once, committed seldom, and forgotten on an order', () => {
    const { bench } = founded('ab');
    const upTo = WALL_AT_ZERO + bench.now - 2_000;
    for (const report of [{ upTo }, { upTo: upTo + 1_000 }, { upTo: 0 }])
      bench.order({ kind: 'archived', report: { cluster: CLUSTER_ID, ...report } });
    bench.persist();
    expect(statusOf(bench.state).archive).to.include({ upTo: upTo + 1_000 });
    const restarted = bench.restart();
    expect(statusOf(restarted.state).archive).to.include({ upTo });
    restarted.order({ kind: 'archived', report: undefined });
    restarted.persist();
    expect(statusOf(restarted.restart().state).archive).to.equal(undefined);
  });

  it('take back at once all that an emptied bucket had, unless a second archiver has come further', () => {
    const { bench } = founded('ab');
    const now = WALL_AT_ZERO + bench.now;
    const after = (...reports: readonly object[]): unknown => {
      for (const report of reports)
        bench.order({ kind: 'archived', report: { cluster: CLUSTER_ID, ...report } });
      const { upTo, gap } = statusOf(bench.state).archive;
      return { upTo, gap };
    };
    const from = now - 10_000;
    const withOldGap = { upTo: from, gap: { from: now - 60_000, to: now - 50_000 } };
    const emptied = { upTo: 0, gap: { from } };
    expect(after(withOldGap, emptied)).to.deep.equal(emptied);
    expect(after({ upTo: now }, emptied)).to.deep.equal({ upTo: now, gap: undefined });
  });

  it('name a gap in one event, and none that a second archiver covers', () => {
    const { bench } = founded('ab');
    const from = WALL_AT_ZERO + bench.now - 60_000;
    const gapAfter = (report: object): unknown => {
      bench.order({ kind: 'archived', report: { cluster: CLUSTER_ID, ...report } });
      return statusOf(bench.state).archive?.gap;
    };
    const open = { upTo: from, gap: { from } };
    expect([open, open, { upTo: from + 50_000 }, open].map(gapAfter)).to.deep.equal([
      { from },
      { from },
      undefined,
      undefined,
    ]);
    expect(bench.state.chronicle.events.filter(({ kind }) => kind === 'archive-gap')).to.have.length(1);
  });
});
