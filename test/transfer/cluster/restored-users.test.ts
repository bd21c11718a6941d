import { expect } from 'chai';

import { RefusedError } from '../../../src/client/errors.ts';
import { OK } from '../../../src/common/reply.ts';
import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import { shownLine } from '../../../src/redis/acl/user.ts';
import { HASHED, linesOf, usersIn, withUser } from '../../../src/redis/acl/users.ts';
import { restored } from '../../cli/commands/restore-world.ts';
import { mapCluster } from '../../cli/string-world.ts';
import { dumpOf } from '../../redis/rdb/dump-bytes.ts';

const [ONE, OTHER] = ['1', '2'].map((digit) => `#${digit.repeat(64)}`);
const ALL = '~* &* +@all';
const OPEN = `default on nopass ${ALL}`;

/** A cluster with these users, which takes no command once `default` has changed. */
function clusterWith(...lines: readonly string[]) {
  let users = usersIn(lines.map((line) => `user ${line}`).join('\n'), 'file', HASHED);
  const first = users.get('default');
  const list = () => linesOf(users).map(shownLine);
  const set = ([name, ...rules]: readonly string[]): void => {
    users = withUser(users, name, rules, { hash: () => OTHER.slice(1) });
    expect(users).not.to.be.instanceOf(RuleProblem);
  };
  const there = mapCluster({
    command: ([name, arg, ...rest]) => {
      if (name !== 'ACL') return Promise.resolve(name === 'DBSIZE' ? 0 : name === 'SET' ? OK : []);
      if (arg === 'LIST') return Promise.resolve(list().map((line) => Buffer.from(line)));
      set(rest.map(String));
      return Promise.resolve(OK);
    },
  });
  const command = (args, options) =>
    users.get('default') === first
      ? there.command(args, options)
      : Promise.reject(new RefusedError('NOPERM', 'may not'));
  return { there: { ...there, command }, list, set };
}

const backupWith = (...lines: readonly string[]): Buffer =>
  dumpOf(250, 'piazza-users', `\0${lines.map((line) => `user ${line}`).join('\n')}`, 0, 'a', '1');

describe('restore --users', () => {
  for (const line of [
    `default off nopass ${ALL}`,
    `default on ${ONE} ${ALL}`,
    'default on nopass ~pub:* resetchannels -@all +get (~other:* resetchannels -@all +set)',
  ])
    it(`ends by closing a new cluster as the backup's was: ${line.slice(0, 25)}`, async () => {
      const { there, list } = clusterWith(OPEN);
      const lines = [line, `root on ${ONE} ${ALL}`];
      const { status, err } = await restored(backupWith(...lines), there, ['--users']);
      expect([status, list()]).to.deep.equal([0, lines.map((one) => `user ${one}`)]);
      expect(err.at(-1)).to.include('the user default was open to everybody');
    });

  it('fails if the cluster stays open, by --merge keep or by its refusal', async () => {
    const backup = backupWith(`default on ${ONE} ${ALL}`);
    const { there, list } = clusterWith(OPEN);
    const kept = await restored(backup, there, ['--users', '--merge', 'keep']);
    expect([kept.status, list()]).to.deep.equal([1, [`user ${OPEN}`]]);
    expect(kept.err.at(-1)).to.equal("the user default needs no password, unlike the backup's: give it one");

    const command = (args, options) =>
      args[1] === 'SETUSER' ? Promise.reject(new RefusedError('ERR', 'no')) : there.command(args, options);
    const refused = await restored(backup, { ...there, command }, ['--users']);
    expect([refused.status, refused.err.at(-1)].join()).to.match(/^1,the data is open to everybody/);
  });

  for (const [present, saved] of [
    [`default on ${OTHER} ${ALL}`, `default off ${ONE} ${ALL}`],
    [`default on ${OTHER} ${ALL}`, `default on ${ONE} ~* &* +@all -flushall`],
    [`app on ${ONE} ${ALL}`, `app on ${ONE} ~it's:$HOME &* +get`],
    ['app on nopass ~* +get', 'app on ~* +get'],
    [`app on ${ONE} ~a* +get`, `app on ${ONE} ~ab* +get`],
    [`app on ${ONE} ~a* +@all`, `app on ${ONE} %R~a* +@all`],
    [`app on ${ONE} &* +@all`, `app on ${ONE} &news +@all`],
    [`app on ${ONE} ~* +get`, `app on ${ONE} ~* db=1 +get`],
    [`app on ${ONE} ~a +get (~b +set)`, `app on ${ONE} ~a +get (~b +get)`],
  ])
    it(`names the command that limits ${present.replace(/#\w+/, '#')} like ${saved.replace(/#\w+/, '#')}`, async () => {
      const { there, set, list } = clusterWith(present, `root on ${ONE} ${ALL}`);
      const { status, err } = await restored(backupWith(saved), there, ['--users']);
      const [, mend] = err.at(-1).split('ACL SETUSER ');
      expect([status, mend.includes('#')]).to.deep.equal([1, false]);
      expect(mend, 'each word is quoted for a shell').to.match(/^('[^']*'|\\'| )+$/);
      set(mend.split(' ').map((word) => word.slice(1, -1).replaceAll(`'\\''`, "'")));
      const mended = clusterWith(...list().map((line) => line.slice('user '.length)));
      expect(await restored(backupWith(saved), mended.there, ['--users'])).to.include({ status: 0 });
    });

  it('asks for a password that a limited user lacks, without a command', async () => {
    const { there } = clusterWith('default on nopass ~* +get');
    const { status, err } = await restored(backupWith(`default on ${ONE} ${ALL}`), there, ['--users']);
    expect([status, err.at(-1)].join()).to.match(/^1,the user default needs no password.*give it one$/);
  });

  for (const rules of [`off ${ONE} ${ALL}`, `on ${ALL}`, `on ${ONE} ${ALL} -acl`])
    it(`leaves somebody who can change users, beside an admin with ${rules.replace(/#\w+/, '#')}`, async () => {
      const backup = backupWith(`default off nopass ${ALL}`, `admin on ${ONE} ${ALL}`);
      for (const present of [OPEN, `default on ${OTHER} ${ALL}`]) {
        const { there, list } = clusterWith(present, `admin ${rules}`);
        const before = list();
        const { status, err } = await restored(backup, there, ['--users']);
        expect([status, list()]).to.deep.equal([1, before]);
        expect(err.at(-1))
          .to.match(/nobody.* change users/)
          .and.not.include("'off'");
      }
    });

  it('takes no offence at other passwords, or at fewer rights', async () => {
    for (const [present, saved] of [
      [`default on ${OTHER} ${ALL}`, `default on ${ONE} ${ALL}`],
      [`default on ${OTHER} ${ALL}`, OPEN],
      [`default off nopass ${ALL}`, `default on ${ONE} ~a +get`],
      [`app on ${ONE} %R~ab* ~x db=1 +get`, `app on ${ONE} ~x ~a* &* +@read`],
    ]) {
      const { there, list } = clusterWith(present);
      const before = list();
      const { status } = await restored(backupWith(saved), there, ['--users']);
      expect([status, list()], present).to.deep.equal([0, before]);
    }
  });

  it('cannot vouch for a user whose rules it does not know', async () => {
    const { there } = clusterWith(`app on ${ONE} ${ALL}`);
    expect(await restored(backupWith('app on +later'), there, ['--users'])).to.include({ status: 4 });
  });
});
