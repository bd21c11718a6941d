import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { MigrationWait, type StoredFormat } from '../../../src/coordination/election/migration-wait.ts';

function begun(format: StoredFormat): MigrationWait {
  const wait = new MigrationWait(() => format);
  wait.begin(instant(0));
  return wait;
}

const mayLeadAt = (wait: MigrationWait, ...times: readonly number[]) =>
  times.map((ms) => wait.obstacleAt(instant(ms)) === undefined);

describe('the wait before a migration', () => {
  it('listens for other protocols first, if the metadata log has an earlier format', () => {
    expect(mayLeadAt(begun('earlier'), 0, 1_999, 2_000)).to.deep.equal([false, false, true]);
    expect(mayLeadAt(begun('none'), 0)).to.deep.equal([true]);
  });

  it('lasts while servers of another protocol call, and says what to do', () => {
    for (const wait of [begun('earlier'), begun('none')]) {
      wait.onOtherProtocol(instant(1_000));
      wait.onOtherProtocol(instant(5_000));
      expect(wait.obstacleAt(instant(10_000))).to.include('stop all servers');
      expect(mayLeadAt(wait, 11_000)).to.deep.equal([true]);
    }
  });

  it('does not read the store of a server that has stopped', () => {
    const wait = new MigrationWait(() => expect.fail('the store is closed'));
    wait.onOtherProtocol(instant(0));
    wait.stop();
    expect(mayLeadAt(wait, 0)).to.deep.equal([false]);
  });

  it('never holds up a cluster that is migrated', () => {
    const wait = begun('current');
    wait.onOtherProtocol(instant(0));
    expect(mayLeadAt(wait, 0)).to.deep.equal([true]);
  });
});
