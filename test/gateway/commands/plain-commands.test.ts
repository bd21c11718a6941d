/** What a ring's gateway takes straight from its input. `a` and `b` are in different partitions. */
import { expect } from 'chai';

import { GatewayCommands } from '../../../src/gateway/commands/gateway-commands.ts';
import { commands } from '../../../src/redis/commands/registry.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { DispatcherClient } from '../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

const bytesOf = (...lines: readonly string[]): Buffer =>
  Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));

function scene(options = {}, session = {}) {
  const sent = [];
  const together = { patterns: ['bull:*:'], databases: [2] };
  const gateway = new GatewayCommands(
    { changes: {}, feed: (input) => sent.push(...(input.commands ?? [])) },
    { ...dispatcherOptionsOf(new HandClock()), partitions: 16, together, ...options },
  );
  const client = new DispatcherClient(gateway.dispatcher);
  Object.assign(client.connection, session);
  /** Returns how many bytes were taken, and then overwrites them, as the next read of a socket does. */
  const take = (bytes: Buffer, end = bytes.length): number => {
    const input = { bytes: Buffer.from(bytes), at: 0, end };
    gateway.plainCommands.take(client.connection, input);
    input.bytes.fill(0);
    return input.at;
  };
  return { gateway, client, sent, take };
}

describe("the fast path of a ring's gateway", () => {
  it('forwards every command that it takes as the dispatcher does', () => {
    const lines = commands.flatMap(({ name, arity }) =>
      ['a', 'x{b}', 'bull:q:1'].map(
        (key) => `${name} ${key}${' 1'.repeat(Math.max(0, Math.abs(arity) - 2))}`,
      ),
    );
    let taken = 0;
    for (const session of [{}, { database: 1 }, { database: 2, protocol: 3 }])
      for (const line of lines) {
        const fast = scene({}, session);
        if (fast.take(bytesOf(line)) === 0) continue;
        const slow = scene({}, session);
        slow.client.say(line);
        expect(fast.sent, line).to.have.length(1).and.deep.equal(slow.sent);
        taken += 1;
      }
    expect(taken).to.be.above(9 * 100);
  });

  it('stops before a command that is incomplete, wherever the input ends', () => {
    const [first, both] = [bytesOf('GET a'), bytesOf('GET a', 'SET b value EX 10')];
    for (let end = 0; end < both.length; end += 1)
      expect(scene().take(both, end), `${end}`).to.equal(end < first.length ? 0 : first.length);
    expect(scene().take(both)).to.equal(both.length);
  });

  for (const other of [
    'GET',
    'GET a b',
    'PING',
    'NOSUCH a',
    'MGET a b',
    'BLPOP a 0',
    'SORT a',
    'WATCH a',
    'LRANGE a 0 1',
  ])
    it(`leaves ${other} to the dispatcher, with all behind it`, () => {
      expect(scene().take(bytesOf('INCR a', other, 'INCR a'))).to.equal(bytesOf('INCR a').length);
    });

  it('takes no more than backpressure allows', () => {
    expect(scene({}, { hasRoom: () => false }).take(bytesOf('GET a', 'GET b'))).to.equal(
      bytesOf('GET a').length,
    );
  });

  for (const before of ['MULTI', 'SUBSCRIBE c', 'CLIENT PAUSE 100'])
    it(`takes nothing behind ${before}`, () => {
      const { client, take } = scene();
      client.say(before);
      expect(take(bytesOf('GET a'))).to.equal(0);
    });

  it('takes nothing from a client with fewer rights', () => {
    const { user } = scene().client.connection;
    for (const session of [{ user: undefined }, { user: { ...user, mayDoAll: false } }, { isForReads: true }])
      expect(scene({}, session).take(bytesOf('SET a 1'))).to.equal(0);
  });
});
