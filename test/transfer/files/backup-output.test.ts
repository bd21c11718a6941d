import { expect } from 'chai';

import type { KeyRecord } from '../../../src/common/key-record.ts';
import type { Family } from '../../../src/redis/rdb/header.ts';
import { type Collection, encodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { idOf } from '../../../src/redis/datatypes/stream/id.ts';
import * as layout from '../../../src/redis/datatypes/stream/layout.ts';
import { partsOfString } from '../../../src/redis/datatypes/string/paged-type.ts';
import { BackupOutput } from '../../../src/transfer/files/backup-output.ts';
import { newReader } from '../../../src/transfer/files/dump-file.ts';

const buffers = (args: string): Buffer[] => args.split(' ').map((arg) => Buffer.from(arg));

const recordOf = (
  type: Collection['type'],
  texts: readonly Buffer[],
  scores: readonly number[] = [],
): Buffer => encodeCollection({ type, isOutgrown: false, texts, scores });

const plain = (name: string): KeyRecord => ({
  key: Buffer.from(name),
  value: Buffer.from('v'),
  expiresAtMs: 7,
  database: 2,
});

/** The records in a dump of a value between two strings. Its parts come in pages of their own. */
async function readBack(
  values: readonly Buffer[],
  family: Family,
  isCollection = true,
): Promise<readonly object[]> {
  let file = Buffer.alloc(0);
  const done = (): Promise<void> => Promise.resolve();
  const sink = {
    write: (bytes: Buffer) => Promise.resolve(void (file = Buffer.concat([file, bytes]))),
    overwrite: (bytes: Buffer) => Promise.resolve(void bytes.copy(file)),
    finish: done,
    abandon: done,
  };
  const output = new BackupOutput(
    sink,
    (writer) => writer.begin({}),
    { onWritten: done, complain: expect.fail },
    family,
  );
  for (const [index, value] of values.entries()) {
    const goesOn = index < values.length - 1;
    const part = { ...plain('large'), value, isCollection, goesOn };
    await output.add([...(index === 0 ? [plain('before')] : []), part, ...(goesOn ? [] : [plain('after')])]);
  }
  expect((await output.end()).keys).to.equal(3);
  const reader = newReader();
  const records = [...reader.push(file)];
  reader.end();
  return records.map(({ value, ...about }) => ({ ...about, value: value?.toString('latin1') }));
}

const [group, consumer] = buffers('g c') as [Buffer, Buffer];
const id = (ms: number): Buffer => idOf(BigInt(ms), 0n);

const STREAM_ROWS: readonly layout.StreamRow[] = [
  [layout.HEAD_KEY, layout.encodeHead({ lastId: id(1), maxDeletedId: id(1), removed: 1n })],
  [layout.keyOf(layout.ROW.group, group), layout.encodePosition({ lastId: id(2), entriesRead: 2n })],
  [layout.keyOf(layout.ROW.consumer, group, consumer), layout.encodeActivity({ seenAt: 5, activeAt: 5 })],
  [
    layout.withId(layout.keyOf(layout.ROW.pending, group), id(2)),
    layout.encodeDelivery({ consumer, deliveredAt: 5, count: 1n }),
  ],
  ...Array.from(
    { length: 250 },
    (_, at) => [layout.withId(layout.ENTRIES, id(2 + at)), layout.encodeFields(buffers(`f ${at}`))] as const,
  ),
];

const streamOf = (from: number, to?: number): Buffer =>
  recordOf('stream', STREAM_ROWS.slice(from, to).flat());

/** Each value as a whole, and in parts. */
const VALUES: Readonly<Record<string, readonly [Buffer, ...Buffer[]]>> = {
  list: ['1 2 3', '1', '2 3'].map((args) => recordOf('list', buffers(args))) as [Buffer],
  set: ['a b c', 'a b', 'c'].map((args) => recordOf('set', buffers(args))) as [Buffer],
  hash: ['a 1 b 2', 'a 1', 'b 2'].map((args) => recordOf('hash', buffers(args))) as [Buffer],
  'sorted set': [
    recordOf('zset', buffers('a b'), [1, 2]),
    recordOf('zset', buffers('a'), [1]),
    recordOf('zset', buffers('b'), [2]),
  ],
  'hash with times in one part': [
    recordOf('hash', buffers('a 1 b 2 c 3'), [0, 99, 0]),
    recordOf('hash', buffers('a 1')),
    recordOf('hash', buffers('b 2'), [99]),
    recordOf('hash', buffers('c 3')),
  ],
  stream: [streamOf(0), streamOf(0, 2), streamOf(2, 130), streamOf(130)],
};

describe('a value in parts', () => {
  for (const [name, [whole, ...parts]] of Object.entries(VALUES))
    it(`is in the dump as if it had come whole: a ${name}`, async () => {
      for (const family of ['redis', 'valkey'] as const)
        expect(await readBack(parts, family)).to.deep.equal(await readBack([whole], family));
    });

  it('is a string with its zeros, if it is one', async () => {
    const value = Buffer.alloc(1_500_001);
    value.write('x', 700_000);
    expect(await readBack(partsOfString(value), 'redis')).to.deep.equal(
      await readBack([value], 'redis', false),
    );
  });
});
