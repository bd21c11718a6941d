/** How long a machine with files of a Redis waits for the others. */
import { expect } from 'chai';

import { loadAfter, type Offer } from '../../../src/common/dump-load.ts';
import { choiceOf, mayJoin, START_MS } from '../../../src/server/loading/choice.ts';

const age = { savedAt: 5, changedAt: 5, print: 1, digest: 'one' };

const choices = (...offers: readonly Offer[]): readonly string[] =>
  [0, START_MS].map(
    (waitedMs) => choiceOf({ by: 'a', stage: 'claimed', offers }, { id: 'a', machines: 3, waitedMs }).kind,
  );

describe('a machine with files of a Redis', () => {
  it('loads them at once when all machines have made their offers', () => {
    expect(choices({ by: 'a', age }, { by: 'b' }, { by: 'c', age })).to.deep.equal(['load', 'load']);
  });

  it('tells the operator what each machine has, if he must choose', () => {
    const offers = [
      { by: 'a', age: { ...age, bytes: 0 } },
      { by: 'b', age: { ...age, digest: 'other', bytes: 2_048, history: { id: 'f'.repeat(40), offset: 7 } } },
    ];
    const { why } = choiceOf(
      { by: 'a', stage: 'claimed', offers },
      { id: 'a', machines: 2, waitedMs: START_MS },
    );
    expect(why).to.include('a has a dump (written last, no keys); b has a dump');
    expect(why).to.include('KiB, offset 7 of ffffffff)').and.to.include('--load-from NAME');
  });

  it('waits for a missing machine, unless the operator has chosen', () => {
    expect(choices({ by: 'a', age }, { by: 'b' })).to.deep.equal(['wait', 'wait']);
    expect(choices({ by: 'a', age }, { by: 'b', age })).to.deep.equal(['wait', 'wait']);
    expect(choices({ by: 'a', age }, { by: 'b', loadFrom: 'a' })).to.deep.equal(['wait', 'load']);
  });

  it('joins without them if they were on offer, are proved needless, or the operator says so', () => {
    const other = { ...age, print: 2, digest: 'other' };
    const offers = [
      { by: 'a', age, loadFrom: 'a' },
      { by: 'b', age: other },
    ];
    const load = { by: 'a', stage: 'over', offers } as const;
    expect(mayJoin(load, { by: 'b', age: other })).to.equal(true);
    expect(mayJoin(load, { by: 'b', age: { ...other, print: 3 } })).to.equal(false);
    expect(mayJoin(load, { by: 'c', age })).to.equal(true);
    expect(mayJoin(load, { by: 'c', age: other })).to.equal(false);
    expect(mayJoin(load, { by: 'c', age: other, loadFrom: 'a' })).to.equal(true);
  });

  it('does not join for having been on offer, if the loader has started again with older files', () => {
    const at = (by: string, offset: number) => ({
      by,
      age: { ...age, digest: `${offset}`, history: { id: `${by}'s`, offset } },
    });
    const load = { by: 'a', stage: 'loading', offers: [at('a', 9), at('b', 5)] } as const;
    const joins = [9, 1].map((offset) =>
      mayJoin(loadAfter(load, { ...load, offers: [at('a', offset)] }), at('b', 5)),
    );
    expect(joins).to.deep.equal([true, false]);
  });
});
