import { expect } from 'chai';

import { linesOf } from './scenes.ts';

const linesWith = (times: object) =>
  linesOf({ a: { usage: { rounds: { completed: 1, jobs: 1, abandoned: 0, ...times } } } });

describe('findings about rounds', () => {
  it('report a seal that has outlasted a failover', () => {
    const after = (oldestMs: number) =>
      linesOf({ a: { usage: { seals: { partitions: 2, old: 2, oldestMs } } } });
    expect(after(9_999)).to.deep.equal([]);
    expect(after(10_000).join()).to.match(/^error locks: .* 2 seals for up to 10 s.* partition 0: /);
  });

  it('name the slave that holds up the running round', () => {
    expect(linesWith({ running: { ms: 999, slaves: ['s2'] } })).to.deep.equal([]);
    expect(linesWith({ running: { ms: 1_000, slaves: ['s2'] } }).join()).to.match(
      /^warning rounds: a round has run for 1000 ms, held up by slave s2/,
    );
  });

  it('warn of a slow script, and only note a slave that was slow', () => {
    expect(linesWith({ slowest: { ms: 2_000, command: 'script abc' } }).join()).to.match(
      /^warning rounds: .* held up by script abc.*\{tag\}/,
    );
    expect(linesWith({ slowest: { ms: 2_000, slaves: ['s2'] } }).join()).to.match(
      /^note rounds: .* slave s2/,
    );
  });
});
