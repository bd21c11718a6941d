import { expect } from 'chai';

import { scriptOf } from '../../../src/dashboard/data/edit.ts';
import { KINDS } from '../../../src/dashboard/data/kinds.ts';
import { expectTalk, type Model, textOf } from '../../redis/datatypes/model.ts';

/** The last one that Redis takes, with more digits than Lua prints. */
const TIME = 2 ** 48 - 1;

const timedHash = (time = TIME): Model =>
  expectTalk(`HSET s token a other b → 2
              HPEXPIREAT s ${time} FIELDS 1 token → [1]`);

/** Gives the number of the check that has failed, or 0. */
function change(model: Model, expiresAt: number, cells: readonly string[]): string {
  const row = { cells: ['token', 'a'], expiresAt };
  const edit = KINDS.get('hash')?.change?.('s', { row, rows: [row], size: 2 }, cells);
  return textOf(edit && model.answer(scriptOf('s', edit).map((arg) => Buffer.from(arg))));
}

describe('a field of a hash in the data browser', () => {
  it('keeps its time to live when it is edited, also one that is newer than the page', () => {
    const model = timedHash(5_000);
    expect(change(model, 4_000, ['token', 'new'])).to.equal('0');
    expectTalk('HGET s token → "new" \n HPEXPIRETIME s FIELDS 1 token → [5000]', model);
  });

  it('takes it along when it is renamed', () => {
    const model = timedHash();
    expect(change(model, TIME, ['key', 'a'])).to.equal('0');
    expectTalk(`HPEXPIRETIME s FIELDS 2 token key → [-2 ${TIME}]`, model);
  });

  it('is not written if that would lose a time that the page has not seen', () => {
    const model = timedHash();
    expect([change(model, -1, ['token', 'new']), change(model, 5, ['key', 'a'])]).to.eql(['2', '2']);
    expectTalk('HGET s token → "a" \n HEXISTS s key → 0', model);
  });

  it('gets no time if it had none', () => {
    const model = expectTalk('HSET s token a → 1');
    expect(change(model, -1, ['key', 'b'])).to.equal('0');
    expectTalk('HPEXPIRETIME s FIELDS 2 token key → [-2 -1]', model);
  });
});
