/** How long a machine with files of a Redis waits for the others. */
import { expect } from 'chai';

import type { Offer } from '../../../src/common/dump-load.ts';
import { ALONE_MS, choiceOf } from '../../../src/server/loading/choice.ts';

const age = { savedAt: 5, changedAt: 5, print: 1 };

const choices = (...offers: readonly Offer[]): readonly string[] =>
  [0, ALONE_MS].map(
    (waitedMs) => choiceOf({ by: 'a', stage: 'claimed', offers }, { id: 'a', machines: 3, waitedMs }).kind,
  );

describe('a machine with files of a Redis', () => {
  it('loads them at once when all machines have made their offers', () => {
    expect(choices({ by: 'a', age }, { by: 'b' }, { by: 'c', age })).to.deep.equal(['load', 'load']);
  });

  it('tells the operator what each machine has, if he must choose', () => {
    const offers = [
      { by: 'a', age: { ...age, bytes: 0 } },
      { by: 'b', age: { ...age, print: 2, bytes: 2_048, history: { id: 'f'.repeat(40), offset: 7 } } },
    ];
    const { why } = choiceOf(
      { by: 'a', stage: 'claimed', offers },
      { id: 'a', machines: 2, waitedMs: ALONE_MS },
    );
    expect(why).to.include('a (a dump, written last, no keys), b (a dump, written last, 2');
    expect(why).to.include('KiB, offset 7 of ffffffff)');
  });

  it('waits only briefly for a missing machine, unless there is a sign of replicas', () => {
    const history = { id: 'x', offset: 1 };
    expect(choices({ by: 'a', age }, { by: 'b' })).to.deep.equal(['wait', 'load']);
    expect(choices({ by: 'a', age }, { by: 'b', age })).to.deep.equal(['wait', 'wait']);
    expect(choices({ by: 'a', age: { history, ...age } }, { by: 'b' })).to.deep.equal(['wait', 'wait']);
  });
});
