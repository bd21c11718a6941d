/** Which way the commands of a pipeline go, and which wait. `a` and `b` are in different partitions. */
import { expect } from 'chai';

import { viewOf } from '../../../src/common/view.ts';
import { decoded, encoded } from '../../../src/common/wire/layout.ts';
import { GatewayCommands } from '../../../src/gateway/commands/gateway-commands.ts';
import { unknown } from '../../../src/gateway/refusal.ts';
import { decodeReply } from '../../../src/redis/resp/decoder.ts';
import { encodeCommand, encodeReply } from '../../../src/redis/resp/writer.ts';
import { ANSWER, BATCH } from '../../../src/redis/rounds/batches.ts';
import { ANSWER_RECORD, answerKeyOf, keptOf, recordIn } from '../../../src/redis/rounds/records.ts';
import { ringViewOf } from '../../support/costs/counted-ring.ts';
import { DispatcherClient } from '../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

const ONE = Buffer.from(':1\r\n');
const DONE = { kind: 'done', replies: Array.from({ length: 20 }, () => ONE), instead: [] };
const OBSTRUCTED = { kind: 'obstructed', partition: 1, error: 'TRYAGAIN later' };

function gatewayOf({ partitions = 2, pipelineOrder = 'connection', readFrom = 'owner' } = {}) {
  const sent = [];
  const clock = new HandClock();
  const gateway = new GatewayCommands(
    {
      changes: {},
      feed: ({ commands = [], inWave }) => sent.push(...commands.map((one) => ({ ...one, inWave }))),
    },
    { ...dispatcherOptionsOf(clock), partitions, pipelineOrder, readFrom, requestTimeoutMs: 3_000 },
  );
  gateway.view = viewOf('c'.repeat(32), ringViewOf(['a', 'b', 'c'], partitions));
  const client = new DispatcherClient(gateway.dispatcher);
  /** Answers all that is in flight, and returns its kinds. */
  const land = (result = DONE, reply = ONE): string => {
    const flight = sent.splice(0);
    for (const { request, kind, write, partition, inWave } of flight) {
      const raw = kind === 'batch' ? encodeReply(encoded(ANSWER, [result].flat()), 2) : reply;
      gateway.answer({ request, client: client.connection.id, raw, write, lane: { partition }, inWave });
    }
    return flight.map(({ kind }) => kind).join(' ');
  };
  return { sent, gateway, client, land, clock };
}

function flightsOf(pipeline: string, options = {}): readonly string[] {
  const { sent, client, land } = gatewayOf(options);
  const flights = [];
  client.say(...pipeline.split('; '));
  while (sent.length > 0) {
    flights.push(land());
    client.heard();
  }
  return flights;
}

describe('a write behind a read of its connection', () => {
  const BY_PARTITION = { pipelineOrder: 'partition' };

  function sendInPlace({ gateway, client }, ...lines: readonly string[]): void {
    const bytes = Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));
    gateway.plainCommands.take(client.connection, { bytes, at: 0, end: bytes.length });
  }

  for (const write of ['INCR {a}2', 'MULTI; INCR a; EXEC', 'WATCH a'])
    it(`waits for that read with either order, if it is ${write}`, () => {
      for (const options of [{}, BY_PARTITION])
        expect(flightsOf(`INCR a; STRLEN a; ${write}`, options)).to.deep.equal(['single single', 'single']);
    });

  it('waits if it is taken straight from the input, with the read or later', () => {
    for (const inputs of [[['STRLEN a', 'INCR a']], [['STRLEN a'], ['INCR a']]]) {
      const scene = gatewayOf();
      for (const lines of inputs) sendInPlace(scene, ...lines);
      expect([scene.land(), scene.land()]).to.deep.equal(['single', 'single']);
    }
  });

  it('waits with a single partition, too', () => {
    const scene = gatewayOf({ partitions: 1 });
    scene.client.say('STRLEN a', 'INCR a');
    expect(scene.land()).to.equal('single');
  });

  it('waits for a read that is split among partitions', () => {
    expect(flightsOf('EXISTS a b; INCR a', BY_PARTITION)).to.deep.equal(['split', 'single']);
  });

  it('waits for no read of another partition, if the order is by partition', () => {
    expect(flightsOf('STRLEN b; INCR a', BY_PARTITION)).to.deep.equal(['single single']);
    const { sent, gateway, client } = gatewayOf(BY_PARTITION);
    client.say('STRLEN b', 'STRLEN a', 'INCR a');
    gateway.answer({ request: sent.pop().request, client: client.connection.id, write: false, raw: ONE });
    expect(sent.map(({ write }) => write)).to.deep.equal([false, true]);
  });

  it('fails with a read that has waited for their partition in vain', () => {
    for (const error of ['-CLUSTERDOWN no', '-TRYAGAIN no']) {
      const scene = gatewayOf();
      for (const line of ['STRLEN a', 'INCR a']) sendInPlace(scene, line);
      scene.land(DONE, Buffer.from(`${error}\r\n`));
      expect([scene.sent, scene.client.heard()]).to.deep.equal([[], [error, error]]);
    }
  });

  it('makes its wave a job, if that would have to wait often', () => {
    const pairs = (count: number): string => Array(count).fill('STRLEN a; INCR a').join('; ');
    for (const options of [{}, BY_PARTITION]) {
      expect(flightsOf(pairs(3), options)).to.deep.equal([
        'single',
        'single single',
        'single single',
        'single',
      ]);
      expect(flightsOf(pairs(4), options)).to.deep.equal(['batch']);
      const crossed = Array(4).fill('STRLEN a; STRLEN b; INCR a; INCR b').join('; ');
      expect(flightsOf(crossed, options)).to.deep.equal(['batch']);
    }
  });
});

describe("a connection's waves", () => {
  it('go into the lane together, if they are within one partition', () => {
    expect(flightsOf('INCR a; PING; DEL a {a}2; STRLEN {a}2')).to.deep.equal(['single single single']);
  });

  for (const between of [
    'INCR b',
    'STRLEN b',
    'DEL a b',
    'MULTI; INCR b; INCR b; EXEC',
    'DBSIZE',
    'PIAZZA TRACE INCR b',
  ])
    it(`are one job with ${between} between two writes`, () => {
      expect(flightsOf(`INCR a; ${between}; INCR a`)).to.deep.equal(['batch']);
    });

  it('wait before and after WATCH', () => {
    expect(flightsOf('INCR a; WATCH b; INCR a')).to.deep.equal(['single', 'single', 'single']);
  });

  it('are read at the owners and checked, and become a job if an owner cannot vouch for its reads', () => {
    const [reads, checks, job, ...more] = flightsOf('STRLEN a; STRLEN b; STRLEN a');
    expect(reads).to.match(/^(part )+single single single$/);
    expect(checks).to.match(/^part( part)?$/);
    expect([job, ...more]).to.deep.equal(['batch']);
  });

  it('are a job for a traced read of several partitions, also if reads may go to followers', () => {
    expect(flightsOf('PIAZZA TRACE MGET a b', { readFrom: 'any' })).to.deep.equal(['batch']);
  });

  it("leave a search command to the conductor, since an owner's part of a job has no user", () => {
    const { sent, client } = gatewayOf();
    client.say('MULTI', 'INCR a', 'FT._ADDHASH b 0 1 FIELDS count 0', 'EXEC');
    expect(decoded(BATCH, decodeReply(sent[0].bytes)[2]).jobs[0].form).to.equal('tangled');
  });

  it('let no write pass a message', () => {
    expect(flightsOf('INCR a; PUBLISH c m; DEL a')).to.deep.equal(['single', 'single']);
  });

  it('change functions only after the earlier commands, with either order', () => {
    for (const pipelineOrder of ['connection', 'partition'])
      for (const change of ['FUNCTION FLUSH', 'MULTI; FUNCTION FLUSH; EXEC'])
        expect(flightsOf(`INCR a; ${change}; INCR a`, { pipelineOrder })).to.deep.equal(['single', 'single']);
  });

  it('never wait with one partition, nor if they are ordered by partition', () => {
    for (const options of [{ partitions: 1 }, { pipelineOrder: 'partition' }])
      expect(flightsOf('INCR a; INCR b; MULTI; INCR a; EXEC', options)).to.deep.equal([
        'single single single',
      ]);
  });

  it('go through the lanes one by one, if a partition obstructs their job', () => {
    const { client, land } = gatewayOf();
    client.say('INCR a', 'INCR b', 'INCR a');
    const flights = [land(OBSTRUCTED), land(), land(), land()];
    expect(flights).to.deep.equal(['batch', 'single', 'single', 'single']);
    expect(client.heard()).to.have.length(3);
  });

  it('fail with an earlier command that has waited for their partition in vain', () => {
    const { client, land } = gatewayOf();
    client.say('INCR b', 'INCR a', 'INCR b', 'INCR b');
    land(OBSTRUCTED);
    expect([land(DONE, Buffer.from('-CLUSTERDOWN no\r\n')), land(), land()]).to.deep.equal([
      'single',
      'single',
      '',
    ]);
    expect(client.heard()).to.deep.equal(['-CLUSTERDOWN no', ':1', '-CLUSTERDOWN no', '-CLUSTERDOWN no']);
  });

  it('give each command of a divided job its own time', () => {
    const { sent, client, land, clock } = gatewayOf();
    client.say('DEL a b', 'DEL a b');
    land(OBSTRUCTED);
    clock.advance(8_900);
    land();
    clock.advance(200);
    land(OBSTRUCTED);
    clock.advance(1_000);
    expect([land(), sent.length]).to.deep.equal(['batch', 0]);
    expect(client.heard()).to.deep.equal([':2', ':2']);
  });

  it('wait only once in an outage of several partitions', () => {
    const { sent, client, land, clock } = gatewayOf({ partitions: 4 });
    client.say(...Array.from({ length: 20 }, () => 'DEL a b'));
    for (let heard = 0; heard < 20; heard += client.heard().length)
      if (sent.length > 0) land({ ...OBSTRUCTED, partition: 1 + (heard % 2) });
      else clock.advance(50);
    expect(clock.time).to.be.below(10_000);
  });

  it('wait only once for a partition that several jobs need', () => {
    const { sent, client, land, clock } = gatewayOf();
    client.say('DEL a b', 'DEL a b', 'DEL a b');
    land(OBSTRUCTED);
    clock.advance(9_000);
    while (sent.length > 0) land(OBSTRUCTED);
    expect(client.heard()).to.deep.equal(Array(3).fill('-TRYAGAIN later'));
  });

  it('grow again when an obstacle has passed', () => {
    const { sent, client, land } = gatewayOf();
    client.say(...Array(16).fill('DEL a b'));
    land(OBSTRUCTED);
    const sizes = [];
    while (sent.length > 0) {
      land();
      sizes.push(client.heard().length);
    }
    expect(sizes).to.deep.equal([1, 1, 2, 4, 8]);
  });

  it("go before another connection's next job, if they were postponed", () => {
    const { gateway, client, land, clock } = gatewayOf();
    const [busy, other] = [8, 9].map((id) => new DispatcherClient(gateway.dispatcher, { id }));
    client.say('DEL a b');
    busy.say(...Array(4).fill('DEL a b'));
    other.say('DEL a b');
    land();
    for (const first of [OBSTRUCTED, DONE, DONE]) {
      clock.advance(30);
      land([first, { kind: 'postponed' }]);
    }
    expect([busy.heard(), other.heard()]).to.deep.equal([[':2'], [':2']]);
  });

  it('are not sent to a third conductor, if two have lost them', () => {
    const { sent, gateway, client, land } = gatewayOf();
    client.say('MSET a 1 b 2');
    for (const loss of [1, 2]) {
      expect(client.heard(), `before loss ${loss}`).to.deep.equal([]);
      gateway.answer({ request: sent.pop().request, raw: unknown('slave-silent') });
      expect(land([]), 'the inquiry').to.equal('batch');
    }
    expect(sent).to.deep.equal([]);
    expect(client.heard().join()).to.match(/^-CLUSTERDOWN/);
  });

  it('are not sent to a second conductor when their time is over', () => {
    const { sent, gateway, client, land, clock } = gatewayOf();
    client.say('DEL a b');
    land(OBSTRUCTED);
    clock.advance(9_000);
    gateway.answer({ request: sent.pop().request, raw: unknown('slave-silent') });
    expect(land([]), 'the inquiry').to.equal('batch');
    expect(sent).to.deep.equal([]);
    expect(client.heard().join()).to.match(/^-CLUSTERDOWN/);
  });

  it('end as UNCERTAIN if a flush has kept only the number of their large answer', () => {
    const { sent, gateway, client, clock } = gatewayOf();
    const record = encoded(ANSWER_RECORD, { start: 1, number: 1, answer: Buffer.alloc(1 << 20) });
    const { number, answer } = recordIn(ANSWER_RECORD, keptOf(answerKeyOf('g'), record));
    expect([number, answer.length]).to.deep.equal([1, 0]);
    client.say('MSET a 1 b 2');
    for (const raw of [unknown('slave-silent'), encodeReply(answer, 2)]) {
      clock.advance(6_000);
      gateway.answer({ request: sent.pop().request, raw });
    }
    expect(sent).to.deep.equal([]);
    expect(client.heard().join()).to.match(/^-UNCERTAIN/);
  });

  it('are followed by an empty batch if partition 0 would keep a large answer', () => {
    const { sent, client, land } = gatewayOf();
    client.say('GETDEL a', 'GETDEL b');
    const large = encodeReply(Buffer.alloc(1 << 20), 2);
    expect([land({ ...DONE, replies: [large, ONE] }), land([])]).to.deep.equal(['batch', 'batch']);
    expect(client.heard()).to.have.length(2);
    expect(sent).to.deep.equal([]);
  });

  it('are a job if a part of a read is so large that it takes a link of its own', () => {
    expect(flightsOf(`EXISTS a b ${'{a}'.padEnd(100, '.').concat(' ').repeat(3_000)}a`)).to.deep.equal([
      'batch',
    ]);
  });

  it('are halved if their job is refused, so that only the command to blame fails', () => {
    const { client, land } = gatewayOf();
    client.say('INCR a', 'INCR b', 'INCR a', 'INCR b');
    expect([land({ kind: 'refused', error: 'ERR too large' }), land(), land()]).to.deep.equal([
      'batch',
      'batch',
      'batch',
    ]);
    expect(client.heard().join('')).not.to.include('too large');
  });
});
