import { expect } from 'chai';

import { isLostEpoch } from '../../../src/common/metadata-log/forced-quorum.ts';
import { beyondAllVersions, beyondLostEpochs } from '../../../src/coordination/election/forced-metadata.ts';

const WALL_MS = 1_800_000_000_000;

const snapshotOf = (replication: string) => ({ settings: { replication }, lastNumber: 10 });

describe('the metadata log of a forced quorum', () => {
  it('skips the epochs after its last, and remembers those that it skipped before', () => {
    const once = beyondLostEpochs(snapshotOf('successor'), WALL_MS);
    const twice = beyondLostEpochs(once, WALL_MS);
    const epochs = [10, 11, once.lastNumber, once.lastNumber + 1, twice.lastNumber];
    expect(epochs.filter((one) => isLostEpoch(twice.lostEpochs, one))).to.deep.equal([
      11,
      once.lastNumber + 1,
    ]);
  });

  it('skips no epoch with raft', () => {
    expect(beyondLostEpochs(snapshotOf('raft'), WALL_MS)).to.deep.equal(snapshotOf('raft'));
  });

  it('gives the users a later version, also if the clock has gone back', () => {
    const once = beyondAllVersions(undefined, WALL_MS);
    expect([once.version, beyondAllVersions(once, 0).version]).to.deep.equal([WALL_MS, WALL_MS + 1]);
  });
});
