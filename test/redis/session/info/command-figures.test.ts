/** What INFO says of the commands that were answered. */
import { expect } from 'chai';

import { fault, uncertain } from '../../../../src/common/fault.ts';
import { Failure, OK, type Reply, Simple } from '../../../../src/common/reply.ts';
import { encodeReply } from '../../../../src/redis/protocol/writer.ts';
import { CommandFigures } from '../../../../src/redis/session/info/command-figures.ts';

const bytes = (text: string): Buffer => Buffer.from(text);

describe('the figures of commands', () => {
  let figures: CommandFigures;
  const note = (line: string, reply: Reply, tookMs = 0): void =>
    figures.note(line.split(' ').map(bytes), tookMs, reply, undefined);
  const found = (): Readonly<Record<string, string | number>> =>
    Object.fromEntries(figures.info().flatMap(([, fields]) => fields));

  beforeEach(() => {
    figures = new CommandFigures();
  });

  it('say how often each command came, how long it took, and how it ended', () => {
    note('SET a 1', OK, 2);
    note('set a 1', uncertain('copy-slow'), 1);
    note('SET a 1', new Failure('MOVED 5 10.0.0.1:7001'), 9);
    note('SET a', new Failure("ERR wrong number of arguments for 'set' command"), 9);
    note('INCR a', new Failure('ERR value is not an integer or out of range'));
    note('CLIENT id', 7, 0.5);
    note('PIAZZA STATUS', bytes('{}'));
    note('NONESUCH a 1', new Failure("ERR unknown command 'NONESUCH'"));
    note('GET a', fault('TRYAGAIN'));
    expect(found()).to.deep.equal({
      keyspace_hits: 0,
      keyspace_misses: 0,
      total_error_replies: 6,
      cmdstat_set: 'calls=2,usec=3000,usec_per_call=1500.00,rejected_calls=2,failed_calls=1',
      cmdstat_incr: 'calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=1',
      cmdstat_get: 'calls=0,usec=0,usec_per_call=0.00,rejected_calls=1,failed_calls=0',
      'cmdstat_client|id': 'calls=1,usec=500,usec_per_call=500.00,rejected_calls=0,failed_calls=0',
      cmdstat_piazza: 'calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=0',
      errorstat_ERR: 'count=3',
      errorstat_MOVED: 'count=1',
      errorstat_TRYAGAIN: 'count=1',
      errorstat_UNCERTAIN: 'count=1',
    });
  });

  it('count the errors of scripts under the codes that these have chosen', () => {
    note('EVAL text 0', new Failure('OUT_OF_STOCK2 nothing is left'));
    expect(found()).to.include({ errorstat_OUT_OF_STOCK2: 'count=1' });
  });

  it('say how many keys were found, whether the answer is encoded already or not', () => {
    const table: readonly (readonly [string, Reply, hits: number, misses: number])[] = [
      ['GET a', bytes('x'), 1, 0],
      ['GET a', undefined, 0, 1],
      ['GETEX a EX 9', bytes(''), 1, 0],
      ['MGET a b c d', [bytes('1'), undefined, bytes('$-1\r\n'), bytes('')], 3, 1],
      ['EXISTS a b c', 2, 2, 1],
      ['GET a', new Simple('QUEUED'), 0, 0],
      ['MGET a b', new Simple('QUEUED'), 0, 0],
      ['GET a', new Failure('ERR no'), 0, 0],
      ['STRLEN a', 0, 0, 0],
    ];
    for (const [line, reply, hits, misses] of table) {
      figures = new CommandFigures();
      note(line, reply);
      expect([figures.hits, figures.misses], line).to.deep.equal([hits, misses]);
      figures.note(line.split(' ').map(bytes), 0, undefined, encodeReply(reply, 2));
      expect([figures.hits, figures.misses], `${line}, encoded`).to.deep.equal([2 * hits, 2 * misses]);
    }
  });

  it('say nothing of keys whose client wants no answer', () => {
    figures.note(['MGET', 'a'].map(bytes), 0, undefined, Buffer.alloc(0));
    expect(found()).to.include({ keyspace_hits: 0, keyspace_misses: 0 }).and.to.have.property('cmdstat_mget');
  });
});
