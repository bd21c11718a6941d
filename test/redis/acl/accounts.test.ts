/** Who is let in, and as whom. */
import { expect } from 'chai';

import { Accounts, type AclClient } from '../../../src/redis/acl/accounts.ts';
import { openUsers, usersFrom } from '../../../src/redis/acl/users.ts';
import { passwords } from '../../../src/redis/acl/io/passwords.ts';
import { accountsOf } from '../../support/accounts.ts';

const [NEAR, FAR] = ['127.0.0.1:5', '10.0.0.1:5'];
const hashes = ['one', 'two'].map((password) => `#${passwords.hash(password)}`).join(' ');

const clientFrom = (remoteAddress = NEAR): AclClient => ({
  remoteAddress,
  localAddress: '10.0.0.2:7000',
  user: undefined,
});

describe('accounts', () => {
  it('let in whoever names a user that is on, and one of its passwords', () => {
    const accounts = accountsOf(
      usersFrom([`user app on ${hashes}`, `user old off ${hashes}`, 'user any on nopass']),
    );
    const tried = (name: string, password: string): string | undefined => {
      const client = clientFrom();
      expect(accounts.logIn(client, name, password, 0)).to.equal(
        client.user === undefined ? 'wrong' : 'accepted',
      );
      return client.user?.name;
    };
    expect(['one', 'two', 'three', ''].map((password) => tried('app', password))).to.deep.equal([
      'app',
      'app',
      undefined,
      undefined,
    ]);
    expect([tried('old', 'one'), tried('nobody', 'one'), tried('any', 'x')]).to.deep.equal([
      undefined,
      undefined,
      'any',
    ]);
  });

  it("refuse a password that the server's file has replaced, unless its user has no other", () => {
    const accounts = accountsOf(usersFrom([`user app on ${hashes}`, `user other on ${hashes}`]));
    accounts.superseded = () => [`app ${passwords.hash('one')}`];
    const tried = (name: string, password: string): string => accounts.logIn(clientFrom(), name, password, 0);
    expect([tried('app', 'one'), tried('app', 'two'), tried('other', 'one')].join()).to.equal(
      'wrong,accepted,accepted',
    );
    accounts.replace(usersFrom([`user app on #${passwords.hash('one')}`]));
    expect(tried('app', 'one')).to.equal('accepted');
  });

  it('let no password of the user default reveal another', () => {
    const accounts = accountsOf(usersFrom([`user default on ${hashes}`, 'user admin on nopass']));
    const [old, admin] = [clientFrom(), clientFrom()];
    accounts.logIn(old, 'default', 'one', 0);
    accounts.logIn(admin, 'admin', '', 0);
    expect(accounts.readableBy(old)).to.deep.equal([passwords.hash('one')]);
    expect(accounts.readableBy(admin)).to.have.length(2);
  });

  it('keep a client that fails to log in as who it was', () => {
    const accounts = accountsOf(usersFrom(['user a on nopass', `user b on ${hashes}`]));
    const client = clientFrom();
    accounts.logIn(client, 'a', '', 0);
    accounts.logIn(client, 'b', 'wrong', 0);
    expect(client.user?.name).to.equal('a');
  });

  it('let clients begin as the default user if it is on and needs no password', () => {
    const first = (line: string): string | undefined =>
      accountsOf(usersFrom([line])).firstUserOf(clientFrom())?.name;
    expect(first('user default on nopass')).to.equal('default');
    expect(first('user default off nopass')).to.equal(undefined);
    expect(first(`user default on ${hashes}`)).to.equal(undefined);
  });

  it('that are protected let in nobody from elsewhere without a password, and say why', () => {
    const accounts = accountsOf(openUsers, true);
    const first = (address: string): string | undefined => accounts.firstUserOf(clientFrom(address))?.name;
    expect([first(NEAR), first(FAR)]).to.deep.equal(['default', undefined]);
    expect(accounts.whyNobody().text).to.match(/^DENIED /);
    accounts.replace(usersFrom(['user default off nopass']));
    expect(accounts.whyNobody().text).to.equal('NOAUTH Authentication required.');
  });

  it('let in everybody, with any password, until the users are known', () => {
    const accounts = new Accounts({ passwords, isProtected: true });
    const client = { ...clientFrom(FAR), user: accounts.firstUserOf(clientFrom(FAR)) };
    expect(accounts.logIn(client, 'app', 'anything', 0)).to.equal('accepted');
    expect(client.user?.name).to.equal('default');
    accounts.replace(openUsers);
    expect(accounts.logIn(client, 'app', 'anything', 0)).to.equal('wrong');
  });

  it("let early clients in again by the cluster's users", () => {
    const withPassword = (password: string) =>
      usersFrom([`user default on #${passwords.hash(password)} +@all`]);
    const namesAfter = (assumed: typeof openUsers): readonly (string | undefined)[] => {
      const accounts = new Accounts({ passwords, isProtected: false });
      accounts.assume(assumed);
      const clients = [undefined, 'old', 'new'].map((password) => {
        const client = { ...clientFrom(FAR), user: accounts.firstUserOf(clientFrom(FAR)) };
        if (password !== undefined) accounts.logIn(client, 'default', password, 0);
        return client;
      });
      accounts.replace(withPassword('new'));
      return clients.map((client) => accounts.userNow(client)?.name);
    };
    expect(namesAfter(openUsers)).to.deep.equal([undefined, undefined, 'default']);
    expect(namesAfter(withPassword('old'))).to.deep.equal([undefined, undefined, undefined]);
  });

  it('allow only what a library sends first, while a password is possible and not known', () => {
    const { allowed } =
      new Accounts({ passwords, isProtected: true, mayHavePassword: true }).firstUserOf(clientFrom(FAR)) ??
      expect.fail('nobody');
    const names = [
      'ping',
      'hello',
      'info',
      'client|setname',
      'get',
      'eval',
      'monitor',
      'client|pause',
      'acl|list',
      'config|get',
    ];
    expect(names.filter((name) => allowed.has(name))).to.deep.equal(names.slice(0, 4));
  });
});
