/** A leader on a sick machine gives way (U6). */
import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import type { Sickness } from '../../../src/common/message/health.ts';
import { instant } from '../../../src/common/time.ts';
import { viewOf } from '../../../src/common/view.ts';
import { Resignation } from '../../../src/coordination/election/resignation.ts';
import { configuration, wireView } from '../../support/fakes/slave-bench.ts';

const STANDBYS = [slaveId('b'), slaveId('c')];

/** Of the server beside `a`. */
function resigning(sick: Readonly<Record<string, Sickness>>): Resignation {
  const wire = wireView(configuration(1, 'abc'));
  const one = new Resignation(slaveId('a'));
  one.follow(
    viewOf('c', { ...wire, slaves: wire.slaves.map((record) => ({ ...record, sick: sick[record.id] })) }),
  );
  return one;
}

const duesOf = (one: Resignation, ...times: readonly number[]): readonly boolean[] =>
  times.map((ms) => one.isDue(STANDBYS, instant(ms)));

describe('a leader', () => {
  it('resigns at once if its network is sick, and after the failover if its disk is', () => {
    expect(duesOf(resigning({ a: 'network' }), 0)).to.deep.equal([true]);
    expect(duesOf(resigning({ a: 'disk-slow' }), 0, 2_000)).to.deep.equal([false, true]);
  });

  it('stays if it is sound, or no standby is better off', () => {
    const alike = resigning({ a: 'disk-full', b: 'disk-full', c: 'disk-full' });
    expect([...duesOf(resigning({ b: 'network' }), 0, 5_000), ...duesOf(alike, 0, 5_000)]).to.not.include(
      true,
    );
  });

  it('that has resigned campaigns late, also while it knows of nobody who is better off', () => {
    const one = resigning({ b: 'network' });
    one.resigned(instant(0));
    expect([one.delayMs([], instant(100)), one.delayMs([slaveId('b')], instant(100))]).to.deep.equal([
      6_000, 6_000,
    ]);
  });

  it('that is deaf lets the others campaign first, and does not resign again at once', () => {
    const one = resigning({});
    one.noteDeaf(instant(0));
    expect(duesOf(one, 0)).to.deep.equal([true]);
    one.resigned(instant(0));
    one.noteDeaf(instant(3_000));
    expect([one.delayMs(STANDBYS, instant(100)), ...duesOf(one, 3_000)]).to.deep.equal([6_000, false]);
  });
});
