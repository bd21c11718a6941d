import { expect } from 'chai';

import { DOWN, HOUR_MS, linesOf, NOW, statusOf } from './scenes.ts';

describe('a machine with another history that is not listed', () => {
  const refusal = { kind: 'refused', slave: 'd-6379', cause: 'other-history' };
  const forgotten = { kind: 'forgotten', slave: 'd-6379' };

  it('is still named after it was forgotten', () => {
    expect(linesOf({ events: [refusal, forgotten] }).join('\n')).to.match(
      /^warning machines: there are two histories: the forgotten machine d-6379 has .* → keep its directory.*$/,
    );
  });

  for (const [how, slave, address] of [
    ['its server has named its slave', 'c-6379', undefined],
    ['its refusal has its address', undefined, 'c:6379'],
  ])
    it(`is not to be started, though it is in --servers, if ${how}`, () => {
      const slaves = statusOf().slaves.slice(0, 2);
      const events = [{ ...refusal, slave: 'c-6379', address }];
      const lines = linesOf({ c: { server: { state: 'down', slave } }, status: { slaves }, events });
      expect(lines.filter((line) => line.includes(' machines: ')).join('\n')).to.match(
        /^error machines: there are two histories: the forgotten machine c:6379 has .* → keep its directory.*$/,
      );
    });

  it('is not named when it has registered since, or after a week', () => {
    expect(linesOf({ events: [refusal, { kind: 'registered', slave: 'd-6379' }] })).to.deep.equal([]);
    expect(linesOf({ events: [{ ...refusal, at: NOW - 8 * 24 * HOUR_MS }, forgotten] })).to.deep.equal([]);
  });
});

describe('a quorum that is lost beside a machine with another history', () => {
  const status = { journal: { keepers: [], away: 2, critical: [], trouble: '1 of 3 votes' } };
  const refusalOf = (slave: string) => ({ kind: 'refused', slave, cause: 'other-history' });
  const lineFor = (...refused: readonly string[]) =>
    linesOf({ b: DOWN, c: DOWN, status, events: refused.map(refusalOf) })[0];

  it('names the histories, and advises to start no machine that was refused', () => {
    expect(lineFor('b-6379', 'c-6379')).to.match(
      /^error quorum: there is no quorum .* two histories: the cluster has refused machine b:6379, machine c:6379 → keep all/,
    );
    expect(lineFor('b-6379')).to.match(
      /has refused machine b:6379 → start machine c:6379, or .*force-quorum.* keep all/,
    );
  });
});
