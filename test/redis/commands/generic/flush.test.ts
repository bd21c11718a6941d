/** FLUSHDB and FLUSHALL at a slave with real tables: alone, in transactions and in scripts. */
import { expect } from 'chai';

import { usersFrom } from '../../../../src/redis/acl/users.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

const SCRIPT = `EVAL return{redis.call('flushdb'),redis.call('dbsize')} 0`;

/** With keys in the store, in memory, and in two databases. */
function populated(dispatcher = new SlaveDispatcher()): SlaveDispatcher {
  dispatcher.say('SET stored 1', 'SELECT 1', 'SET other 1', 'SELECT 0');
  dispatcher.bench.fill();
  dispatcher.say('SET fresh 1');
  return dispatcher;
}

describe('a flush in a transaction', () => {
  it('deletes what is there and what came before it, in one entry with what follows', () => {
    const dispatcher = populated();
    const { seq } = dispatcher.bench.replica.log.end;
    const replies = dispatcher.say('MULTI', 'HSET before f v', 'FLUSHDB', 'SET after 1', 'EXEC', 'KEYS *');
    expect(replies.slice(-2)).to.deep.equal(['*3 :1 +OK +OK', '*1 $5 after']);
    expect(dispatcher.bench.replica.log.end.seq).to.equal(seq + 1);
    expect(dispatcher.say('SELECT 1', 'DBSIZE')).to.deep.equal(['+OK', ':1']);
  });

  it('empties every database if it is FLUSHALL', () => {
    const replies = populated().say(
      'SELECT 1',
      'MULTI',
      'FLUSHALL ASYNC',
      'EXEC',
      'DBSIZE',
      'SELECT 0',
      'DBSIZE',
    );
    expect(replies.slice(3)).to.deep.equal(['*1 +OK', ':0', '+OK', ':0']);
  });

  for (const [options, why] of [
    [{ allowFlush: false }, '--allow-flush yes'],
    [{ partitions: 2 }, 'use a gateway'],
  ] as const)
    it(`is refused with all the rest, and says: ${why}`, () => {
      const [, refusal, , outcome] = new SlaveDispatcher(options).say('MULTI', 'FLUSHDB', 'PING', 'EXEC');
      expect(refusal)
        .to.match(/^-ERR /)
        .and.to.contain(why);
      expect(outcome).to.match(/^-EXECABORT/);
    });
});

describe('a flush in a script', () => {
  it('is seen by the commands behind it', () => {
    expect(populated().say(SCRIPT, 'DBSIZE')).to.deep.equal(['*2 +OK :0', ':0']);
  });

  it('needs --allow-flush at the gateway through which it comes, whatever the slave has', () => {
    const greeting = `PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`;
    const strict = populated(new SlaveDispatcher({ allowFlush: true }));
    expect(strict.say(greeting, 'PIAZZA RESUME 0 0', SCRIPT)[2]).to.contain('--allow-flush yes');
    const lenient = populated(new SlaveDispatcher({ allowFlush: false }));
    expect(lenient.say(SCRIPT)[0]).to.contain('--allow-flush yes');
    expect(lenient.say(`${greeting} FLUSH`, 'PIAZZA RESUME 0 0', SCRIPT)[2]).to.equal('*2 +OK :0');
  });

  it('is refused to a user who may not run it, or may not use every key', () => {
    for (const rules of ['~* +@all -flushdb', '~a* +@all']) {
      const dispatcher = populated();
      const users = usersFrom(['user default on nopass ~* &* +@all', `user app on nopass ${rules}`]);
      dispatcher.commands.dispatcher.accounts.replace(users);
      expect(dispatcher.say('AUTH app any', SCRIPT)[1], rules).to.match(/^-ERR ACL failure in script/);
      expect(dispatcher.say('AUTH default any', 'DBSIZE')[1]).to.equal(':2');
    }
  });

  it('is refused where keys are in several partitions', () => {
    const [reply] = new SlaveDispatcher({ partitions: 2 }).say(`EVAL return(redis.call('flushall')) 1 f`);
    expect(reply).to.contain('--partitions 1');
  });
});

describe('a flush', () => {
  for (const lines of [['FLUSHALL'], ['MULTI', 'FLUSHALL', 'EXEC']])
    it(`also removes keys that have expired (${lines.join(', ')})`, () => {
      const dispatcher = new SlaveDispatcher();
      dispatcher.say('SET stored 1 PX 20000');
      dispatcher.bench.fill();
      dispatcher.say('SET fresh 1 PX 10');
      dispatcher.bench.wait(20_000);
      expect(dispatcher.say('DBSIZE')).to.deep.equal([':2']);
      expect(dispatcher.say(...lines, 'DBSIZE').at(-1)).to.equal(':0');
    });
});
