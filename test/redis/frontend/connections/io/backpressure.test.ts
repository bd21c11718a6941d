import { expect } from 'chai';

import { PortThrottle } from '../../../../../src/common/io/throttle/throttle.ts';
import { OK } from '../../../../../src/common/reply.ts';
import { ReplyQueue } from '../../../../../src/redis/resp/reply-queue.ts';
import { QueryBuffer } from '../../../../../src/redis/frontend/connections/query-buffer.ts';
import { Backpressure } from '../../../../../src/redis/frontend/connections/io/backpressure.ts';
import { ClientGuard } from '../../../../../src/redis/frontend/connections/io/client-guard.ts';
import { LargeCommands } from '../../../../../src/redis/frontend/connections/io/large-commands.ts';
import { respLimits as limits } from '../../../../../src/redis/frontend/connections/io/server.ts';
import { InFlight, OpenCommands, TickEnd } from '../../../../../src/redis/frontend/connections/io/shared.ts';
import { WireRequest } from '../../../../../src/redis/resp/request.ts';
import { RespWriter, SegmentPool } from '../../../../../src/redis/resp/writer.ts';

const BYTES = 100 << 20;

const ignore = (): void => undefined;

/** A connection, at a server that has room for one large command. */
function connection() {
  const turn = new TickEnd();
  const large = new LargeCommands(BYTES, turn);
  const replies = new ReplyQueue<WireRequest>(new RespWriter(new SegmentPool()), ignore);
  const queryBuffer = new QueryBuffer(limits.request);
  const backpressure = new Backpressure(replies, queryBuffer, new OpenCommands(new InFlight(limits, turn)), {
    limits,
    large,
    clientMemory: { isRoomy: true },
    throttle: new PortThrottle(),
    guard: new ClientGuard(limits, [], ignore),
  });
  return {
    announce: () => {
      queryBuffer.push(Buffer.from(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${BYTES}\r\n`));
      queryBuffer.take({ commands: 1, bytes: 1 }, false);
    },
    /** The rest of the command has come, and a transaction keeps it. */
    queue: () => Object.defineProperty(queryBuffer, 'expectedBytes', { value: 0 }),
    defer: () => replies.defer(2, new WireRequest([], 20)),
    note: (isBlocked: boolean) => backpressure.noteLarge({ keptBytes: 0, isBlocked }, false, ignore),
    admitsAnother: () => {
      const isAdmitted = large.admission.ask(ignore, BYTES, 0);
      large.admission.leave(ignore, 0);
      return isAdmitted;
    },
  };
}

describe('backpressure', () => {
  it('ends the turn of a large transaction with its reply, although a command behind it blocks', () => {
    const { announce, queue, defer, note, admitsAnother } = connection();
    announce();
    note(false);
    queue();
    const [exec] = [defer(), defer()];
    note(true);
    expect(admitsAnother()).to.equal(false);
    exec.answer(OK);
    note(true);
    expect(admitsAnother()).to.equal(true);
  });

  it('gives a large command behind a blocking one no turn until that is answered', () => {
    const { announce, defer, note, admitsAnother } = connection();
    const blpop = defer();
    announce();
    note(true);
    expect(admitsAnother()).to.equal(true);
    blpop.answer(OK);
    note(false);
    expect(admitsAnother()).to.equal(false);
  });
});
