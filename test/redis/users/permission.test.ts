/** What a user may do, by the words of its rules. */
import { expect } from 'chai';

import { denialOf, denialOfOurs, refusalOfPatterns } from '../../../src/redis/users/permission.ts';
import { maySee } from '../../../src/redis/users/rights.ts';
import { Mistake } from '../../../src/redis/users/rules.ts';
import type { User } from '../../../src/redis/users/rights.ts';
import { openUsers, withUser } from '../../../src/redis/users/users.ts';
import { checkCommand } from '../../../src/redis/commands/check.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { Failure } from '../../../src/common/reply.ts';

function userOf(words: string): User {
  const users = withUser(openUsers, 'u', words.split(' '), { hash: (password) => password });
  const user = users instanceof Mistake ? undefined : users.get('u');
  invariant(user !== undefined, `these are rules: ${words}`);
  return user;
}

/** `ok`, or what the user may not use. */
function tried(user: User, line: string): string {
  const args = line.split(' ').map((word) => Buffer.from(word));
  const checked = checkCommand(args);
  if (checked instanceof Failure) return checked.text;
  const denial = denialOf(user, checked.spec, args);
  return denial === undefined ? 'ok' : `${denial.reason} ${denial.object}`;
}

function expectAll(words: string, table: Readonly<Record<string, string>>): void {
  const user = userOf(words);
  for (const [line, outcome] of Object.entries(table))
    expect(tried(user, line), `${words}: ${line}`).to.equal(outcome);
}

describe('a user', () => {
  it('who is new may only log in and leave', () => {
    expectAll('on', {
      'AUTH x': 'ok',
      HELLO: 'ok',
      QUIT: 'ok',
      RESET: 'ok',
      PING: 'command ping',
      'GET a': 'command get',
      'CLIENT ID': 'command client|id',
    });
  });

  it('may run what the last word about it allows', () => {
    expectAll('allkeys +@all -@write +set -client|kill', {
      'GET a': 'ok',
      'SET a 1': 'ok',
      'DEL a': 'command del',
      'CLIENT ID': 'ok',
      'CLIENT KILL TYPE normal': 'command client|kill',
    });
    expectAll('allkeys +set -@write', { 'SET a 1': 'command set' });
    expectAll('+client|id', { 'CLIENT ID': 'ok', 'CLIENT GETNAME': 'command client|getname' });
  });

  it('may run a command with the first arguments that are allowed, until it is withdrawn', () => {
    expectAll('+select|0', { 'SELECT 0': 'ok', 'SELECT 1': 'command select' });
    for (const later of ['-select', '-@connection', '-@all'])
      expectAll(`+select|0 ${later}`, { 'SELECT 0': 'command select' });
  });

  it('may read and write the keys that are allowed for it', () => {
    expectAll('+@all %R~r* %W~w* ~b*', {
      'GET r': 'ok',
      'GET w': 'key w',
      'GET b': 'ok',
      'GET x': 'key x',
      'MGET r b x r': 'key x',
      'SET w 1': 'ok',
      'SET r 1': 'key r',
      'MSET w 1 r 1': 'key r',
      'SET w 1 GET': 'key w',
      'SET w get': 'ok',
      'SET b 1 GET': 'ok',
      'INCR w': 'key w',
      'INCR b': 'ok',
      'COPY r w': 'ok',
      'COPY w r': 'key w',
      'EXISTS w': 'ok',
      'EXISTS x': 'key x',
      'SORT r STORE w': 'ok',
      'SORT r STORE r': 'key r',
      'SORT w': 'key w',
    });
  });

  it('who may use some keys may not run what concerns all', () => {
    const table = { FLUSHALL: 'key *', MONITOR: 'key *', 'CLIENT TRACKING ON BCAST': 'key *' };
    expectAll('+@all %R~*', { ...table, 'CLIENT TRACKING ON': 'ok', 'SCAN 0': 'ok' });
    expectAll('+@all ~*', { FLUSHALL: 'ok', MONITOR: 'ok', 'CLIENT TRACKING ON BCAST': 'ok' });
  });

  it('who may not read every key may not let SORT find some, as in Redis', () => {
    const refused = (words: string, line: string): string | undefined => {
      const args = line.split(' ').map((word) => Buffer.from(word));
      const checked = checkCommand(args);
      return checked instanceof Failure
        ? checked.text
        : refusalOfPatterns(userOf(words), checked.spec, args)?.text;
    };
    const denied = (option: string): string =>
      `ERR ${option} option of SORT denied due to insufficient ACL permissions.`;
    for (const words of ['+@all ~l ~w*', '+@all ~l %W~*']) {
      expect(refused(words, 'SORT l BY w*')).to.equal(denied('BY'));
      expect(refused(words, 'SORT_RO l GET #')).to.equal(denied('GET'));
      expect(refused(words, 'SORT l BY nosort STORE w')).to.equal(undefined);
      expect(refused(words, 'GET l')).to.equal(undefined);
    }
    expect(refused('+@all ~l %R~*', 'SORT l BY w* GET w*')).to.equal(undefined);
  });

  it('sees the names of keys that it may read', () => {
    const user = userOf('+@all %R~r* %W~w* ~b*');
    expect(['r1', 'w1', 'b1', 'x'].filter((key) => maySee(user, key))).to.deep.equal(['r1', 'b1']);
  });

  it('may use its channels, and patterns that are its own to the letter', () => {
    expectAll('+@all &news &a.*', {
      'PUBLISH news x': 'ok',
      'PUBLISH a.b x': 'ok',
      'PUBLISH b x': 'channel b',
      'SPUBLISH b x': 'channel b',
      'SUBSCRIBE news a.c b': 'channel b',
      'SSUBSCRIBE a.c': 'ok',
      'UNSUBSCRIBE b': 'ok',
      'PSUBSCRIBE a.*': 'ok',
      'PSUBSCRIBE a.b*': 'channel a.b*',
      'PSUBSCRIBE news': 'ok',
    });
  });

  it('may say to PIAZZA what is allowed by name or by category', () => {
    const triedOurs = (words: string, name: string): string =>
      denialOfOurs(userOf(words), `piazza|${name}`)?.reason ?? 'ok';
    expect(triedOurs('+@all -@dangerous', 'status')).to.equal('ok');
    expect(triedOurs('+@all -@dangerous', 'drain')).to.equal('command');
    expect(triedOurs('+piazza|drain', 'drain')).to.equal('ok');
    expect(triedOurs('+piazza', 'forget')).to.equal('ok');
    for (const reading of ['scan', 'snapshot']) {
      expect(triedOurs('~* +piazza', reading)).to.equal('ok');
      expect(triedOurs('~some* +piazza', reading)).to.equal('key');
      expect(triedOurs('~* +@all -@dangerous', reading)).to.equal('command');
    }
    expect(triedOurs('+@all', 'nonsense')).to.equal('command');
    expect(triedOurs('+@all ~a*', 'scan')).to.equal('key');
  });
});
