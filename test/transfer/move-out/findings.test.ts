import { expect } from 'chai';

import { type OutFacts, outFindings } from '../../../src/transfer/move-out/findings.ts';

const FIT: OutFacts = {
  name: 'new:6379',
  isPiazza: false,
  version: '7.0.15',
  isReplica: false,
  dividesKeys: false,
  keys: 0,
  libraries: 0,
  indexes: 0,
  unfitIndexes: [],
  missingDatabases: [],
  evictsBy: undefined,
  countsEvictions: true,
  aheadMs: 900,
  lacking: [],
  lacksFieldTimes: false,
  skips: false,
};

const linesFor = (facts: Partial<OutFacts>): readonly string[] =>
  outFindings({ ...FIT, ...facts }).map(({ severity, text }) => `${severity}: ${text}`);

describe('the check of a move out', () => {
  it('has nothing against an empty Redis 7.0, or a Redis 10', () => {
    expect([...linesFor({}), ...linesFor({ version: '10.0.0' })]).to.deep.equal([]);
  });

  const cases: readonly (readonly [Partial<OutFacts>, string])[] = [
    [{ countsEvictions: false }, 'warning: new:6379 does not report whether it evicts keys'],
    [{ aheadMs: undefined }, 'warning: new:6379 does not answer TIME'],
    [{ version: '' }, 'warning: new:6379 does not report its version'],
    [{ keys: 1 }, 'obstacle: new:6379 has 1 key'],
    [{ libraries: 2 }, 'obstacle: new:6379 has functions'],
    [{ indexes: 1 }, 'obstacle: new:6379 has search indexes'],
    [{ unfitIndexes: ['"jobs"'] }, 'obstacle: new:6379 has no search, which is needed for "jobs"'],
    [{ version: '6.2.6' }, 'obstacle: new:6379 is Redis 6.2.6'],
    [{ isReplica: true }, 'obstacle: new:6379 is a replica'],
    [{ aheadMs: 5_000 }, 'obstacle: new:6379 has a clock that is 5 s ahead'],
    [{ missingDatabases: [1, 9] }, 'obstacle: new:6379 has no database 1, 9'],
    [{ lacksFieldTimes: true }, 'obstacle: new:6379 cannot hold fields that expire'],
    [{ lacksFieldTimes: true, skips: true }, 'warning: new:6379 cannot hold fields that expire'],
    [{ lacking: [['delex', 3]] }, 'warning: new:6379 lacks DELEX (3 calls)'],
    [{ evictsBy: 'allkeys-lru' }, 'warning: new:6379 evicts keys (allkeys-lru)'],
    [{ dividesKeys: true }, 'warning: new:6379 needs the keys of a transaction or a script in one slot'],
  ];
  for (const [facts, start] of cases)
    it(`says "${start}"`, () => {
      expect(linesFor(facts).map((line) => line.slice(0, start.length))).to.deep.equal([start]);
    });
});
