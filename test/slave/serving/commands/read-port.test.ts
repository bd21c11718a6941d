/** Scripts at a slave's read port. */
import { expect } from 'chai';

import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const GET = "return(redis.call('get','k'))";

describe('a script at the read port', () => {
  let slave: SlaveDispatcher;
  let reader: DispatcherClient;

  beforeEach(() => {
    slave = new SlaveDispatcher();
    slave.say('SET k 5');
    reader = new DispatcherClient(slave.commands.dispatcher, { id: 8, isForReads: true });
  });

  it('runs if it only reads, whether or not it declares its key', () => {
    for (const rest of [`${GET} 1 k`, `${GET} 0`, `#!lua\tflags=no-writes\n${GET} 1 k`])
      expect(reader.say(`EVAL ${rest}`), rest).to.deep.equal(['$1 5']);
  });

  it('is redirected when it tries to write or publish, also under pcall, or if its flags allow writes', () => {
    const moved = reader.say('SET k x');
    expect(moved.join()).to.match(/^-MOVED/);
    for (const text of [
      "redis.call('incr','k')",
      `redis.pcall('incr','k')${GET}`,
      "pcall(redis.call,'publish','c','m')",
      `#!lua\n${GET}`,
    ])
      expect(reader.say(`EVAL ${text} 1 k`), text).to.deep.equal(moved);
    expect(reader.say('MULTI', "EVAL redis.call('incr','k') 1 k", 'EXEC')[1]).to.equal(moved[0]);
    expect(slave.say('GET k')).to.deep.equal(['$1 5']);
  });
});
