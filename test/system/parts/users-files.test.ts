/** The password file and the users file, with real files; whoever carries out the orders only notes them. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { UsersChange } from '../../../src/redis/users/change.ts';
import { usersFrom } from '../../../src/redis/users/users.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { passwords } from '../../../src/redis/users/io/passwords.ts';
import { UsersFiles, usersAtStart } from '../../../src/coordination/io/users-files.ts';

const DEFAULT = 'user default on nopass ~* &* +@all';
const APP = 'user app on resetchannels -@all +get';
const PRIVATE = { mode: 0o600 };
/** The hash is that of the bytes. */
const hashOf = (password: string): string => `#${passwords.hash(Buffer.from(password).toString('latin1'))}`;

describe('the files with passwords and users', () => {
  let dir: string;
  let usersFile: string;
  let passwordFile: string;

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-users-'));
    usersFile = join(dir, 'users');
    passwordFile = join(dir, 'password');
  });

  afterEach(() => rmSync(dir, { recursive: true }));

  const files = (
    paths: Parameters<typeof usersAtStart>[0],
    onOrder: (change: UsersChange) => void,
  ): UsersFiles =>
    new UsersFiles(paths, {
      log: createLog({ format: 'text', level: 'error' }),
      order: (change) => {
        onOrder(change);
        return Promise.resolve(undefined);
      },
      users: () => usersFrom([APP, DEFAULT]),
    });

  it('take no first password without a secret', async () => {
    const change = { kind: 'set', name: 'default', words: ['resetpass', hashOf('pw')] } as const;
    const refusalWith = (secretFile?: string) =>
      files({ secretFile }, () => undefined).change(change, 'a client');
    expect(
      [await refusalWith(), await refusalWith('secret')].map((why) => why?.includes('--secret-file')),
    ).to.deep.equal([true, undefined]);
  });

  it('say at the start who there is: those of the users file alone, or the known ones with a new password', () => {
    const known = { version: 3, lines: [APP, DEFAULT], libraries: ['#!lua …'] };
    expect(usersAtStart({}, known)).to.equal(undefined);
    writeFileSync(usersFile, 'user b on');
    expect(usersAtStart({ usersFile }, known)).to.deep.equal({
      ...known,
      version: 4,
      lines: ['user b on resetchannels -@all', DEFAULT],
    });
    writeFileSync(passwordFile, ' one \r\n\nvoilà\n', PRIVATE);
    expect(usersAtStart({ passwordFile }, known)).to.deep.equal({
      ...known,
      version: 4,
      lines: [APP, `user default on ${hashOf('one')} ${hashOf('voilà')} ~* &* +@all`],
    });
  });

  it('say the same however they were saved', () => {
    const saved = (text: string): readonly Buffer[] => [
      Buffer.from(`\ufeff${text}`),
      Buffer.from(`\ufeff${text}`, 'utf16le'),
      Buffer.from(text.replaceAll('\n', '\r')),
    ];
    const app = `user jörg on ${hashOf('voilà')} resetchannels -@all`;
    for (const bytes of saved('user jörg on >voilà\n\nuser default on nopass ~* &* +@all\n')) {
      writeFileSync(usersFile, bytes);
      const lines = usersAtStart({ usersFile })?.lines.map((line) => Buffer.from(line, 'latin1').toString());
      expect(lines).to.deep.equal([DEFAULT, app]);
    }
    for (const bytes of saved('\n voilà \n')) {
      writeFileSync(passwordFile, bytes, PRIVATE);
      expect(usersAtStart({ passwordFile })?.lines[0]).to.contain(hashOf('voilà'));
    }
    expect(usersAtStart({ password: 'voilà' })?.lines[0]).to.contain(hashOf('voilà'));
  });

  it('let in whoever passes on the bytes of the file, its mark included', () => {
    writeFileSync(passwordFile, '\ufeffone\n', PRIVATE);
    const [line] = usersAtStart({ passwordFile })?.lines ?? [];
    expect(line).to.contain(`${hashOf('one')} ${hashOf('\ufeffone')}`);
  });

  it('keep the server from starting if they make no sense', () => {
    writeFileSync(usersFile, 'user b on\nuser b off');
    expect(() => usersAtStart({ usersFile })).to.throw(`${usersFile}:2: Duplicate user 'b' found`);
    writeFileSync(passwordFile, '\n', PRIVATE);
    expect(() => usersAtStart({ passwordFile })).to.throw('has no password in it');
    expect(() => usersAtStart({ passwordFile: join(dir, 'none') })).to.throw(
      `there is no file ${join(dir, 'none')}: run`,
    );
    expect(() => usersAtStart({ passwordFile: dir })).to.throw(`${dir} is a directory, not a file`);
    chmodSync(passwordFile, 0o644);
    expect(() => usersAtStart({ passwordFile })).to.throw('every user of this machine can read');
  });

  it('are quoted as they were written, with their names', async () => {
    const file = join(dir, 'üsers');
    writeFileSync(file, 'user b on Mië');
    const refusal = await files({ usersFile: file }, () => undefined).change({ kind: 'load' }, 'somebody');
    expect(refusal).to.equal(`${file}:1: Syntax error (Mië). Nothing was changed`);
  });

  it('are read and written when a client asks for it', async () => {
    const orders: UsersChange[] = [];
    const held = files({ usersFile }, (change) => orders.push(change));
    expect(await held.change({ kind: 'load' }, 'somebody')).to.match(/ENOENT.*Nothing was changed$/);
    expect(await held.change({ kind: 'save' }, 'somebody')).to.equal(undefined);
    expect(readFileSync(usersFile, 'latin1')).to.equal(`${APP}\n${DEFAULT}\n`);
    expect(statSync(usersFile).mode & 0o777, 'nobody else may read the hashes').to.equal(0o600);
    expect(await held.change({ kind: 'load' }, 'somebody')).to.equal(undefined);
    writeFileSync(usersFile, 'nonsense');
    expect(await held.change({ kind: 'load' }, 'somebody')).to.match(/:1: .*Nothing was changed$/);
    expect(orders).to.deep.equal([{ kind: 'replace', lines: [APP, DEFAULT] }]);
    expect(await files({}, () => undefined).change({ kind: 'load' }, 'somebody')).to.contain(
      'not configured to use an ACL file',
    );
  });

  it('put a new password in force when it is written', async () => {
    writeFileSync(passwordFile, 'one', PRIVATE);
    const order = new Promise<UsersChange>((resolve) => {
      files({ passwordFile }, resolve);
    });
    // The watch begins behind our back, with a first look at the file, which is done before we have read it.
    await readFile(passwordFile);
    writeFileSync(passwordFile, 'two\none', PRIVATE);
    expect(await order).to.deep.equal({
      kind: 'set',
      name: 'default',
      words: ['on', 'resetpass', hashOf('two'), hashOf('one')],
    });
  });
});
