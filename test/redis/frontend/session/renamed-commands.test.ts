/** `rename-command` at the dispatcher. The replies are those of Valkey 9.1. */
import { expect } from 'chai';

import type { Renames } from '../../../../src/redis/commands/command-names.ts';
import { Accounts } from '../../../../src/redis/acl/accounts.ts';
import { ownLoginAt, passwords } from '../../../../src/redis/acl/io/passwords.ts';
import { openUsers } from '../../../../src/redis/acl/users.ts';
import { GuardedDispatcher } from '../../../support/fakes/guarded-dispatcher.ts';

function dispatcherWith(renames: Readonly<Record<string, string>>): GuardedDispatcher {
  const pairs: Renames = Object.entries(renames);
  const accounts = new Accounts({ passwords, isProtected: true, renames: pairs });
  accounts.replace(openUsers);
  return new GuardedDispatcher(openUsers, accounts);
}

const unknown = (name: string, rest = ''): string =>
  `-ERR unknown command '${name}', with args beginning with: ${rest}`.trim();

describe('a command that is renamed or disabled', () => {
  it('is unknown by its real name, and runs by its new one in any case', () => {
    const client = dispatcherWith({ echo: 'say', flushall: '', ping: 'echo', debug: '' }).connect();
    expect(client.say('flushALL', 'DEBUG x', 'PING', 'ECHO', 'Say')).to.deep.equal([
      unknown('flushALL'),
      unknown('DEBUG', "'x' "),
      unknown('PING'),
      '+PONG',
      "-ERR wrong number of arguments for 'echo' command",
    ]);
  });

  it('spoils a transaction', () => {
    const replies = dispatcherWith({ del: '' }).connect().say('MULTI', 'DEL a', 'EXEC');
    expect(replies[2]).to.match(/^-EXECABORT/);
  });

  it('is so inside the wrappers of PIAZZA', () => {
    const client = dispatcherWith({ del: 'remove' }).connect();
    for (const wrapper of ['TRACE', 'IN 1', 'ONCE 0000000000000001 1 1', 'IN 1 PIAZZA TRACE'])
      expect(client.say(`PIAZZA ${wrapper} DEL a`, `PIAZZA ${wrapper} REMOVE a`)).to.deep.equal([
        unknown('DEL', "'a' "),
        '+OK',
      ]);
  });

  it('takes with it the subcommands of PIAZZA that do its work', () => {
    const client = dispatcherWith({ select: '', scan: 's', sync: '', psync: '', replicaof: '' }).connect();
    for (const line of ['PIAZZA IN 1 GET a', 'PIAZZA SCAN 0 1', 'PIAZZA SNAPSHOT OPEN'])
      expect(client.say(line)[0], line).to.match(/^-ERR 'piazza\|\w+' is disabled/);
    expect(client.say('PIAZZA MOVE BEGIN 1'), 'SLAVEOF is left').to.deep.equal(['+OK']);
  });

  it('has its real name in ACL rules, and its new one in ACL DRYRUN', () => {
    const client = dispatcherWith({ get: 'fetch' }).connect();
    expect(client.say('ACL SETUSER a +fetch')[0]).to.match(/Unknown command or category/);
    expect(client.say('ACL SETUSER a ~* +get', 'ACL DRYRUN a fetch k', 'ACL DRYRUN a get k')).to.deep.equal([
      '+OK',
      '+OK',
      "-ERR Command 'get' not found",
    ]);
  });

  it('is found by COMMAND under its new name, which that never shows', () => {
    const client = dispatcherWith({ config: 'hush', flushall: '' }).connect();
    const [byNew = '', byReal, all = ''] = client.say(
      'COMMAND INFO hush|get',
      'COMMAND INFO config',
      'COMMAND LIST',
    );
    expect(byNew).to.include('config|get');
    expect(byReal).not.to.include('config');
    expect(all)
      .to.include('config|get')
      .and.not.to.match(/hush|flushall/);
  });

  it('keeps clients off the fast path only if that could answer it', () => {
    const passes = (renames: Readonly<Record<string, string>>): boolean => {
      const guarded = dispatcherWith(renames);
      return guarded.dispatcher.passing(guarded.connect().connection) !== undefined;
    };
    expect([{ keys: '', eval: '' }, { get: '' }, { set: 'put' }, { ping: '' }].map(passes)).to.deep.equal([
      true,
      false,
      false,
      false,
    ]);
  });

  it("has its real name for the server's own client alone", () => {
    const dispatcher = dispatcherWith({ auth: '', flushall: '' });
    const { user, password } = ownLoginAt(dispatcher.accounts);
    expect(dispatcher.connect().say(`AUTH ${user} ${password}`, 'FLUSHALL')).to.deep.equal(['+OK', '+OK']);
    expect(dispatcher.connect().say(`AUTH ${user} guess`, 'FLUSHALL')[1]).to.equal(unknown('FLUSHALL'));
  });
});
