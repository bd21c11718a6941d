import { expect } from 'chai';

import { localTime } from '../../../src/cli/format/event-text.ts';
import { RefusedError } from '../../../src/client/errors.ts';
import type { Status } from '../../../src/common/message/admin.ts';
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

  for (const [partitions, held, said] of [
    [1, 0, 'all data is missing here'],
    [8, 3, 'the data of at least 5 of 8 partitions is missing here'],
    [1, 1, 'writes acknowledged after'],
  ] as const)
    it(`says "${said}" if the survivor has ${held} of ${partitions} partitions`, async () => {
      const slave = (id, own, previous) => ({
        ...status.slaves[0],
        id,
        state: 'suspect',
        own: { partitions: own, keys: 0 },
        previous: { partitions: previous, keys: 0 },
      });
      const machine = (id, state) => ({
        address: id,
        servers: [{ address: id, state, slave: id }],
        slaves: [id],
      });
      const ask = async () => ({
        ...(await without(CONTACT_AT)()),
        partitions,
        slaves: [slave('a:1', 0, held), slave('b:1', partitions, 0), slave('c:1', 0, 0)],
        machines: [machine('a:1', 'standby'), machine('b:1', 'down'), machine('c:1', 'down')],
      });
      const { err } = await told(stringWorld(mapCluster({ status: ask })), 'force-quorum');
      expect(err[1]).to.contain(said);
      expect(err[1].includes('only on b:1.')).to.equal(held < partitions);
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
