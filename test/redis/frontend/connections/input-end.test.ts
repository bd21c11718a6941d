/** Whether a client has given up when it hangs up with commands that are not dispatched yet. */
import { expect } from 'chai';

import { Departures } from '../../../../src/redis/frontend/connections/departures.ts';
import { GIVEN_UP_MS, InputEnd } from '../../../../src/redis/frontend/connections/input-end.ts';
import { QueryBuffer } from '../../../../src/redis/frontend/connections/query-buffer.ts';
import { requestLimits } from '../../../../src/redis/resp/request.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

const DEPARTED = {};

/** A new connection waits behind a departure. It has hung up after a long silence, but that has not been read. */
function waitingWith(lines: readonly string[]) {
  const clock = Object.assign(new HandClock(), { idleMs: () => 0 });
  const departures = new Departures(clock);
  const input = new QueryBuffer(requestLimits);
  input.push(Buffer.concat(lines.map((line) => encodeCommand(line.split(' ')))));
  const client = {
    pending: 0,
    inputBytes: input.bytes,
    user: {},
    wantsReply: true,
    muted: 0,
    isDropped: false,
    giveUp: () => undefined,
    suspend: () => undefined,
    resume: () => undefined,
    closeAfterReplies: () => (client.isDropped = true),
    lookForEnd: () => end.isOverUnread && end.note(true, undefined),
  };
  const end = new InputEnd(client, input, { silenceBeforeEndMs: () => GIVEN_UP_MS }, { clock, departures });
  departures.add(DEPARTED);
  const first = input.take({ commands: 1, bytes: Infinity }, false);
  expect(end.awaitsDepartures(first)).to.equal(true);
  input.putBack(first);
  return { client, end, departures, input };
}

describe('a client that hangs up after waiting', () => {
  const CASES = [
    ['SET k v', true],
    ['CLIENT REPLY OFF; SET k v', false],
    ['SELECT 1; client reply off; SET k v', false],
    ['SELECT 1; CLIENT REPLY SKIP; SET k v', false],
    ['CLIENT REPLY OFF; CLIENT REPLY SKIP; SET k v; SET k w', false],
    ['CLIENT REPLY SKIP; SET k v; SET k w', true],
    ['CLIENT REPLY OFF; SET k v; CLIENT REPLY ON', true],
    ['CLIENT REPLY OFF; RESET; SET k v', true],
    ['CLIENT REPLY NEVER; SET k v', true],
  ] as const;

  for (const [pipeline, hasGivenUp] of CASES)
    it(`${hasGivenUp ? 'has given up' : 'keeps'} ${pipeline}, whether or not its end is read`, () => {
      const lines = pipeline.split('; ');
      const [read, unread] = [waitingWith(lines), waitingWith(lines)];
      read.end.note(true, undefined);
      unread.departures.remove(DEPARTED);
      expect([read.client.isDropped, unread.client.isDropped]).to.deep.equal([hasGivenUp, hasGivenUp]);
      expect([...read.input.peek()].map(({ args }) => args.join(' '))).to.deep.equal(lines);
    });
});
