import { expect } from 'chai';

import { clientIdsOf } from '../../../../src/redis/frontend/connections/client-ids.ts';

const NOON = Date.UTC(2030, 0, 1, 12);

const some = (next: () => number): readonly number[] => Array.from({ length: 200 }, next);

describe('the ids of clients at several machines', () => {
  it('differ between machines and between starts', () => {
    const starts = [0, 1, 15].flatMap((machine) =>
      [NOON, NOON + 50].map((ms) => clientIdsOf(machine, () => ms)),
    );
    expect(new Set(starts.flatMap(some)).size).to.equal(6 * 200);
  });

  it('rise while the clock is set back', () => {
    let ms = NOON;
    const ids = some(clientIdsOf(2, () => (ms -= 1)));
    expect(ids).to.deep.equal([...new Set(ids)].sort((a, b) => a - b));
  });

  it('are exact as a double for two centuries', () => {
    expect(Number.isSafeInteger(clientIdsOf(15, () => Date.UTC(2230, 0))())).to.equal(true);
  });
});
