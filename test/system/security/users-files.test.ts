/** The password file and the users file, with real files; whoever carries out the orders only notes them. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type FileHandle, open, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';

import { expect } from 'chai';

import type { UsersChange } from '../../../src/redis/acl/change.ts';
import { linesOf, usersFrom } from '../../../src/redis/acl/users.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { passwords } from '../../../src/redis/acl/io/passwords.ts';
import type { DeclaredUsers } from '../../../src/common/message/servers.ts';
import { declaredUsersOf, UsersFiles } from '../../../src/coordination/settings/io/users-files.ts';
import { usersBy } from '../../../src/coordination/settings/merged-users.ts';

const DEFAULT = 'user default on nopass ~* &* +@all';
const APP = 'user app on resetchannels -@all +get';
const PRIVATE = { mode: 0o600 };
/** The hash is that of the bytes. */
const hashOf = (password: string): string => `#${passwords.hash(Buffer.from(password).toString('latin1'))}`;

function linesBy(
  paths: Parameters<typeof declaredUsersOf>[0],
  known: readonly string[] = [],
): readonly string[] {
  return linesOf(usersBy(declaredUsersOf(paths), usersFrom(known), []));
}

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
    paths: Parameters<typeof declaredUsersOf>[0],
    onOrder: (change: UsersChange) => void,
    declare: (users: DeclaredUsers) => void = () => undefined,
    inForce = [APP, DEFAULT],
  ): UsersFiles =>
    new UsersFiles(paths, {
      log: createLog({ format: 'text', level: 'error' }),
      order: (change) => {
        onOrder(change);
        return Promise.resolve(undefined);
      },
      users: () => usersFrom(inForce),
      version: () => 1,
      declarer: {
        kept: Promise.resolve(),
        declared: () => undefined,
        note: (step) =>
          Promise.resolve(void (step.kind !== 'failed' && step.kind !== 'writing' && declare(step.users))),
        askToReread: () => Promise.resolve(new Map()),
      },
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
    const known = [APP, DEFAULT];
    expect(declaredUsersOf({})).to.equal(undefined);
    writeFileSync(usersFile, 'user b on');
    expect(linesBy({ usersFile }, known)).to.deep.equal(['user b on resetchannels -@all', DEFAULT]);
    writeFileSync(passwordFile, ' one \r\n\nvoilà\n', PRIVATE);
    expect(linesBy({ passwordFile }, known)).to.deep.equal([
      APP,
      `user default on ${hashOf('one')} ${hashOf('voilà')} ~* &* +@all`,
    ]);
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
      const lines = linesBy({ usersFile }).map((line) => Buffer.from(line, 'latin1').toString());
      expect(lines).to.deep.equal([DEFAULT, app]);
    }
    for (const bytes of saved('\n voilà \n')) {
      writeFileSync(passwordFile, bytes, PRIVATE);
      expect(linesBy({ passwordFile })).to.deep.equal([`user default on ${hashOf('voilà')} ~* &* +@all`]);
    }
    expect(linesBy({ password: 'voilà' })[0]).to.contain(hashOf('voilà'));
  });

  it('keep the server from starting if they make no sense', () => {
    writeFileSync(usersFile, 'user b on\nuser b off');
    expect(() => declaredUsersOf({ usersFile })).to.throw(`${usersFile}:2: Duplicate user 'b' found`);
    writeFileSync(usersFile, 'user b on');
    expect(() => declaredUsersOf({ usersFile, hasRequirepass: true })).to.throw('despite requirepass');
    writeFileSync(passwordFile, '\n', PRIVATE);
    expect(() => declaredUsersOf({ passwordFile })).to.throw('has no password in it');
    expect(() => declaredUsersOf({ passwordFile: join(dir, 'none') })).to.throw(
      `there is no file ${join(dir, 'none')}: run`,
    );
    expect(() => declaredUsersOf({ passwordFile: dir })).to.throw(`${dir} is a directory, not a file`);
    chmodSync(passwordFile, 0o644);
    expect(() => declaredUsersOf({ passwordFile })).to.throw('every user of this machine can read');
  });

  it('open no protected cluster unless they say so, at ACL LOAD or at a start', async () => {
    const fail = (): never => expect.fail('something was changed');
    const texts = ['', ' \t\r\n\n', '# users\n', '\ufeff', `${APP}\n`];
    for (const bytes of [...texts.map((text) => Buffer.from(text)), Buffer.from('\ufeff', 'utf16le')]) {
      writeFileSync(usersFile, bytes);
      for (const rules of [`on ${hashOf('pw')} ~* &* +@all`, 'off', 'on nopass ~* +@read']) {
        const before = [`user default ${rules}`];
        const refusal = await files({ usersFile }, fail, fail, before).change({ kind: 'load' }, 'somebody');
        expect(refusal).to.match(
          /is empty or has no line for the user default.*restore the file.*Nothing was/,
        );
        expect(() => declaredUsersOf({ usersFile }, usersFrom(before))).to.throw('restore the file');
      }
      expect(linesBy({ usersFile }), 'an open cluster').to.include(DEFAULT);
      expect(await files({ usersFile }, () => undefined).change({ kind: 'load' }, 'somebody')).to.equal(
        undefined,
      );
    }
    writeFileSync(usersFile, `# on purpose\n${DEFAULT}`);
    expect(declaredUsersOf({ usersFile }, usersFrom(['user default off']))).to.have.property(
      'kind',
      'replace',
    );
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

  it('are declared as saved only after the file and its folder are flushed', async () => {
    const probe = await open(dir, 'r');
    await probe.close();
    const seen: string[] = [];
    const sync = mock.method(Object.getPrototypeOf(probe) as FileHandle, 'sync', () => {
      seen.push(readFileSync(usersFile, 'latin1') === APP ? 'file' : 'folder');
      return Promise.resolve();
    });
    writeFileSync(usersFile, APP, { mode: 0o644 });
    const held = files(
      { usersFile },
      () => undefined,
      () => seen.push('note'),
    );
    await held.change({ kind: 'save' }, 'somebody').finally(() => sync.mock.restore());
    expect(seen).to.deep.equal(['file', 'folder', 'note']);
    expect(statSync(usersFile).mode & 0o777).to.equal(0o600);
  });

  it('are not declared by an ACL LOAD that a server misses', async () => {
    const coordination = ['a', 'b'].map((host) => ({ host, port: 1 }));
    const fail = (): never => expect.fail('something was changed');
    writeFileSync(usersFile, APP);
    const refusal = await files({ usersFile, coordination }, fail, fail).change({ kind: 'load' }, 'somebody');
    expect(refusal).to.match(/^not all servers can read/);
  });

  it('are declared without ACL LOAD only if they say what is in force', () => {
    const declared: DeclaredUsers[] = [];
    const held = files(
      { usersFile },
      () => undefined,
      (users) => declared.push(users),
    );
    for (const text of ['nonsense', 'user b on', APP]) {
      writeFileSync(usersFile, text);
      held.adoptIfInForce();
    }
    expect(declared).to.deep.equal([{ kind: 'replace', lines: [APP, DEFAULT] }]);
  });

  it('declare a new password when it is written', async () => {
    writeFileSync(passwordFile, 'one', PRIVATE);
    const order = new Promise<UsersChange>((resolve) => {
      files({ passwordFile }, () => undefined, resolve);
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
