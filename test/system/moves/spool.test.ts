/** The spool of a move on a real disk: what a crash leaves, what is deleted, and who may use it. */
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { SourceSpool } from '../../../src/transfer/spool/source-spool.ts';
import { MoveDirectory } from '../../../src/transfer/spool/move-directory.ts';
import { type Spool, SPOOL_RECORD } from '../../../src/transfer/spool/spool.ts';
import { SmallDisk } from '../../support/processes/small-disk.ts';

const START = { replicationId: 'a'.repeat(40), dumpOffset: 100 };
const MIB = 1024 * 1024;

const failureOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'no failure',
    ({ message }: Error) => message,
  );

async function withDump(folder: string): Promise<SourceSpool> {
  const spool = await SourceSpool.create(folder, 'old', START);
  await spool.appendDump(Buffer.from('dump'));
  await spool.endDump();
  return spool;
}

/** Up to its present end. */
async function streamOf(spool: SourceSpool, offset: number): Promise<string> {
  let text = '';
  for await (const chunk of spool.readStream(offset, new AbortController().signal))
    if (offset + (text += chunk.toString()).length === spool.end) break;
  return text;
}

describe('the spool of a move', () => {
  let dir: string;
  let folder: string;
  const reopened = async (): Promise<SourceSpool> =>
    (await SourceSpool.open(folder, 'old')) ?? expect.fail('it is gone');

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-spool-'));
    folder = join(dir, 'source');
  });

  afterEach(() => rmSync(dir, { recursive: true }));

  it('gives the dump while it arrives, and counts it only when it is whole', async () => {
    const spool = await SourceSpool.create(folder, 'old', START);
    const dump = spool.readDump(new AbortController().signal);
    await spool.appendDump(Buffer.from('first'));
    expect(String((await dump.next()).value)).to.equal('first');
    expect(await SourceSpool.open(folder, 'old')).to.equal(undefined);
    await spool.endDump();
    expect([(await dump.next()).done, (await reopened()).dumpBytes]).to.deep.equal([true, 5]);
  });

  it('goes on behind the last whole frame after a power loss, under the last replication id', async () => {
    const before = await withDump(folder);
    await before.appendStream(Buffer.from('kept '));
    await before.changeReplicationId('b'.repeat(40));
    await before.close();
    appendFileSync(join(folder, 'stream-100'), Buffer.alloc(4_096));
    const spool = await reopened();
    expect([spool.end, spool.replicationId]).to.deep.equal([105, 'b'.repeat(40)]);
    await spool.appendStream(Buffer.from('and more'));
    expect(await streamOf(spool, 102)).to.equal('pt and more');
    await spool.close();
  });

  it('names a file that is damaged', async () => {
    for (const start of [() => withDump(folder), reopened]) {
      const spool = await start();
      await spool.appendStream(Buffer.from('stream'));
      await spool.close();
    }
    const path = join(folder, 'stream-100');
    writeFileSync(path, readFileSync(path, 'latin1').replace('stream', 'scream'), 'latin1');
    expect(await failureOf(streamOf(await reopened(), 100))).to.contain(`${path} is damaged`);
  });

  it('deletes what is released, unless a cut-over reads it', async () => {
    const spool = await withDump(folder);
    await spool.appendStream(Buffer.alloc(16 * MIB));
    await spool.appendStream(Buffer.from('rest'));
    const point = { offset: spool.end - 2, database: 3 };
    spool.keptFrom = 101;
    await spool.release(point);
    expect(readdirSync(folder)).to.include('stream-100').and.not.include('dump.rdb');
    await spool.close();
    const later = await reopened();
    expect(readdirSync(folder)).to.have.members(['source.json', `stream-${100 + 16 * MIB}`]);
    expect([later.resumePoint, await streamOf(later, point.offset)]).to.deep.equal([point, 'st']);
  });

  it('makes room on a full disk by what is released, and loses nothing', async function () {
    const disk = SmallDisk.mount(join(dir, 'disk'), 1) ?? this.skip();
    try {
      const spool = await withDump(join(disk.dir, 'source'));
      await spool.appendStream(Buffer.alloc(MIB / 2));
      disk.fill();
      const more = Buffer.alloc(MIB / 4, 'more');
      expect(await failureOf(spool.appendStream(more))).to.match(/^the disk of \S+ is full/);
      await spool.release({ offset: spool.end, database: 0 });
      await spool.appendStream(more);
      expect(await streamOf(spool, 100 + MIB / 2)).to.equal(more.toString());
      await spool.close();
    } finally {
      disk.unmount();
    }
  });

  it('can be read by its owner alone', async () => {
    const spool = await withDump(folder);
    await spool.appendStream(Buffer.from('stream'));
    await spool.close();
    for (const name of ['', ...readdirSync(folder)])
      expect(statSync(join(folder, name)).mode & 0o077, name).to.equal(0);
  });

  it('is open in one place at a time, however long its path is', async () => {
    const path = join(dir, 'long '.repeat(40));
    const open = (): Promise<Spool | Socket> =>
      MoveDirectory.open(path, SPOOL_RECORD, (socket) => socket.destroy());
    const close = (one: Spool | Socket): unknown =>
      one instanceof MoveDirectory ? one.close() : one.destroy();
    const together = await Promise.all([open(), open(), open()]);
    expect(together.filter((one) => one instanceof MoveDirectory).length).to.be.at.most(1);
    await Promise.all(together.map(close));
    const [first, second] = [await open(), await open()];
    expect([first instanceof MoveDirectory, second instanceof Socket]).to.deep.equal([true, true]);
    await Promise.all([first, second].map(close));
    expect(readdirSync(path)).to.deep.equal([]);
  });

  it('is never made of a directory with other things in it', async () => {
    mkdirSync(folder);
    expect(await failureOf(MoveDirectory.open(dir, SPOOL_RECORD, () => undefined))).to.contain(
      'is neither empty nor the directory of a move',
    );
    writeFileSync(join(dir, 'move.json'), '{"of":"another program"}');
    expect(await failureOf(MoveDirectory.open(dir, SPOOL_RECORD, () => undefined))).to.contain(
      'move.json is damaged',
    );
    expect(readdirSync(dir)).to.have.members(['move.json', 'source']);
  });
});
