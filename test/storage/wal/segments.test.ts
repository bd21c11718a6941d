/** How the segments of a log are found again, also after what a power failure leaves. */
import { expect } from 'chai';

import { encodeCommit } from '../../../src/common/store/commit-record.ts';
import { type Change, StoreFailure } from '../../../src/common/store/ordered-store.ts';
import { type Put, type ResidentRecords } from '../../../src/storage/wal/records.ts';
import {
  decodeSegment,
  encodeHead,
  findLog,
  type WalHeader,
  type WalSegment,
} from '../../../src/storage/wal/segments.ts';

const put = (key: string): Put => ({ kind: 'put', key: Buffer.from(key), value: Buffer.from(`of ${key}`) });
const drop = (from: string, to: string): Change => ({
  kind: 'delete-range',
  from: Buffer.from(from),
  to: Buffer.from(to),
});

interface Parts {
  readonly head: Partial<WalHeader> & Pick<WalHeader, 'number'>;
  /** The last commit in the head. */
  readonly sequence?: number;
  readonly records?: readonly Put[];
  readonly commits?: readonly (readonly Change[])[];
}

/** As it is in a file, with its number as the generation. */
function bytesOf({ head, sequence = 0, records = [], commits = [] }: Parts): Buffer {
  const generation = Buffer.alloc(8, head.number);
  const whole = { previous: 0, after: 0, isBehindFlush: false, log: ['', ''], ...head } as const;
  const pieces = commits.flatMap((changes, index) => encodeCommit(changes, sequence + index + 1, generation));
  return Buffer.concat([...encodeHead(whole, records, { sequence, generation }), ...pieces]);
}

function segmentOf(parts: Parts): WalSegment {
  const segment = decodeSegment(bytesOf(parts));
  expect(segment).not.to.equal(undefined);
  return segment as WalSegment; // As was just seen.
}

const namesIn = (records: ResidentRecords | undefined): string =>
  [...(records?.entries('', '\uffff') ?? [])].map(([name]) => name).join(' ');

describe('the segments of a log', () => {
  const first = { head: { number: 1 }, commits: [[put('l1'), put('a')], [put('l2')], [put('l3')]] };
  const second = (after: number): Parts => ({
    head: { number: 2, previous: 1, after, log: ['l1', 'l3\0'] },
    sequence: after,
    records: [put('b')],
    commits: [[put('l4')]],
  });
  const found = (...all: readonly Parts[]): string => namesIn(findLog(all.map(segmentOf), 'l')?.records);

  it('belong together as far as the log reaches; small records are in the last one', () => {
    expect(found(first)).to.equal('a l1 l2 l3');
    expect(found(second(3), first)).to.equal('b l1 l2 l3 l4');
  });

  it('are left out when nothing of the log in them is needed', () => {
    const cut = { ...second(3), commits: [[put('l4')], [drop('l1', 'l4')]] };
    expect(found(first, cut)).to.equal('b l4');
    expect(found(cut)).to.equal('b l4');
  });

  it('do not count behind a lost end, and that is an error if it had been on disk', () => {
    const torn = { ...first, commits: first.commits.slice(0, 2) };
    expect(found(torn, second(3))).to.equal('a l1 l2');
    const late = second(3);
    const safe = { ...late, head: { ...late.head, isBehindFlush: true } };
    expect(() => found(torn, safe)).to.throw(StoreFailure, 'commit 3 is missing from the write-ahead log');
  });

  it('make room for the one that was begun in place of a lost one', () => {
    const torn = { ...first, commits: first.commits.slice(0, 2) };
    const third = { ...second(2), head: { number: 3, previous: 1, after: 2, log: ['l1', 'l2\0'] as const } };
    expect(found(torn, second(3), { ...third, commits: [[put('l3')], [put('l5')]] })).to.equal(
      'b l1 l2 l3 l5',
    );
  });

  it('end where older bytes begin, even if the numbers go on', () => {
    const older = encodeCommit([put('l9')], 4, Buffer.alloc(8, 7));
    expect(decodeSegment(Buffer.concat([bytesOf(first), ...older]))?.commits).to.have.length(3);
    expect(decodeSegment(Buffer.from('a letter to my aunt'))).to.equal(undefined);
  });
});
