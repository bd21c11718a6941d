/**
 * What a snapshot of a store must do, whatever lies beneath it: it shows what was there when it began, to the last
 * record, while the store goes on.
 */
import { expect } from 'chai';

import { below, prng } from '../../src/common/util/prng.ts';
import type { Change, RangeLimit } from '../../src/common/store/ordered-store.ts';
import type { StoreSnapshot, TableStore } from '../../src/storage/table-store.ts';

export interface SnapshotsUnderTest {
  readonly store: TableStore;
  /** Resolves when everything handed in is done. */
  settle(): Promise<void>;
  close(): Promise<void>;
}

const ALL: RangeLimit = { records: 1_000_000, bytes: 1_000_000_000 };
const KEYS = 300;
const ROUNDS = 12;

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
const put = (key: string, value: string): Change => ({ kind: 'put', key: bytes(key), value: bytes(value) });

const textsOf = (
  snapshot: Pick<StoreSnapshot, 'range'>,
  from = 'a',
  to = 'z',
  limit = ALL,
): readonly string[] =>
  snapshot
    .range(bytes(from), bytes(to), limit)
    .map(({ key, value }) => `${key.toString('latin1')}=${value.toString('latin1')}`);

export function storeSnapshotContract(open: () => Promise<SnapshotsUnderTest>): void {
  let subject: SnapshotsUnderTest;
  const write = async (...changes: readonly Change[]): Promise<void> => {
    subject.store.commit(changes, () => undefined);
    await subject.settle();
  };
  const now = (): readonly string[] => textsOf(subject.store);

  beforeEach(async () => {
    subject = await open();
  });

  afterEach(async () => {
    await subject.close();
  });

  it('shows what was there when it began', async () => {
    await write(put('b', '1'), put('d', '1'), put('f', '1'));
    const snapshot = subject.store.snapshot();
    await write(put('a', '2'), put('b', '2'), { kind: 'delete', key: bytes('d') }, put('y', '2'));
    await write(put('b', '3'), { kind: 'delete-range', from: bytes('e'), to: bytes('g') });
    expect(textsOf(snapshot)).to.deep.equal(['b=1', 'd=1', 'f=1']);
    const found = ['a', 'b', 'd', 'f'].map((name) => snapshot.get(bytes(name)));
    expect(found.map((value) => value?.toString())).to.deep.equal([undefined, '1', '1', '1']);
    expect(textsOf(snapshot, 'c', 'f')).to.deep.equal(['d=1']);
    expect(textsOf(snapshot, 'a', 'z', { records: 2, bytes: 100 })).to.deep.equal(['b=1', 'd=1']);
    expect(now()).to.deep.equal(['a=2', 'b=3', 'y=2']);
    snapshot.close();
    expect(now()).to.deep.equal(['a=2', 'b=3', 'y=2']);
  });

  it('is matched by the checked reads of a sound store, within any bounds and limits', async () => {
    await write(...Array.from({ length: KEYS }, (_, index) => put(`k${index}`, 'v'.repeat(index * 20))));
    const { store } = subject;
    for (const [from, to] of [
      ['', 'z'],
      ['k15', 'k2'],
      ['k150x', 'k17'],
      ['k2', 'k2'],
      ['z', 'a'],
    ] as const) {
      for (const limit of [ALL, { records: 3, bytes: 1e9 }, { records: 99, bytes: 5_000 }]) {
        const asked = [bytes(from), bytes(to), limit] as const;
        const expected = textsOf(store, from, to, limit);
        const { records, isComplete } = store.salvageRange(...asked);
        for (const found of [store.checkedRange(...asked), records])
          expect(textsOf({ range: () => found })).to.deep.equal(expected);
        expect(isComplete).to.equal(true);
      }
    }
  });

  it('gives values of any size, which later reads do not change', async () => {
    const values = [1, 5_000, 70_000, 3_000_000].map((length, index) => `${index}`.repeat(length));
    await write(...values.map((value, index) => put(`k${index}`, value)));
    const snapshot = subject.store.snapshot();
    const found = values.map((_, index) => snapshot.get(bytes(`k${index}`)));
    snapshot.close();
    await write(...values.map((value, index) => put(`k${index}`, 'x'.repeat(value.length))));
    now();
    expect(found.every((value, index) => value?.toString() === values[index])).to.equal(true);
  });

  it('has the last commit that was done, although the store was read before in the same turn', async () => {
    await write(put('a', '1'));
    const seen: (readonly string[])[] = [];
    subject.store.commit([put('a', '2')], () => {
      now();
      const snapshot = subject.store.snapshot();
      seen.push(textsOf(snapshot));
      snapshot.close();
    });
    now();
    await subject.settle();
    expect(seen).to.deep.equal([['a=2']]);
  });

  it('is not read after its end', () => {
    const snapshot = subject.store.snapshot();
    snapshot.close();
    expect(() => textsOf(snapshot)).to.throw('a snapshot that was closed is not read');
  });

  it('stays as it is beside others, through many commits', async () => {
    const random = prng(7);
    const open: { readonly snapshot: StoreSnapshot; readonly expected: readonly string[] }[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const changes = Array.from({ length: KEYS / 3 }, (): Change => {
        const name = `k${String(below(random, KEYS)).padStart(4, '0')}`;
        return below(random, 4) === 0
          ? { kind: 'delete', key: bytes(name) }
          : put(name, `${round}`.repeat(1 + below(random, 500)));
      });
      await write(...changes);
      open.push({ snapshot: subject.store.snapshot(), expected: now() });
      if (round % 3 === 2) open.splice(below(random, open.length), 1)[0]?.snapshot.close();
      for (const { snapshot, expected } of open) expect(textsOf(snapshot)).to.deep.equal(expected);
    }
    for (const { snapshot } of open) snapshot.close();
  });
}
