/** Patches: small changes of long values in the log. */
import { expect } from 'chai';

import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { isPatch, patched, patchOf } from '../../../src/slave/log/patch.ts';
import { cluster, configuration, exchange, K1, K2, P, SlaveBench } from '../../support/fakes/slave-bench.ts';
import { spoil } from '../../support/fakes/table-damage.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';
import { lookup } from '../../../src/slave/tables/tables.ts';

function edited(before: Buffer, random: Prng): Buffer {
  const after = Buffer.alloc(2_000 + below(random, 100), below(random, 2));
  before.copy(after);
  for (let left = below(random, 5); left > 0; left -= 1)
    after[below(random, after.length)] = below(random, 256);
  return after;
}

describe('patches', () => {
  it('lead to the last version from any version, also a later one than the first was made for', () => {
    const random = prng(1);
    for (let round = 0; round < 200; round += 1) {
      const versions = [Buffer.alloc(2_000, 7)];
      for (let count = 0; count < 6; count += 1) versions.push(edited(versions[count], random));
      const patches = versions.slice(1).map((after, at) => patchOf(versions[at], after));
      expect(patches.every(isPatch)).to.equal(true);
      for (const start of versions)
        expect(patches.reduce((value, patch) => patched(value, patch), start).equals(versions[6])).to.equal(
          true,
        );
    }
  });

  it('are not made of values that differ much', () => {
    expect(patchOf(Buffer.alloc(1_000, 1), Buffer.alloc(1_000, 2))).to.equal(undefined);
  });

  it('are told from bytes that are cut off, or would write beyond the value', () => {
    const others = [
      '',
      '000000',
      'ffffffff',
      '00000002' + '00010002' + 'abcd',
      '00000009' + '00000002' + 'ab',
    ];
    expect(others.filter((hex) => isPatch(Buffer.from(hex, 'hex')))).to.deep.equal([]);
  });
});

describe('a small change of a long value', () => {
  const dense = `PFADD k ${Array.from({ length: 5_000 }, (_, at) => at).join(' ')}`;
  const cases = [
    [dense, 'PFADD k a b c d e f'],
    [`SET k ${'x'.repeat(12_000)}`, 'APPEND k more'],
    [`SETRANGE k 0 ${'x'.repeat(100_000)}`, 'SETBIT k 400000 1'],
  ];

  function loggedBytes([first, change]: readonly string[]): number {
    const dispatcher = new SlaveDispatcher();
    dispatcher.say(first);
    const { log } = dispatcher.bench.replica;
    const { seq } = log.end;
    dispatcher.say(change);
    return log.entryAt(seq + 1).length;
  }

  it('logs few bytes', () => {
    for (const one of cases) expect(loggedBytes(one), one[1]).to.be.below(250);
  });

  it('is read at the last replica after damage, unless that has hit its own record', () => {
    const before = new SlaveBench('a');
    before.register(configuration(3, 'a'));
    for (const name of [K1, K2]) before.run(`SET ${name} ${'x'.repeat(1_000)}`);
    before.fill();
    for (const name of [K1, K2]) before.run(`SETRANGE ${name} 1 Y`);
    spoil(before, K2);
    const bench = before.restart();
    bench.register(configuration(4, 'a', 'a.2'));
    bench.control({ kind: 'irreplaceable', partitions: [P] });
    expect([K1, K2].map((name) => bench.run(`GETRANGE ${name} 0 2`))).to.deep.equal(['xYx', 'DAMAGED']);
  });

  it('gives a follower the same value, behind an uncommitted change and after a checkpoint', () => {
    const benches = cluster(configuration(3, 'ab'));
    const [owner, follower] = benches;
    owner.ask(`SET ${K1} ${'x'.repeat(1_000)}`);
    exchange(benches);
    for (const bench of benches) bench.fill();
    exchange(benches);
    for (const change of ['0 a', '0 x', '500 b']) owner.ask(`SETRANGE ${K1} ${change}`);
    exchange(benches);
    owner.wait(100);
    owner.tick();
    exchange(benches);
    const value = lookup(follower.tables, follower.replica.table, K1)?.value.toString();
    expect(value).to.equal(`${'x'.repeat(500)}b${'x'.repeat(499)}`);
  });
});
