import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { stamp } from '../../../../src/common/time.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { stepViewOf } from '../../../../src/slave/serving/cross-partition/step-view.ts';

describe('the view of a step', () => {
  it('ends the time of a run soon after it has lacked a key, and only then', () => {
    let now = 0;
    const timer = (ms: number): (() => boolean) => {
      const end = now + ms;
      return () => now >= end;
    };
    const [absent, lacking] = ['absent', 'lacking'].map((name) => key(Buffer.from(name)));
    const base = new WriteSet({ ...nowhere(stamp(1)), holds: () => false });
    const view = stepViewOf(base, [{ kind: 'absent', key: absent }], base, { timer });
    const isLate = view.timer();
    view.find(absent);
    now += 1_000;
    view.find(lacking);
    expect(isLate()).to.equal(false);
    now += 100;
    expect([isLate(), view.needed.list()]).to.deep.equal([true, [lacking]]);
  });
});
