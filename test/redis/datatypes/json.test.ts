/** JSON documents beside the rest of a slave: the commands on any key, and scripts. */
import { expect } from 'chai';

import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';

describe('a JSON document', () => {
  it('is found by SCAN with its type in any case', () => {
    const slave = new SlaveDispatcher();
    slave.say('JSON.SET a $ 1', 'SET b 1', 'RPUSH c 1');
    for (const type of ['ReJSON-RL', 'rejson-rl']) {
      const scan = `SCAN 0 COUNT 100 TYPE ${type}`;
      expect(slave.say(scan)).to.deep.equal(['*2 $1 0 *1 $1 a']);
      expect(slave.say('MULTI', scan, 'EXEC')[2]).to.equal('*1 *2 $1 0 *1 $1 a');
    }
  });

  it('counts about its text as memory, in a record and on pages', () => {
    const slave = new SlaveDispatcher();
    for (const bytes of [1_000, 100_000, 1_000_000]) {
      slave.say(`JSON.SET a $ "${'x'.repeat(bytes)}"`);
      const [type, encoding, usage] = slave.say('TYPE a', 'OBJECT ENCODING a', 'MEMORY USAGE a');
      expect([type, encoding]).to.deep.equal(['+ReJSON-RL', '$3 raw']);
      expect(Number(usage.slice(1))).to.be.within(0.75 * bytes, 1.25 * bytes);
    }
  });
});

describe('a script that calls JSON commands', () => {
  it('ends at an error that only its protocol has, and that counts as a failed call', () => {
    const slave = new SlaveDispatcher();
    slave.say('JSON.SET a $ {"s":"x"}');
    const call = "redis.call('JSON.NUMINCRBY','a','.s',1)";
    expect(slave.say(`EVAL ${call}return(1) 1 a`)[0]).to.match(/^-/);
    expect(slave.say(`EVAL redis.setresp(3)${call}return(1) 1 a`)).to.deep.equal([':1']);
    expect(slave.say('INFO commandstats')[0]).to.match(/cmdstat_json.numincrby:calls=2,\S*failed_calls=1/);
  });

  it('returns the deepest document whole', () => {
    const slave = new SlaveDispatcher();
    slave.say(`JSON.SET a $ ${'['.repeat(127)}${']'.repeat(127)}`);
    const [reply] = slave.say('JSON.RESP a $');
    expect(reply.match(/\+\[/g)).to.have.length(127);
    expect(slave.say("EVAL return(redis.call('JSON.RESP','a','$')) 1 a")).to.deep.equal([reply]);
  });
});
