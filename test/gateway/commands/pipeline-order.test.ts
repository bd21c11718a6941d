/** Which commands of a pipeline the gateway sends together. `a` and `b` are in different partitions. */
import { expect } from 'chai';

import { GatewayCommands } from '../../../src/gateway/commands/gateway-commands.ts';
import { DispatcherClient } from '../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

/** How many commands are in flight in each round, if all of a round are answered together. */
function roundsOf(pipeline: string, options = {}): readonly number[] {
  const sent = [];
  const gateway = new GatewayCommands(
    { changes: {}, feed: ({ commands = [] }) => sent.push(...commands) },
    { ...dispatcherOptionsOf(new HandClock()), partitions: 2, pipelineOrder: 'connection', ...options },
  );
  const client = new DispatcherClient(gateway.dispatcher);
  const rounds = [];
  client.say(...pipeline.split('; '));
  while (sent.length > 0) {
    rounds.push(sent.length);
    for (const { request } of sent.splice(0)) gateway.answer({ request, raw: Buffer.from(':1\r\n') });
    client.heard();
  }
  return rounds;
}

describe('a pipeline that is ordered by connection', () => {
  it('waits only where the partition changes', () => {
    expect(roundsOf('INCR a; PING; STRLEN {a}2; INCR b; DEL b {b}2; STRLEN a')).to.deep.equal([2, 2, 1]);
  });

  for (const between of [
    'DEL a b',
    'MULTI; INCR b; INCR b; EXEC',
    'WATCH b',
    'DBSIZE',
    'PIAZZA TRACE INCR b',
  ])
    it(`waits before and after ${between}`, () => {
      expect(roundsOf(`INCR a; ${between}; INCR a`)).to.deep.equal([1, 1, 1]);
    });

  it('lets no write pass a message', () => {
    expect(roundsOf('INCR a; PUBLISH c m; DEL a')).to.deep.equal([1, 1]);
  });

  it('changes functions only after the earlier commands, with either order', () => {
    for (const pipelineOrder of ['connection', 'partition'])
      for (const change of ['FUNCTION FLUSH', 'MULTI; FUNCTION FLUSH; EXEC'])
        expect(roundsOf(`INCR a; ${change}; INCR a`, { pipelineOrder })).to.deep.equal([1, 1]);
  });

  it('never waits with one partition, nor does a pipeline that is ordered by partition', () => {
    for (const options of [{ partitions: 1 }, { pipelineOrder: 'partition' }])
      expect(roundsOf('INCR a; INCR b; MULTI; INCR a; EXEC', options)).to.deep.equal([3]);
  });
});
