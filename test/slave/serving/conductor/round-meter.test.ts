import { expect } from 'chai';

import { sha1 } from '../../../../src/common/util/sha1.ts';
import { checkCommand } from '../../../../src/redis/commands/check.ts';
import { RoundMeter } from '../../../../src/slave/serving/conductor/round-meter.ts';

function commandOf(...words: string[]) {
  const args = words.map((word) => Buffer.from(word));
  return { spec: checkCommand(args).spec, args };
}

describe("the conductor's meter", () => {
  let now: number;
  let meter: RoundMeter;

  beforeEach(() => {
    now = 1_000;
    meter = new RoundMeter({ now: () => now });
    meter.begin();
  });

  function run(ms: number, ...words: string[]): void {
    meter.noteCommand(commandOf(...words));
    now += ms;
  }

  it('names the script that has taken most of a round, by its SHA-1', () => {
    run(20, 'KEYS', '*');
    run(300, 'EVAL', 'return 1', '0');
    run(1, 'GET', 'a');
    expect(meter.usage.running).to.deep.equal({
      ms: 321,
      command: `script ${sha1(Buffer.from('return 1'))}`,
    });
  });

  it('blames no command among many of the same length', () => {
    for (const key of 'abc') run(100, 'GET', key);
    expect(meter.usage.running).to.deep.equal({ ms: 300 });
  });

  it('blames the slave for which a script waits, also when it has answered', () => {
    const wait = { missing: new Map([[1, 's2']]), awaitedUntil: new Map([['s1', 1_020]]) };
    run(10, 'FCALL', 'f', '0');
    meter.noteWait(wait);
    now += 240;
    expect(meter.usage.running).to.deep.equal({ ms: 250, slaves: ['s2'] });
    wait.missing.clear();
    wait.awaitedUntil.set('s2', now);
    meter.noteWait(undefined);
    meter.end();
    expect(meter.usage).to.deep.include({ running: undefined, slowest: { ms: 250, slaves: ['s2'] } });
  });

  it('remembers the slowest round for ten minutes', () => {
    run(900, 'FCALL', 'f\n', '0');
    meter.end();
    meter.begin();
    run(300, 'KEYS', '*');
    meter.end();
    expect(meter.usage.slowest).to.deep.equal({ ms: 900, command: 'function "f\\n"' });
    now += 600_000;
    expect(meter.usage.slowest).to.equal(undefined);
  });

  it('tells a trace of the slow round before its own, and of its tries', () => {
    run(900, 'KEYS', '*');
    meter.end();
    meter.begin();
    meter.noteAbandoned();
    expect(meter.span.marks.map(({ what }) => what)).to.deep.equal([
      'followed a round of 900 ms, held up by KEYS',
      'needed 2 tries',
      'ran all jobs',
    ]);
  });
});
