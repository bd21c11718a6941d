/** Append-only files in a directory that a Redis uses, too. */
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { ageOf } from '../../../src/server/loading/io/age.ts';
import { checkAppendOnly } from '../../../src/server/loading/io/append-only.ts';
import { SavedFiles } from '../../../src/gateway/io/saving/saved-files.ts';
import {
  forgetStop,
  noteLoaded,
  noteStop,
  fingerprintOfFiles,
  refuseLaterFiles,
} from '../../../src/server/loading/io/later-files.ts';

const DEL = '*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n';

function dumpWith(field: string, time: string): Buffer {
  const text = (one: string): string => String.fromCharCode(one.length) + one;
  return Buffer.from(`REDIS0009\xfa${text(field)}${text(time)}\xff${'\0'.repeat(8)}`, 'latin1');
}

/** Repeats `touch`, since the clock of a file system is coarse. */
function untilTouched(path: string, touch: () => void): void {
  const before = statSync(path).ctimeMs;
  while (statSync(path).ctimeMs === before) touch();
}

describe('append-only files beside a Redis', () => {
  let [dir, folder] = ['', ''];

  function leave(name: string): void {
    writeFileSync(join(folder, `${name}.manifest`), `file ${name}.1.incr.aof seq 1 type i\n`);
    writeFileSync(join(folder, `${name}.1.incr.aof`), DEL);
  }

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-files-'));
    folder = join(dir, 'aof');
    mkdirSync(folder);
    leave('a');
  });

  afterEach(() => rmSync(dir, { recursive: true }));

  it('are replaced without moving those of another server', async () => {
    leave('a.6380');
    const places = { dir, home: dir, dbfilename: 'dump.rdb', appendfilename: 'a', appenddirname: 'aof' };
    const files = new SavedFiles(places, 'store', {
      onKept: () => undefined,
      checkRoom: () => Promise.resolve(),
    });
    for (const dump of ['the first dump', 'the second dump']) {
      writeFileSync(files.temporary, dump);
      await files.publish({ dump: false, appendOnly: true });
      await files.removeTemporary();
    }
    expect(readdirSync(dir)).to.have.members(['aof', 'aof.before-piazza', 'saved']);
    expect(readdirSync(`${folder}.before-piazza`)).to.have.members(['a.manifest', 'a.1.incr.aof']);
    expect(readdirSync(folder)).to.have.members([
      'a.manifest',
      'a.1.base.rdb',
      'a.6380.manifest',
      'a.6380.1.incr.aof',
    ]);
    expect(readFileSync(join(folder, 'a.1.base.rdb'), 'utf8')).to.equal('the second dump');
  });

  it('stop the start if they are newer than the store', async () => {
    const [manifest, log] = [join(folder, 'a.manifest'), join(dir, 'slave', 'log.0')];
    const refusal = (): Promise<unknown> => refuseLaterFiles(manifest, true, dir).catch(String);
    mkdirSync(join(dir, 'slave'));
    writeFileSync(log, '');
    utimesSync(log, 2_000, 2_000);
    expect(await refusal()).to.include(`a Redis has written ${manifest} after`);
    noteLoaded(dir, await fingerprintOfFiles(manifest));
    expect(await refusal(), 'a copy of those that were loaded').to.equal(undefined);
    appendFileSync(join(folder, 'a.1.incr.aof'), DEL);
    expect(await refusal()).to.include('a Redis has written');
    utimesSync(join(folder, 'a.1.incr.aof'), 1_000, 1_000);
    leave('a.6380');
    expect(await refusal()).to.equal(undefined);
  });

  it('tell whether they have keys or commands', async () => {
    const ageWith = async (base: string, commands: string) => {
      const paths = [join(folder, base), join(folder, 'a.1.incr.aof')] as const;
      writeFileSync(paths[0], dumpWith('ctime', '2000'));
      writeFileSync(paths[1], commands);
      return (await ageOf(paths, true)).age;
    };
    expect(await ageWith('a.1.base.rdb', '')).to.include({ bytes: 0 });
    expect(await ageWith('a.2.base.rdb', '')).to.include({ isRewritten: true });
    expect(await ageWith('a.2.base.rdb', DEL)).not.to.include({ bytes: 0 });
    expect((await ageOf([join(folder, 'a.2.base.rdb')], false)).age, 'a dump').to.include({ bytes: 0 });
  });

  describe('stop the start', () => {
    function storeAt(seconds: number): void {
      mkdirSync(join(dir, 'slave'), { recursive: true });
      writeFileSync(join(dir, 'slave', 'log.0'), '');
      utimesSync(join(dir, 'slave', 'log.0'), seconds, seconds);
    }

    it('if Redis 6 has appended to the file that Piazza wrote', async () => {
      const path = join(dir, 'appendonly.aof');
      storeAt(2_000);
      writeFileSync(path, dumpWith('piazza-time', '1999000'));
      expect(await refuseLaterFiles(path, true, dir).catch(String)).to.equal(undefined);
      appendFileSync(path, DEL);
      expect(await refuseLaterFiles(path, true, dir).catch(String)).to.include('a Redis has written');
    });

    it('if Redis 7 has made such a file its base', async () => {
      storeAt(2_000);
      writeFileSync(join(folder, 'a.1.incr.aof'), '');
      writeFileSync(join(folder, 'a'), DEL);
      const refusal = await refuseLaterFiles(join(folder, 'a.manifest'), true, dir).catch(String);
      expect(refusal).to.include('a Redis has written');
    });

    it('also in a copy of the volume, where the store looks new', async () => {
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The files are dated after the stop, which has the real time.
      const [path, now] = [join(dir, 'dump.rdb'), Math.ceil(Date.now() / 1_000)];
      await noteStop(dir, { warn: (text) => expect.fail(text) });
      writeFileSync(path, dumpWith('ctime', `${now + 10}`));
      utimesSync(path, now + 20, now + 20);
      storeAt(now + 21);
      expect(await refuseLaterFiles(path, false, dir).catch(String)).to.include('a Redis has written');
      forgetStop(dir);
      expect(await refuseLaterFiles(path, false, dir).catch(String)).to.equal(undefined);
    });

    it('as does a dump from the last second of the store', async () => {
      const path = join(dir, 'dump.rdb');
      writeFileSync(path, dumpWith('ctime', '2000'));
      storeAt(2_000.5);
      expect(await refuseLaterFiles(path, false, dir).catch(String)).to.include('a Redis has written');
      storeAt(2_001.5);
      expect(await refuseLaterFiles(path, false, dir).catch(String)).to.equal(undefined);
    });
  });

  it('keep an earlier dump that was put back', async () => {
    const places = { dir, home: dir, dbfilename: 'dump.rdb', appendfilename: 'a', appenddirname: 'aof' };
    const files = new SavedFiles(places, 'store', {
      onKept: () => undefined,
      checkRoom: () => Promise.resolve(),
    });
    const save = async (dump: string): Promise<void> => {
      writeFileSync(files.temporary, dump);
      await files.publish({ dump: true, appendOnly: false });
      await files.removeTemporary();
    };
    await save('the backup');
    await save('after the mistake');
    writeFileSync(join(dir, 'dump.rdb'), 'the backup');
    await save('the next dump');
    expect(readFileSync(join(dir, 'dump.rdb.before-piazza'), 'utf8')).to.equal('the backup');
  });

  it('keep the last dump if it was put back or disowned, but not after a change of the whole volume', async () => {
    const places = { dir, home: dir, dbfilename: 'dump.rdb', appendfilename: 'a', appenddirname: 'own' };
    const kept: string[] = [];
    const files = new SavedFiles(places, 'store', {
      onKept: (_, name) => kept.push(readFileSync(name, 'utf8')),
      checkRoom: () => Promise.resolve(),
    });
    const save = async (dump: string): Promise<void> => {
      writeFileSync(files.temporary, dump);
      await files.publish({ dump: true, appendOnly: true });
      await files.removeTemporary();
    };
    await save('replaced');
    await save('copied back');
    utimesSync(join(dir, 'dump.rdb'), 1_000, 1_000);
    await save('disowned');
    await files.disownDump();
    const [dump, away, list] = ['dump.rdb', 'away', 'saved'].map((name) => join(dir, name));
    await save('moved back');
    untilTouched(dump, () => {
      renameSync(dump, away);
      renameSync(away, dump);
    });
    await save('given to another group');
    for (const path of [dump, list]) untilTouched(path, () => chmodSync(path, 0o660));
    await save('the last');
    expect(kept).to.deep.equal(['copied back', 'disowned', 'moved back']);
    const names = readdirSync(dir);
    for (const text of ['linked', 'linked again']) {
      untilTouched(dump, () => chmodSync(dump, 0o600));
      await save(text);
    }
    expect(readdirSync(dir)).to.deep.equal(names);
    expect(readFileSync(`${dump}.before-piazza.touched`, 'utf8')).to.equal('linked');
  });

  it('share no file with the dump, over which a backup may be copied', async () => {
    const places = { dir, home: dir, dbfilename: 'dump.rdb', appendfilename: 'a', appenddirname: 'aof' };
    const files = new SavedFiles(places, 'store', {
      onKept: () => undefined,
      checkRoom: () => Promise.resolve(),
    });
    const dump = join(dir, 'dump.rdb');
    writeFileSync(dump, 'the dump of Redis');
    await files.keepDump();
    await files.keepDump();
    writeFileSync(dump, 'a backup');
    await files.keepDump();
    writeFileSync(files.temporary, 'our dump');
    await files.publish({ dump: true, appendOnly: true });
    writeFileSync(dump, 'another backup');

    const kept = readdirSync(dir).filter((name) => name.startsWith('dump.rdb.before'));
    const texts = [...kept, 'aof/a.1.base.rdb'].map((name) => readFileSync(join(dir, name), 'utf8'));
    expect(texts).to.deep.equal(['the dump of Redis', 'a backup', 'our dump']);
  });

  it('are not loaded in part if they have grown since their check', async () => {
    const options = { partitions: 1, databases: 16, mayBeCut: true, realNameOf: (name: string) => name };
    const checked = await checkAppendOnly(join(folder, 'a.manifest'), options);
    checked.checkUnchanged();
    appendFileSync(join(folder, 'a.1.incr.aof'), DEL);
    expect(() => checked.checkUnchanged()).to.throw('has changed since it was checked');
  });
});
