import { expect } from 'chai';

import { CountWriteDetector } from '../../../src/transfer/move-in/write-detectors.ts';

type Info = Readonly<Record<string, string>>;

/** Whether each observation is a write. */
async function observed(before: Info, after: Info, isFenced = false): Promise<readonly boolean[]> {
  const infos = [before, after].map((info) => new Map(Object.entries(info)));
  const writeDetector = new CountWriteDetector();
  await writeDetector.begin([{ name: 'old', info: () => Promise.resolve(infos.shift() ?? new Map()) }]);
  return (await writeDetector.observe(isFenced)).map(({ isWrite }) => isWrite);
}

const after = (changes: number, more: Info = {}): Info => ({
  rdb_changes_since_last_save: `${changes}`,
  ...more,
});

describe('the count of changes at a source', () => {
  it('shows whether writers stand still', async () => {
    expect([await observed(after(3), after(3)), await observed(after(3), after(4))]).to.deep.equal([
      [],
      [true],
    ]);
  });

  it('proves nothing if INFO leaves it out, or a dump has reset it', async () => {
    expect(await observed({}, {})).to.deep.equal([false]);
    expect(await observed(after(3), after(1))).to.deep.equal([false]);
    expect(await observed(after(3), after(3, { rdb_last_save_time: '9' }))).to.deep.equal([false]);
  });

  it('counts behind a fence unless the version is known to obey it', async () => {
    expect(await observed(after(3), after(4, { redis_version: '7.0.0' }), true)).to.deep.equal([]);
    expect(await observed(after(3), after(4), true)).to.deep.equal([true]);
  });
});
