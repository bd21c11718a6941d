/** Scripts that pass `busy-reply-threshold` at a slave, whose clock moves by a millisecond whenever a script looks at it. */
import { expect } from 'chai';

import { BUSY_WAIT_MS_MAX } from '../../../../src/common/busy.ts';
import type { Failure, Reply } from '../../../../src/common/reply.ts';
import type { Stamp } from '../../../../src/common/time.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { Interpreter } from '../../../../src/redis/frontend/scripting/interpreter.ts';
import { Interruption } from '../../../../src/redis/frontend/scripting/long-scripts.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const COUNT = "redis.call('incr',KEYS[1])";
const ENDLESS = `EVAL ${COUNT}while(1)do\tend 1 k`;

/** It takes some 50 ms, so it is interrupted after 10 and after 30. */
const LONG = `EVAL for\ti=1,50\tdo\t${COUNT}end\treturn(1) 1 k`;

const BUSY = '-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.';
const KILLED = '-ERR Script killed by user with SCRIPT KILL.';

describe('a script without end that gets a quarter of a processor', () => {
  it('is ended before others give up on its slave', () => {
    let now = 0;
    const interpreter = new Interpreter({
      clock: () => (now += 100),
      processorMs: () => now / 4,
      log: () => undefined,
    });
    const args = ['EVAL', 'while true do end', '0'].map((arg) => Buffer.from(arg));
    let reply: Reply;
    while (reply === undefined) {
      interpreter.long.enter(args);
      try {
        reply = interpreter.within(40_000).run(args, new WriteSet(nowhere(0 as Stamp, 16)));
      } catch (error) {
        if (!(error instanceof Interruption)) throw error;
        interpreter.long.pause(error, true);
      }
    }
    expect((reply as Failure).text).to.contain('--script-time-limit');
    expect(now).to.be.within(100_000, BUSY_WAIT_MS_MAX);
  });
});

describe('a script that runs for long', () => {
  let slave: SlaveDispatcher;
  let other: DispatcherClient;

  beforeEach(() => {
    slave = new SlaveDispatcher({ scriptTimeLimitMs: 300 });
    other = new DispatcherClient(slave.commands.dispatcher, { id: 8 });
    slave.say('CONFIG SET lua-time-limit 10');
    slave.bench.lookMs = 1;
  });

  /** What its client hears while so many pauses pass. */
  function afterPauses(count: number): readonly string[] {
    return Array.from({ length: count }, () => {
      slave.bench.wait(100);
      slave.bench.tick();
      return slave.say();
    }).flat();
  }

  it('takes effect once, before the commands behind it', () => {
    expect(slave.say(LONG, 'APPEND k x', 'GET k')).to.deep.equal([]);
    expect(afterPauses(4)).to.deep.equal([':1', ':3', '$3 50x']);
    expect(other.say('PING')).to.deep.equal(['+PONG']);
  });

  it('makes other clients hear BUSY, but not its own', () => {
    slave.say(ENDLESS);
    expect(other.say('GET k', 'SET k 1', 'PING', 'SELECT 0')).to.deep.equal([BUSY, BUSY, BUSY, '+OK']);
    expect(slave.say('PING')).to.deep.equal([]);
    expect(other.say('SCRIPT KILL', 'PING')).to.deep.equal(['+OK', '+PONG']);
    expect(afterPauses(2)).to.deep.equal([KILLED, '+PONG']);
  });

  it('is undone when it is killed, and only by the command for its kind', () => {
    slave.say(ENDLESS);
    expect(other.say('FUNCTION KILL', 'SCRIPT KILL')).to.deep.equal([BUSY, '+OK']);
    expect([...afterPauses(2), ...slave.say('EXISTS k')]).to.deep.equal([KILLED, ':0']);
    expect(other.say('SCRIPT KILL')[0]).to.match(/^-NOTBUSY/);
  });

  it('is killed alone in a transaction', () => {
    slave.say('MULTI', `EVAL return(${COUNT}) 1 k`, ENDLESS, 'INCR k', 'EXEC');
    other.say('SCRIPT KILL');
    expect(afterPauses(2)).to.deep.equal([`*3 :1 ${KILLED} :2`]);
  });

  it('can be killed if it only reads, or names no key', () => {
    for (const line of ['EVAL_RO while(1)do\tend 1 k', 'EVAL while(1)do\tend 0']) {
      slave.say(line);
      afterPauses(1);
      expect(other.say('SCRIPT KILL'), line).to.deep.equal(['+OK']);
      expect(afterPauses(2), line).to.deep.equal([KILLED]);
    }
  });

  it('ends at the limit if nobody kills it', () => {
    slave.say(ENDLESS);
    expect(afterPauses(4).join()).to.match(/^-ERR the script takes too much time/);
    expect(slave.say('EXISTS k')).to.deep.equal([':0']);
  });

  it('is not interrupted with a threshold of 0', () => {
    slave.say('CONFIG SET busy-reply-threshold 0');
    expect(slave.say(LONG)).to.deep.equal([':1']);
  });

  it('causes no errors for others unless the threshold is lowered, and can still be killed', () => {
    slave = new SlaveDispatcher({ scriptTimeLimitMs: 40_000 });
    other = new DispatcherClient(slave.commands.dispatcher, { id: 8 });
    slave.bench.lookMs = 15;
    slave.say(ENDLESS);
    expect(other.say('PING', 'SCRIPT KILL')).to.deep.equal(['+PONG', '+OK']);
    expect(afterPauses(6)).to.deep.equal([KILLED]);
  });
});
