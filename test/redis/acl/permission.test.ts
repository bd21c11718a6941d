/** What a user may do, by the words of its rules. */
import { expect } from 'chai';

import { denialOf, denialOfOurs, refusalOf } from '../../../src/redis/acl/permission.ts';
import { maySee } from '../../../src/redis/keyspace/rights.ts';
import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import type { User } from '../../../src/redis/keyspace/rights.ts';
import { shownLine } from '../../../src/redis/acl/user.ts';
import { sharedRights } from '../../../src/redis/acl/stricter.ts';
import { openUsers, usersFrom, withUser } from '../../../src/redis/acl/users.ts';
import { checkCommand } from '../../../src/redis/commands/check.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { Failure } from '../../../src/common/reply.ts';

const FIRST = { database: 0, databases: 4 };

function userOf(args: string): User {
  const users = withUser(openUsers, 'u', args.split(' '), { hash: (password) => password });
  const user = users instanceof RuleProblem ? undefined : users.get('u');
  invariant(user !== undefined, `these are rules: ${args}`);
  return user;
}

/** `ok`, or what the user may not use. */
function tried(user: User, line: string, database = 0): string {
  const args = line.split(' ').map((arg) => Buffer.from(arg));
  const checked = checkCommand(args);
  if (checked instanceof Failure) return checked.text;
  const denial = denialOf(user, checked.spec, args, { database, databases: 4 });
  return denial === undefined ? 'ok' : `${denial.reason} ${denial.object}`;
}

function expectAll(args: string, table: Readonly<Record<string, string>>): void {
  const user = userOf(args);
  for (const [line, outcome] of Object.entries(table))
    expect(tried(user, line), `${args}: ${line}`).to.equal(outcome);
}

describe('a user', () => {
  it('needs the right to write for HGETEX, which can delete fields', () => {
    expectAll('%R~r %W~w ~rw +@all', {
      'HGETEX r PXAT 1 FIELDS 1 f': 'key r',
      'HGETEX w FIELDS 1 f': 'key w',
      'HGETEX rw PXAT 1 FIELDS 1 f': 'ok',
    });
  });

  it('needs all keys to swap databases', () => {
    expectAll('~a:* +@read +@write', { 'SWAPDB 0 1': 'key *' });
    expectAll('%R~* +@read +@write', { 'SWAPDB 0 1': 'key *' });
    expectAll('~* +@write', { 'SWAPDB 0 1': 'ok' });
  });

  it("changes the settings of search only with all keys, and a writer's or an administrator's rights", () => {
    const [SET, GET] = ['FT.CONFIG set MAXSEARCHRESULTS 1', 'FT.CONFIG GET *'];
    for (const rules of ['~* +@read +@search -@write', '~a:* +@all', '~* +@search -@write (~a:* +@all)'])
      expectAll(rules, { [SET]: 'command ft.config|set', [GET]: 'ok' });
    for (const rules of ['~* +@search', '~* +@admin', '~* +ft.config']) expectAll(rules, { [SET]: 'ok' });
    expectAll('~* +@write', { [SET]: 'command ft.config' });
  });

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
      'SORT r ALPHA STORE by STORE other': 'key other',
      'SORT r STORE store alpha': 'key store',
      'SORT w': 'key w',
    });
  });

  it('who may use some keys may not run what concerns all', () => {
    const table = { FLUSHALL: 'key *', MONITOR: 'key *', 'CLIENT TRACKING ON BCAST': 'key *' };
    expectAll('+@all %R~*', { ...table, 'CLIENT TRACKING ON': 'ok', 'SCAN 0': 'ok' });
    expectAll('+@all ~*', { FLUSHALL: 'ok', MONITOR: 'ok', 'CLIENT TRACKING ON BCAST': 'ok' });
  });

  it('who may not read every key may not let SORT find some, as in Redis', () => {
    const refused = (argv: string, line: string): string | undefined => {
      const args = line.split(' ').map((arg) => Buffer.from(arg));
      const checked = checkCommand(args);
      const refusal =
        checked instanceof Failure ? checked : refusalOf(userOf(argv), checked.spec, args, FIRST);
      return refusal instanceof Failure ? refusal.text : refusal?.reason;
    };
    const denied = (option: string): string =>
      `ERR ${option} option of SORT denied due to insufficient ACL permissions.`;
    for (const args of ['+@all ~l ~w*', '+@all ~l %W~*']) {
      expect(refused(args, 'SORT l BY w*')).to.equal(denied('BY'));
      expect(refused(args, 'SORT_RO l GET #')).to.equal(denied('GET'));
      expect(refused(args, 'SORT l BY nosort STORE w')).to.equal(undefined);
      expect(refused(args, 'GET l')).to.equal(undefined);
    }
    expect(refused('+@all ~l %R~*', 'SORT l BY w* GET w*')).to.equal(undefined);
  });

  it('sees the names of keys that it may read', () => {
    const user = userOf('+@all %R~r* %W~w* ~b*');
    expect(['r1', 'w1', 'b1', 'x'].filter((key) => maySee(user, key, 0))).to.deep.equal(['r1', 'b1']);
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
    const triedOurs = (args: string, name: string): string =>
      denialOfOurs(userOf(args), `piazza|${name}`, FIRST)?.reason ?? 'ok';
    expect(triedOurs('+@all -@dangerous', 'status')).to.equal('ok');
    expect(triedOurs('+@all -@dangerous', 'drain')).to.equal('command');
    expect(triedOurs('+@all -@dangerous', 'events')).to.equal('command');
    expect(triedOurs('+@all -@admin', 'events')).to.equal('command');
    expect(triedOurs('+info +piazza|status +piazza|events', 'events')).to.equal('ok');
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

describe('a user with some databases', () => {
  it('uses only those, whether a command names them or runs in them', () => {
    expectAll('~* &* +@all db=1,0', {
      'GET a': 'ok',
      'SELECT 1': 'ok',
      'SELECT 2': 'database 2',
      'SELECT 4': 'ok',
      'MOVE a 2': 'database 2',
      'COPY db 2 DB 1': 'ok',
      'COPY a b DB 2 DB 1': 'database 2',
      'SWAPDB 0 1': 'ok',
      'SWAPDB 0 3': 'database 3',
      FLUSHDB: 'ok',
    });
    const user = userOf('~* &* +@all db=1');
    for (const line of [
      'GET a',
      'MOVE a 1',
      'COPY a b DB 1',
      'DBSIZE',
      'SCAN 0',
      'WATCH a',
      'EVAL x 0',
      'FLUSHDB',
    ])
      expect([tried(user, line, 0).split(' ')[0], tried(user, line, 1)], line).to.deep.equal([
        'database',
        'ok',
      ]);
    for (const line of ['PING', 'SELECT 1', 'PUBLISH a b', 'SPUBLISH a b', 'MULTI'])
      expect(tried(user, line), line).to.equal('ok');
  });

  it('needs all for what shows or deletes the keys of all', () => {
    const [some, all] = [userOf('~* +@all db=0,1,2,4'), userOf('~* +@all db=0,1,2,3')];
    for (const line of ['FLUSHALL', 'MONITOR', 'SYNC', 'CLIENT TRACKING ON BCAST'])
      expect([tried(some, line).split(' ')[0], tried(all, line)], line).to.deep.equal(['database', 'ok']);
    for (const name of ['snapshot', 'archive', 'apply', 'move'])
      expect([some, all].map((user) => denialOfOurs(user, `piazza|${name}`, FIRST)?.reason)).to.deep.equal([
        'database',
        undefined,
      ]);
    expect(denialOfOurs(some, 'piazza|scan', { database: 3, databases: 4 })?.reason).to.equal('database');
  });

  it('has the keys of each selector in its databases only', () => {
    const user = userOf('~* +@all db=0 (~a* +@read db=1)');
    expect(['GET a', 'GET b', 'SET a 1'].map((line) => tried(user, line, 1))).to.deep.equal([
      'ok',
      'key b',
      'command set',
    ]);
    expect(['a', 'b'].filter((key) => maySee(user, key, 1))).to.deep.equal(['a']);
  });

  it('is the same at other servers, and may run nothing at one that skips words about databases', () => {
    const { line } = userOf('on ~* +@all -get db=2,1,2 (~a +get resetdbs) (~b +set)');
    expect(shownLine(line)).to.equal(
      'user u on ~* resetchannels db=1,2 +@all -get (~a resetchannels resetdbs -@all +get) (~b resetchannels -@all +set)',
    );
    expect(usersFrom([line]).get('u')?.line).to.equal(line);
    const earlier = usersFrom([line.replaceAll(/(db=|resetdbs)[^ \t)]*/g, 'unknown')]).get('u');
    expect(earlier?.grants.map(({ allowed }) => [...allowed])).to.deep.equal([[], [], ['set']]);
  });

  it('has those that all configurations give it', () => {
    const shared = (a: string, b: string): unknown => sharedRights(userOf(a), userOf(b)).databases;
    expect([shared('db=1,2', 'db=2,3'), shared('alldbs', 'db=3'), shared('db=3', 'alldbs')]).to.deep.equal([
      [2],
      [3],
      [3],
    ]);
  });
});
