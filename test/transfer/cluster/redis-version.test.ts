import { expect } from 'chai';

import { RefusedError } from '../../../src/client/errors.ts';
import { itemOf } from '../../../src/redis/dumps/indexes/catalog-item.ts';
import { DumpWriter } from '../../../src/redis/dumps/writer.ts';
import { aboutOf } from '../../../src/transfer/backup.ts';
import { newReader } from '../../../src/transfer/files/dump-file.ts';
import { Slaves, worldOf } from '../../cli/commands/backup-world.ts';
import { restored } from '../../cli/commands/restore-world.ts';
import { mapCluster, stringWorld, told } from '../../cli/string-world.ts';

const INDEX = itemOf('FT.CREATE i ON HASH SCHEMA t TEXT'.split(' ').map((word) => Buffer.from(word)));

function dumpWith(about: Readonly<Record<string, string>>, items = [INDEX]): Buffer {
  const writer = new DumpWriter();
  return Buffer.concat([writer.begin(about), writer.catalog(items), writer.end()]);
}

/** Without a version, the cluster hides HELLO. */
const clusterAt = (version: string | undefined) =>
  mapCluster({
    command: ([name]) => {
      if (name !== 'HELLO') return Promise.resolve(name === 'DBSIZE' ? 0 : []);
      return version === undefined
        ? Promise.reject(new RefusedError('ERR', "unknown command 'HELLO'"))
        : Promise.resolve([Buffer.from('version'), Buffer.from(version)]);
    },
  });

async function outcomeAt(version: string | undefined, dump: Buffer, ...options: readonly string[]) {
  const { status, err } = await restored(dump, clusterAt(version), options);
  return [status, ...err].join();
}

describe('the version of Redis in an export', () => {
  const index = '{"search":["FT.CREATE","i","ON","HASH","SCHEMA","t","TEXT"]}';
  async function importedAt(version: string, mark: object, line: string, ...options: readonly string[]) {
    const world = stringWorld(clusterAt(version));
    const begin = JSON.stringify({ export: 'begin', ...mark });
    world.files.set('f', [begin, line, '{"export":"end","lines":1}'].join('\n'));
    const { status, err } = await told(world, 'import', 'f', ...options);
    return [status, ...err].join();
  }

  it('fails an import of indexes into another one', async () => {
    const mark = { redisVersion: '8.4' };
    expect(await importedAt('7.4.0', mark, index)).to.match(/^1,.*only with --redis-version 8\.4/);
    expect(await importedAt('7.4.0', mark, index, '--other-version')).to.match(/^0,.*only with/);
    expect(await importedAt('8.4.0', mark, index)).to.match(/^0,/);
    expect(await importedAt('8.4.0', { redisVersion: '12.0' }, index)).to.match(/^1,.*version 12\.0/);
  });

  it('does not matter without an index, or if the export does not tell it', async () => {
    expect(await importedAt('7.4.0', { redisVersion: '8.4' }, '{"key":"a","value":"1"}')).to.match(/^0,/);
    expect(await importedAt('8.4.0', {}, index)).to.match(/^0,/);
  });
});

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
