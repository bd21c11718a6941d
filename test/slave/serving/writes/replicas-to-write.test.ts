/** What an owner without followers answers while `min-replicas-to-write` asks for one. The replies are those of Valkey 9.1. */
import { expect } from 'chai';

import { noGoodReplicas, refusalIn } from '../../../../src/common/fault.ts';
import { refusalOf } from '../../../../src/gateway/refusal.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const REFUSED = '-NOREPLICAS Not enough good replicas to write.';

const LIVE = { facts: [], live: { 'min-replicas-to-write': {} } };

function fenced(): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher();
  dispatcher.commands.dispatcher.settings.takeOver(LIVE);
  expect(dispatcher.say('SET a 1')).to.deep.equal(['+OK']);
  expect(dispatcher.say('CONFIG SET min-replicas-to-write 1')).to.deep.equal(['+OK']);
  return dispatcher;
}

describe('min-replicas-to-write', () => {
  it('refuses writes, also those that would change nothing, until it is lowered', () => {
    const dispatcher = fenced();
    for (const write of [
      'SET a 2',
      'DEL a',
      'DEL none',
      'BLPOP none 0',
      'FLUSHALL',
      'FLUSHDB',
      'XGROUP CREATE s g $ MKSTREAM',
    ])
      expect(dispatcher.say(write), write).to.deep.equal([REFUSED]);
    expect(dispatcher.say('STRLEN a')).to.deep.equal([':1']);
    expect(dispatcher.say('CONFIG SET min-replicas-to-write 0', 'INCR a')).to.deep.equal(['+OK', ':2']);
  });

  it('is turned off by a lag of 0', () => {
    expect(fenced().say('CONFIG SET min-replicas-max-lag 0', 'INCR a')).to.deep.equal(['+OK', ':2']);
  });

  it('discards a transaction that writes, and runs one that reads', () => {
    const dispatcher = fenced();
    expect(dispatcher.say('MULTI', 'STRLEN a', 'DEL a', 'EXEC').at(-1)).to.equal(
      `-EXECABORT Transaction discarded because of: ${REFUSED.slice(1)}`,
    );
    expect(dispatcher.say('MULTI', 'STRLEN a', 'EXEC').at(-1)).to.include(':1');
  });

  it('lets a script read, unless its flags say that it may write', () => {
    const dispatcher = fenced();
    const run = (text: string): string | undefined => dispatcher.say(`EVAL ${text} 1 a`)[0];
    const READ = "return(redis.call('strlen','a'))";
    expect([run(READ), run(`#!lua\tflags=no-writes\n${READ}`)]).to.deep.equal([':1', ':1']);
    expect([run(`#!lua\n${READ}`), run(`#!lua\tflags=allow-oom\n${READ}`)]).to.deep.equal([REFUSED, REFUSED]);
    expect(run("redis.call('del','a')")).to.match(/^-NOREPLICAS Not enough good replicas to write\. script/);
  });

  it('is the last word for a gateway', () => {
    expect(refusalIn(noGoodReplicas.text)).to.equal(undefined);
    expect(refusalOf(Buffer.from(`${REFUSED}\r\n`), true)).to.equal(undefined);
  });
});

describe("the cluster's --min-replicas 2 at an owner whose own file says nothing", () => {
  const SHORT = /^-NOREPLICAS/;

  function owner(settings: { readonly membersMin?: number } = {}): SlaveDispatcher {
    const dispatcher = new SlaveDispatcher({ minCopies: 2, ...settings });
    dispatcher.commands.dispatcher.settings.takeOver(LIVE);
    return dispatcher;
  }

  const writeAfter = (dispatcher: SlaveDispatcher, setting: string): string | undefined => {
    expect(dispatcher.say(`CONFIG SET ${setting}`)).to.deep.equal(['+OK']);
    return dispatcher.say('SET a 1')[0];
  };

  it('holds, also with another lag', () => {
    expect(owner().say('SET a 1')[0]).to.match(SHORT);
    expect(writeAfter(owner(), 'min-replicas-max-lag 5')).to.match(SHORT);
  });

  it('holds again when a lag of 0 is taken back', () => {
    const dispatcher = owner();
    expect(writeAfter(dispatcher, 'min-replicas-max-lag 0')).to.equal('+OK');
    expect(writeAfter(dispatcher, 'min-replicas-max-lag 10')).to.match(SHORT);
  });

  for (const setting of ['min-replicas-to-write 0', 'min-replicas-max-lag 0']) {
    it(`yields to ${setting}, but the two replicas of three machines do not`, () => {
      expect(writeAfter(owner(), setting)).to.equal('+OK');
      expect(writeAfter(owner({ membersMin: 2 }), setting)).to.match(SHORT);
    });

    it(`does not yield to ${setting} at the separate programs`, () => {
      expect(writeAfter(new SlaveDispatcher({ minCopies: 2 }), setting)).to.match(SHORT);
    });
  }
});
