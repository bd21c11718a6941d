import { expect } from 'chai';

import { RefusedError } from '../../../src/client/errors.ts';
import { itemOf } from '../../../src/redis/dumps/indexes/catalog-item.ts';
import { DumpWriter } from '../../../src/redis/dumps/writer.ts';
import { aboutOf } from '../../../src/transfer/backup.ts';
import { newReader } from '../../../src/transfer/files/dump-file.ts';
import { Slaves, worldOf } from '../../cli/commands/backup-world.ts';
import { restored } from '../../cli/commands/restore-world.ts';
import { mapCluster, told } from '../../cli/string-world.ts';

const INDEX = itemOf('FT.CREATE i ON HASH SCHEMA t TEXT'.split(' ').map((word) => Buffer.from(word)));

function dumpWith(about: Readonly<Record<string, string>>, items = [INDEX]): Buffer {
  const writer = new DumpWriter();
  return Buffer.concat([writer.begin(about), writer.catalog(items), writer.end()]);
}

/** Without a version, the cluster hides HELLO. */
async function outcomeAt(version: string | undefined, dump: Buffer, ...options: readonly string[]) {
  const there = mapCluster({
    command: ([name]) => {
      if (name !== 'HELLO') return Promise.resolve(name === 'DBSIZE' ? 0 : []);
      return version === undefined
        ? Promise.reject(new RefusedError('ERR', "unknown command 'HELLO'"))
        : Promise.resolve([Buffer.from('version'), Buffer.from(version)]);
    },
  });
  const { status, err } = await restored(dump, there, options);
  return [status, ...err].join();
}

describe('the version of Redis in a dump', () => {
  it("is the cluster's in a backup, and a restore of indexes into another one fails", async () => {
    const slaves = new Slaves();
    slaves.version = '8.4.0';
    const { world, files } = worldOf(slaves);
    await told(world, 'backup', 'f');
    const reader = newReader();
    expect([...reader.push(files.get('f private'))]).to.deep.equal([]);
    const dump = dumpWith(Object.fromEntries(reader.about));
    expect(await outcomeAt('7.4.0', dump)).to.match(/^1,.* 1 search index.*only with --redis-version 8\.4/);
    expect(await outcomeAt('7.4.0', dump, '--other-version')).to.match(/^0,/);
    expect(await outcomeAt('8.4.0', dump)).to.match(/^0,/);
    expect(await outcomeAt(undefined, dump)).to.match(/^4,/);
  });

  it('is compared for a dump of Redis, too', async () => {
    expect(await outcomeAt('7.4.0', dumpWith({ 'redis-ver': '8.2.1' }))).to.match(/^1,/);
    expect(await outcomeAt('8.4.0', dumpWith({ 'redis-ver': '7.2.4' }))).to.match(/^1,/);
    expect(await outcomeAt('7.4.0', dumpWith({ 'redis-ver': '7.2.4' }))).to.match(/^0,/);
  });

  it('does not matter without an index, or in a backup that does not tell it', async () => {
    expect(await outcomeAt('7.4.0', dumpWith(aboutOf(1, 1, '8.4'), []))).to.match(/^0,/);
    expect(await outcomeAt('8.4.0', dumpWith(aboutOf(1, 1, undefined)))).to.match(/^0,/);
  });
});
