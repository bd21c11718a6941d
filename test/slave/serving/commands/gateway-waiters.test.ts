/** What an owner does when a gateway's UNBLOCK overtakes the blocking command that it is about. */
import { expect } from 'chai';

import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

/** A push wakes a client of a silent gateway, so it is parked, and with it the BLPOP of another gateway. Then its client leaves. */
function overtaken(since: number) {
  const owner = new SlaveDispatcher();
  const [silent, link] = [8, 9].map((id) => {
    const gateway = new DispatcherClient(owner.commands.dispatcher, { id });
    // The test answers a probe when it wants to.
    Object.assign(gateway.connection, { notify: () => undefined });
    gateway.say(`PIAZZA GATEWAY 0123456789abcde${id} 1 ${FOR_PROTOCOL}`, 'PIAZZA RESUME 0 0');
    return gateway;
  });
  silent.say('PIAZZA BLOCK 1 0 BLPOP q 0');
  owner.say();
  owner.bench.now += 20;
  expect(owner.say('RPUSH q a b')).to.deep.equal([]);
  link.say(`PIAZZA BLOCK 1 ${since} BLPOP q 0.001`);
  owner.say();
  expect([...owner.bench.state.parked.values()].flat()).to.have.length(2);
  link.say('PIAZZA UNBLOCK 1');
  silent.say('PIAZZA SERVED');
  expect(owner.say()).to.deep.equal([':2']);
  return { reply: link.heard()[0], left: owner.say('LRANGE q 0 -1')[0] };
}

describe('a blocking command that is parked behind a push, and whose client leaves', () => {
  it('takes nothing if its gateway has sent it again', () => {
    expect(overtaken(1_000)).to.deep.equal({ reply: '*-1', left: '*1 $1 b' });
  });

  it('gets what is there if it is the first attempt, however short its timeout', () => {
    expect(overtaken(0)).to.deep.equal({ reply: '*2 $1 q $1 b', left: '*0' });
  });
});
