/** INCREX. A real Redis takes part in `system/oracles/redis-oracle.test.ts`. */
import { expect } from 'chai';

import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { argsOf, expectTalk, Model } from '../model.ts';
import { eventsOf } from '../stream/streams.ts';

describe('INCREX', () => {
  it('changes nothing beyond a bound, not even the expiry time', () => {
    expectTalk(`INCREX a UBOUND 0                → [0 0]
                EXISTS a                         → 0
                INCREX a BYINT 6 EX 100          → [6 6]
                INCREX a BYINT 5 UBOUND 7 EX 500 → [6 0]
                INCREX a BYINT -7 LBOUND 0       → [6 0]
                TTL a                            → 100`);
  });

  it('stores the bound with SATURATE, and says what that has added', () => {
    expectTalk(`INCREX a BYINT 9 UBOUND 7 SATURATE          → [7 7]
                INCREX a UBOUND 3 SATURATE                  → [3 -4]
                INCREX a BYINT 9223372036854775807 SATURATE → [9223372036854775807 9223372036854775804]
                INCREX a                                    → [9223372036854775807 0]
                INCREX a UBOUND -5 SATURATE                 → ERR applied increment would overflow`);
  });

  it('keeps the window of a rate limit with ENX', () => {
    expectTalk(`INCREX a EX 10 ENX  → [1 1]
                INCREX a EX 100 ENX → [2 1]
                INCREX a            → [3 1]
                TTL a               → 10
                INCREX a PERSIST    → [4 1]
                TTL a               → -1
                INCREX a ENX        → ERR ENX flag requires an expiration`);
  });

  it('counts with long doubles, and answers with all their digits', () => {
    const model = expectTalk('SET f 0.1 → OK');
    const wireOf = (line: string, protocol: 2 | 3): string =>
      encodeReply(model.answer(argsOf(line)), protocol).toString();
    expect(wireOf('INCREX f BYFLOAT 0.2', 3)).to.equal('*2\r\n,0.3\r\n,0.2\r\n');
    expect(wireOf('INCREX h BYFLOAT 1e40', 3)).to.match(/^\*2(\r\n,\d{40,41}){2}\r\n$/);
    expect(wireOf('INCREX g BYFLOAT 1e4000', 2)).to.match(/^\*2(\r\n\$400[01]\r\n\d{4000,4001}){2}\r\n$/);
  });

  it('has the events of Redis', () => {
    const model = new Model();
    const options = ['', ' EX 9', ' UBOUND 0', ' BYFLOAT 1 PERSIST', ' PERSIST', ' EXAT 1'];
    Object.assign(model, { now: 5_000 });
    expect(options.map((args) => eventsOf(model, `INCREX a${args}`).join(' '))).to.deep.equal([
      'incrby',
      'incrby expire',
      '',
      'incrbyfloat persist',
      'incrby',
      'del',
    ]);
  });
});
