/** Numbers for writes: which commands get one, and which number. */
import { expect } from 'chai';

import { WriteNumbering } from '../../src/client/numbering.ts';
import { notNumbered, spansWhenNumbered } from '../../src/redis/commands/piazza/once.ts';

const NOW = 1_000_000;

function begun(): WriteNumbering {
  let ids = 0;
  const numbering = new WriteNumbering(() => `writer${(ids += 1)}`);
  numbering.learn(NOW + 500, NOW);
  return numbering;
}

describe('the numbering of writes', () => {
  it('gives each write on its way a writer of its own, and each writer a higher number every time', () => {
    const numbering = begun();
    const writers = [numbering.take(), numbering.take()];
    expect(writers).to.deep.equal([
      { id: 'writer1', number: 1 },
      { id: 'writer2', number: 1 },
    ]);
    for (const writer of writers) numbering.giveBack(writer);
    expect(numbering.take()).to.deep.equal({ id: 'writer2', number: 2 });
  });

  it('says by the clock of the server until when the write may come', () => {
    const numbering = begun();
    const untilFor = (timeoutMs: number): number =>
      Number(numbering.numbered(['SET', 'k', 'v'], numbering.take(), { now: NOW, timeoutMs })[4]);
    expect(untilFor(3_000)).to.equal(NOW + 500 + 3_000 + 30_000);
    expect(untilFor(1e9), 'no server remembers longer').to.equal(NOW + 500 + 90_000);
  });

  it('goes by the time that a server tells when it refuses a number', () => {
    const numbering = begun();
    const args = ['SET', 'k', 'v'];
    const refusal = `NOTONCE ${NOW + 3_600_000} is the partition's time, and the write's deadline has passed; nothing was done`;
    expect(numbering.mayGoOn(refusal, args, NOW)).to.equal(true);
    expect(numbering.isPlain(args)).to.equal(false);
    const [, , , , until] = numbering.numbered(args, numbering.take(), { now: NOW, timeoutMs: 3_000 });
    expect(Number(until)).to.equal(NOW + 3_600_000 + 33_000);
  });

  it('leaves out what the server does not number, and everything where it numbers nothing', () => {
    const numbering = begun();
    expect(numbering.isPlain(['PIAZZA', 'DRAIN', 's1'])).to.equal(true);
    expect(numbering.isPlain(['mset', 'a', '1'])).to.equal(false);
    expect(numbering.mayGoOn(spansWhenNumbered.text, ['MSET', 'a', '1', 'b', '2'], NOW)).to.equal(false);
    expect(numbering.isPlain(['MSET', 'a', '1']), 'other keys may share a partition').to.equal(false);
    expect(numbering.mayGoOn(notNumbered.text, [Buffer.from('MSET'), 'a', '1'], NOW)).to.equal(false);
    expect(numbering.isPlain(['mset', 'a', '1'])).to.equal(true);
    numbering.learn(undefined, NOW);
    expect(numbering.isPlain(['SET', 'a', '1'])).to.equal(true);
  });

  it('understands that refusal in the words of an earlier release', () => {
    const numbering = begun();
    const refusal = 'NOTONCE only writes to keys in one partition can be made idempotent; nothing was done';
    numbering.mayGoOn(refusal, ['MSET', 'a', '1'], NOW);
    expect(numbering.isPlain(['mset', 'a', '1'])).to.equal(true);
  });
});
