/** WAIT and WAITAOF at a slave that has no follower at first. */
import { expect } from 'chai';

import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { configuration } from '../../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

describe('a client that waits for replicas', () => {
  let slave: SlaveDispatcher;

  beforeEach(() => {
    slave = new SlaveDispatcher();
  });

  function heardAfter(ms: number): readonly string[] {
    slave.clock.advance(ms);
    return slave.say();
  }

  const other = (line: string): string =>
    new DispatcherClient(slave.commands.dispatcher, { id: 8 }).say(line).join();

  it('is answered at once if there are enough, or if its command is wrong', () => {
    expect(slave.say('WAIT 0 0', 'WAITAOF 0 0 0', 'WAIT 1 -1')).to.deep.equal([
      ':0',
      '*2 :0 :0',
      '-ERR timeout is negative',
    ]);
  });

  it('gets too few only at its timeout, and its later commands wait', () => {
    expect(slave.say('SET k v', 'WAIT 1 1500', 'WAITAOF 0 1 100', 'PING')).to.deep.equal(['+OK']);
    expect([heardAfter(1_499), heardAfter(1), heardAfter(100)]).to.deep.equal([
      [],
      [':0'],
      ['*2 :0 :0', '+PONG'],
    ]);
  });

  it('waits without a timeout until there is a follower', () => {
    slave.say('WAIT 1 0');
    expect(heardAfter(60_000)).to.deep.equal([]);
    slave.bench.announce(configuration(4, 'ab'));
    expect(heardAfter(50)).to.deep.equal([':1']);
  });

  it('does not wait in a transaction or script', () => {
    expect(slave.say('MULTI', 'WAIT 1 0', 'EXEC').at(-1)).to.equal('*1 :0');
    expect(slave.say('MULTI', 'SCRIPT FLUSH', 'WAIT 1 0', 'EXEC').at(-1)).to.equal('*2 +OK :0');
    expect(slave.say("EVAL return(redis.call('wait',1,0)) 1 k")).to.deep.equal([':0']);
  });

  it('is unblocked by CLIENT UNBLOCK', () => {
    slave.say('WAIT 1 0', 'WAIT 1 0');
    expect([other('CLIENT UNBLOCK 7'), ...slave.say()]).to.deep.equal([':1', ':0']);
    expect([other('CLIENT UNBLOCK 7 ERROR'), ...slave.say()].join()).to.match(/^:1,-UNBLOCKED/);
  });

  it('is forgotten when it leaves', () => {
    const { blocked } = slave.commands.dispatcher;
    slave.say('WAIT 1 0');
    expect(blocked.size).to.equal(1);
    slave.client.leave();
    expect(blocked.size).to.equal(0);
  });
});
