/** What INFO says of the commands that were answered. */
import { expect } from 'chai';

import { fault, uncertain } from '../../../../src/common/fault.ts';
import { Failure, OK, type Reply } from '../../../../src/common/reply.ts';
import { CommandStats, latencyFields } from '../../../../src/redis/frontend/info/command-stats.ts';

const bytes = (text: string): Buffer => Buffer.from(text);

describe('the figures of commands', () => {
  let stats: CommandStats;
  const note = (line: string, reply: Reply, tookMs = 0): void =>
    stats.note(line.split(' ').map(bytes), tookMs, reply, undefined);
  const found = (): Readonly<Record<string, string | number>> =>
    Object.fromEntries([
      ...stats.commandFields,
      ...latencyFields(stats.histograms, stats.percentiles),
      ...stats.info().flatMap(([, fields]) => fields),
    ]);

  beforeEach(() => {
    stats = new CommandStats();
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

  it('have the percentiles that are wanted, while latencies are tracked', () => {
    note('GET a', undefined, 5);
    stats.percentiles = [50, 99.9];
    for (const tookMs of [0.001, 0.001, 1]) note('GET a', undefined, tookMs);
    expect(found()).to.include({ latency_percentiles_usec_get: 'p50=1.063,p99.9=1024.000' });
    stats.reset();
    expect(found()).not.to.have.property('latency_percentiles_usec_get');
  });
});
