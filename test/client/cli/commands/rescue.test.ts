import { expect } from 'chai';

import { localTime } from '../../../../src/client/cli/format/event-text.ts';
import { RefusedError } from '../../../../src/client/errors.ts';
import type { Status } from '../../../../src/common/message/admin.ts';
import { mapCluster, status, stringWorld, told } from '../string-world.ts';

const CONTACT_AT = 1_800_000_000_000;
const FLAG = '--yes-the-others-are-gone';

const without = (lastContactAt: number | undefined) => (): Promise<Status> =>
  Promise.resolve({
    ...status,
    journal: { keepers: [], away: 2, critical: [], trouble: '1 of 3 votes', lastContactAt },
  });

describe('force-quorum', () => {
  it('does nothing without the flag, and says since when writes may be missing', async () => {
    const rescue = () => Promise.reject(new Error('it was forced'));
    const world = stringWorld(mapCluster({ status: without(CONTACT_AT), rescue }));
    const { status: ended, err } = await told(world, 'force-quorum');
    expect([ended, err.length]).to.deep.equal([2, 4]);
    expect(err[0]).to.contain('split brain');
    expect(err[1]).to.contain(`writes acknowledged after ${localTime(CONTACT_AT)} may be missing`);
    expect(err[2]).to.contain("keep the missing machines' disks");
  });

  it('says so again when it is done, beside its usual output', async () => {
    const cluster = mapCluster({ status: without(CONTACT_AT), rescue: () => Promise.resolve() });
    const { status: ended, out, err } = await told(stringWorld(cluster), 'force-quorum', FLAG);
    expect([ended, out]).to.deep.equal([0, 'rescued\n']);
    expect(err.join()).to.contain(`after ${localTime(CONTACT_AT)} may be missing`);
    const json = await told(stringWorld(cluster), '--json', 'force-quorum', FLAG);
    expect(JSON.parse(json.out)).to.deep.equal({ rescued: true, writesMayBeMissingSince: CONTACT_AT });
  });

  it('says that the time is unknown if the server has none, or refuses its status', async () => {
    for (const ask of [without(undefined), () => Promise.reject(new RefusedError('NOPERM', 'no'))]) {
      const world = stringWorld(mapCluster({ status: ask, rescue: () => Promise.resolve() }));
      const { out, err } = await told(world, '--json', 'force-quorum', FLAG);
      expect(JSON.parse(out)).to.deep.equal({ rescued: true, writesMayBeMissingSince: 'unknown' });
      expect(err.join()).to.contain('may be missing, and it is unknown since when');
    }
  });
});
