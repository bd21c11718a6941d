import { expect } from 'chai';

import { lossEpochOf } from '../../../src/common/view.ts';
import { resolve } from '../../../src/common/config/resolve.ts';
import { journalOfStart } from '../../../src/coordination/io/journal-store.ts';

const { config } = resolve('coordination-server', { commandLine: {}, env: {} });
const TAKEOVER = { areOptionsNew: false, isForced: false, warn: expect.fail };

const settingsAfter = (replicas: number, options: object) =>
  journalOfStart(
    journalOfStart(undefined, { ...config, replicas }, TAKEOVER),
    { ...config, ...options },
    TAKEOVER,
  ).settings;

describe('a server that founds a cluster', () => {
  it('takes maxmemory from its options, also if CONFIG REWRITE has written them', () => {
    const { users } = journalOfStart(undefined, { ...config, maxmemoryBytes: 100 }, TAKEOVER);
    expect(users?.maxmemory?.bytes).to.equal(100);
  });
});

describe('a server that takes over', () => {
  it('gives a single machine that has grown to three its replicas', () => {
    expect(settingsAfter(1, { replicas: 3, membersMin: 2 })).to.include({ replicas: 3, membersMinDue: 2 });
  });

  it('gives out no epoch that lost voters may have used, if its quorum was forced', () => {
    const known = journalOfStart(undefined, config, TAKEOVER);
    const { lastNumber, lostEpochs } = journalOfStart(known, config, { ...TAKEOVER, isForced: true });
    expect(lastNumber).to.be.at.least(1_000_000);
    expect([lastNumber + 9, 9].map((epoch) => lossEpochOf({ epoch }))).to.deep.equal([lastNumber, 0]);
    expect(lossEpochOf({ epoch: 2 ** 32 + 9 }), 'after a forfeit with raft').to.equal(2 ** 32);
    expect(lostEpochs).to.deep.equal([{ after: 0, before: lastNumber }]);
    expect(journalOfStart(known, config, TAKEOVER).lastNumber).to.equal(0);
  });

  it('keeps the replicas of a ring that does not follow its machines, also after an edit', () => {
    const edit = { ...TAKEOVER, areOptionsNew: true };
    for (const replicas of [2, 5]) {
      const { settings } = journalOfStart(
        journalOfStart(undefined, { ...config, replicas }, edit),
        config,
        edit,
      );
      expect([settings.replicas, settings.followsMachines]).to.deep.equal([replicas, undefined]);
    }
  });

  it('keeps what three machines have raised, unless an option or a forced quorum says otherwise', () => {
    const created = journalOfStart(undefined, config, TAKEOVER);
    expect(created.settings).to.include({ replicas: 2, followsMachines: true });
    const raised = { ...created, settings: { ...created.settings, replicas: 3, machinesMin: 2 } };
    const after = (options: object, start = {}) => {
      const { settings } = journalOfStart(raised, { ...config, ...options }, { ...TAKEOVER, ...start });
      return [settings.replicas, settings.followsMachines, settings.machinesMin];
    };
    expect(after({})).to.deep.equal([3, true, 2]);
    expect(after({ heartbeatMs: 100 }, { areOptionsNew: true })).to.deep.equal([3, true, 2]);
    expect(after({ replicas: 2 })).to.deep.equal([2, undefined, 2]);
    expect(after({ minCopies: 1 })).to.deep.equal([3, true, undefined]);
    expect(after({}, { isForced: true })).to.deep.equal([3, true, undefined]);
  });

  it('changes no other number of replicas', () => {
    expect(settingsAfter(2, { replicas: 3, membersMin: 2 }).replicas).to.equal(2);
    expect(settingsAfter(1, { replicas: 3 }).replicas).to.equal(1);
  });
});
