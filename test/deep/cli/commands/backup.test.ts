import { expect } from 'chai';

import { RefusedError } from '../../../../src/client/errors.ts';
import type { Cluster } from '../../../../src/cli/world.ts';
import { encodeCollection } from '../../../../src/redis/datatypes/collection.ts';
import { DumpReader } from '../../../../src/redis/dumps/reader.ts';
import { partitionOf, slotOf } from '../../../../src/common/slot.ts';
import { stringWorld, told } from '../../../cli/string-world.ts';
import { PARTITIONS, WAIT, GONE, Slaves, worldOf } from '../../../cli/commands/backup-world.ts';

const NOT_ONE_INSTANT = 'the backup is not of one instant, and may have only a part of a transaction';

/** The keys of a dump, and the beginnings of their values. @throws unless it is whole. */
function read(dump: Buffer | undefined): readonly (readonly [string, string])[] {
  const reader = new DumpReader({ bytesMax: 128 << 20 });
  const records = [...reader.push(dump ?? Buffer.alloc(0))];
  reader.end();
  return records.map(({ key, value }) => [key.toString(), value?.toString('latin1', 0, 20) ?? '']);
}

/** How often each key is in the dump, with the values that it has there. */
const keysIn = (dump: Buffer | undefined, pattern: RegExp): readonly string[] =>
  [...(dump?.toString('latin1') ?? '').matchAll(pattern)].map(([found]) => found).sort();

describe('backup', () => {
  let slaves: Slaves;

  beforeEach(() => {
    slaves = new Slaves();
    for (let index = 0; index < 40; index += 1) slaves.put(`k${100 + index}`, `=old`);
  });

  const all = (value: string): readonly string[] =>
    Array.from({ length: 40 }, (_, index) => `k${100 + index}\x04=${value}`);

  it('writes every key to a dump that only its owner may read', async () => {
    const { world, files } = worldOf(slaves);
    const { status, out } = await told(world, 'backup', 'f', '--json');
    const dump = files.get('f private');
    expect([status, JSON.parse(out)]).to.deep.equal([0, { keys: 40, bytes: dump?.length, tookMs: 0 }]);
    expect(dump?.toString('latin1', 0, 9)).to.equal('REDIS0009');
    expect(keysIn(dump, /k\d\d\d\x04=old/g)).to.deep.equal(all('old'));
  });

  it('writes collections, and nothing if one is in a form of a later version', async () => {
    const texts = [Buffer.from('field'), Buffer.from('value')];
    const record = encodeCollection({ type: 'hash', isOutgrown: false, texts, scores: [] });
    slaves.data.clear();
    slaves.instead.set(1, [undefined, [Buffer.from('key'), [record], 0]]);
    const { world, files } = worldOf(slaves);
    expect((await told(world, 'backup', 'f')).status).to.equal(0);
    expect(files.get('f private')?.toString('latin1')).to.contain(
      '\x04\x03key\x80\0\0\0\x01\x05field\x05value',
    );

    record[1] = 1;
    slaves.instead.set(5, [undefined, [Buffer.from('key'), [record], 0]]);
    const later = worldOf(slaves);
    expect(await told(later.world, 'backup', 'f')).to.deep.include({
      status: 1,
      err: ['ERR the cluster has values of a later version: use its piazza-client'],
    });
    expect([...later.files.keys()]).to.deep.equal([]);
  });

  it('asks again while a slave is not ready, and closes its snapshots', async () => {
    slaves.instead.set(1, WAIT).set(2, WAIT);
    const { world } = worldOf(slaves);
    expect((await told(world, 'backup', 'f')).err.at(-1)).to.match(/^40 keys in \d+ bytes$/);
    expect(slaves.said.filter((line) => /OPEN|CLOSE/.test(line))).to.have.members([
      'OPEN 0',
      'OPEN 1',
      'CLOSE 0',
      'CLOSE 1',
    ]);
  });

  for (const [kind, owners] of Object.entries({ 'a ring': [0, 1, 0, 1], 'one partition': [0] }))
    describe(`of ${kind} whose snapshots end`, () => {
      beforeEach(() => {
        slaves.owners = owners;
      });

      for (const path of ['f', 'pipe'])
        it(`has each key once, and all from one instant: ${path}`, async () => {
          for (const count of [3, 9, 20, 50]) slaves.instead.set(count, GONE);
          const { world, files, opened } = worldOf(slaves);
          let changes = 0;
          slaves.onOpen = () => {
            changes += 1;
            for (const name of slaves.data.keys()) slaves.put(name, `${changes}`);
          };
          const { status, out } = await told(world, 'backup', path, '--json');
          const dump = files.get(`${path} private`);
          expect([status, opened]).to.deep.equal([0, [path]]);
          expect(JSON.parse(out)).to.include({ keys: 40, bytes: dump?.length });
          expect(read(dump)).to.have.deep.members(
            [...slaves.data.keys()].map((name) => [name, `${changes}`]),
          );
          expect(changes).to.be.at.least(5);
        });

      function tearAfterMuch(): void {
        slaves.data.clear();
        slaves.put('{large}a', Buffer.alloc(65 << 20));
        slaves.put('{large}b', '=old');
        slaves.goneOnceAfter = '{large}a';
      }

      it('takes back from a file what was too large to be held', async () => {
        tearAfterMuch();
        const { world, files } = worldOf(slaves);
        expect((await told(world, 'backup', 'f')).status).to.equal(0);
        expect(read(files.get('f private')).map(([name]) => name)).to.deep.equal(['{large}a', '{large}b']);
      });

      it('fails if that went into a pipe, and leaves no dump there', async () => {
        tearAfterMuch();
        const { world, piped, opened } = worldOf(slaves);
        const { status, err } = await told(world, 'backup', 'pipe');
        expect([status, opened]).to.deep.equal([1, ['pipe']]);
        expect(err.at(-1)).to.match(/^TRYAGAIN a partition changed its owner while it was read.*try again/);
        expect(() => read(Buffer.concat(piped))).to.throw('is cut off');
      });

      it('gives up after five tries', async () => {
        for (let count = 2; count < 100; count += 2) slaves.instead.set(count, GONE);
        const { world, files } = worldOf(slaves);
        const { status, err } = await told(world, 'backup', 'f');
        expect([status, files.size, slaves.said.filter((line) => line === 'OPEN 0').length]).to.deep.equal([
          1, 0, 5,
        ]);
        expect(err.at(-1)).to.match(/^TRYAGAIN .*partition.* changed its owner/);
      });
    });

  it('keeps its snapshot open while a slow pipe takes what was held', async () => {
    slaves.put('{large}a', Buffer.alloc(65 << 20));
    let [nowMs, heardMs, silentMs] = [0, 0, 0];
    const command: Cluster['command'] = (...args) => {
      [silentMs, heardMs] = [Math.max(silentMs, nowMs - heardMs), nowMs];
      return slaves.cluster.command(...args);
    };
    const done = (): Promise<void> => Promise.resolve();
    const write = ({ length }: Buffer): Promise<void> => Promise.resolve(void (nowMs += length / 20));
    const world = stringWorld(
      { ...slaves.cluster, command },
      { monotonicMs: () => nowMs, openSink: () => Promise.resolve({ write, finish: done, abandon: done }) },
    );
    expect((await told(world, 'backup', '-')).status).to.equal(0);
    expect(nowMs).to.be.greaterThan(3_000_000);
    expect(silentMs).to.be.lessThan(30_000);
  });

  it('leaves no file behind when the cluster refuses half way', async () => {
    const { command } = slaves.cluster;
    let count = 0;
    const cluster: Cluster = {
      ...slaves.cluster,
      command: (...args) => {
        count += 1;
        return count < 9 ? command(...args) : Promise.reject(new RefusedError('CLUSTERDOWN', 'lost'));
      },
    };
    const world = stringWorld(cluster);
    expect(await told(world, 'backup', 'f')).to.deep.include({ status: 1, err: ['CLUSTERDOWN lost'] });
    expect([...world.files.keys()]).to.deep.equal([]);
  });

  it('has the users and the functions, or says why not', async () => {
    slaves.functions = ['#!lua name=lib\nreturn'];
    const { world, files } = worldOf(slaves);
    await told(world, 'backup', 'f');
    expect(files.get('f private')?.toString('latin1')).to.contain(
      'piazza-users\x23\0user default on nopass ~* &* +@all\xf5\x15#!lua name=lib\nreturn',
    );

    const refusing = worldOf(slaves);
    const command: Cluster['command'] = (args, call) =>
      args[0] === 'ACL' || args[0] === 'FUNCTION'
        ? Promise.reject(new RefusedError('NOPERM', 'may not see them'))
        : slaves.cluster.command(args, call);
    const connect = () => Promise.resolve({ ...slaves.cluster, command });
    const { status, err } = await told(Object.assign(refusing.world, { connect }), 'backup', 'f');
    expect([status, ...err.slice(1)]).to.deep.equal([
      1,
      'the backup is without users: may not see them; --without-users accepts that',
      'the backup is without functions: may not see them; --without-functions accepts that',
    ]);
    expect(refusing.files.get('f private')?.toString('latin1')).not.to.contain('piazza-users');
  });

  it('writes the rest without what is lost, names that, and fails', async () => {
    slaves.lost = [{ partition: 2, slaves: ['s3', 's4'] }];
    const whole = worldOf(slaves);
    const refused = await told(whole.world, 'backup', 'f');
    expect([refused.status, refused.err[0], whole.files.size]).to.deep.equal([
      1,
      'CLUSTERDOWN partition 2 is lost: no live slave has all of its data. --without-lost leaves out what is lost',
      0,
    ]);
    for (const more of [[], ['--exact']]) {
      const { world, files } = worldOf(slaves);
      const {
        status: exit,
        out,
        err,
      } = await told(world, 'backup', 'f', '--without-lost', '--json', ...more);
      expect([exit, err]).to.deep.equal([
        1,
        ['the backup lacks 1 lost partition, until these return: s3, s4', NOT_ONE_INSTANT],
      ]);
      expect(JSON.parse(out)).to.deep.include({ missing: { partitions: 1, slaves: ['s3', 's4'] } });
      const there = [...slaves.data.keys()].filter((name) => partitionOf(slotOf(name), PARTITIONS) !== 2);
      expect(keysIn(files.get('f private'), /k\d\d\d/g)).to.deep.equal(there.sort());
    }
    expect(slaves.said.join(), 'it is not recorded as a backup').not.to.include('DONE');
  });

  it('says that it is incomplete if it has salvaged anything', async () => {
    slaves.damaged.add(2);
    const { world, files } = worldOf(slaves);
    const { status: exit, out, err } = await told(world, 'backup', 'f', '--salvage', '--json');
    expect([exit, files.size, err.join()]).to.deep.equal([
      1,
      1,
      `the backup may lack keys: it has only what is intact of 1 partition on a damaged disk,${NOT_ONE_INSTANT}`,
    ]);
    expect(JSON.parse(out)).to.deep.include({ salvaged: { partitions: 1 } });
    expect(slaves.said.join(), 'it is not recorded as a backup').not.to.include('DONE');
    slaves.damaged.clear();
    slaves.owners = [0];
    expect((await told(worldOf(slaves).world, 'backup', 'f', '--salvage')).status).to.equal(0);
  });

  it('does without what is lost while it is read', async () => {
    const { world, files, opened } = worldOf(slaves);
    const { command } = slaves.cluster;
    const connect = () =>
      Promise.resolve<Cluster>({
        ...slaves.cluster,
        command: (args, call) => {
          if (args[2] !== 'READ' || String(args[3]) !== '2') return command(args, call);
          slaves.lost = [{ partition: 2, slaves: ['s3'] }];
          return Promise.reject(new RefusedError('CLUSTERDOWN', 'partition 2 is lost'));
        },
      });
    const { status: exit, err } = await told(
      Object.assign(world, { connect }),
      'backup',
      'f',
      '--without-lost',
    );
    expect([exit, err.at(-2), opened.length, files.size]).to.deep.equal([
      1,
      'the backup lacks 1 lost partition, until these return: s3',
      2,
      1,
    ]);
  });

  it('reads no faster than it may', async () => {
    let nowMs = 0;
    const { world } = worldOf(slaves);
    for (let index = 0; index < 4; index += 1) slaves.put(`large${index}`, Buffer.alloc(1 << 20));
    const sleep = (ms: number): Promise<void> => Promise.resolve(void (nowMs += ms));
    Object.assign(world, { sleep, monotonicMs: () => nowMs });
    expect((await told(world, 'backup', 'f', '--rate', '2097152')).status).to.equal(0);
    expect(nowMs).to.be.within(2_000, 2_010);
    const { status: exit, err } = await told(worldOf(slaves).world, 'backup', 'f', '--rate', '1000');
    expect([exit, err[0]]).to.deep.equal([
      2,
      'piazza-client: --rate must be a whole number from 1048576 (bytes per second)',
    ]);
  });

  /** After the first few, each of them takes 200 ms. */
  function backUpAfterWaits(count: number) {
    for (let read = 1; read < count; read += 1) slaves.instead.set(read, WAIT);
    let nowMs = 0;
    const world = stringWorld(slaves.cluster, {
      monotonicMs: () => nowMs,
      sleep: (ms) => Promise.resolve(void (nowMs += ms)),
    });
    return told(world, 'backup', 'f');
  }

  it('waits for minutes while the owner writes its checkpoints', async () => {
    expect(await backUpAfterWaits(1_000)).to.include({ status: 0 });
  });

  it('asks the next owner if the snapshot is gone after such a wait', async () => {
    slaves.instead.set(1_000, GONE);
    expect(await backUpAfterWaits(1_000)).to.include({ status: 0 });
  });

  it('gives up if nothing comes for long', async () => {
    const { status, err } = await backUpAfterWaits(4_000);
    expect([status, ...err]).to.deep.equal([
      1,
      'TRYAGAIN no slave could provide a snapshot of partition 0 for 600 seconds',
    ]);
  });
});
