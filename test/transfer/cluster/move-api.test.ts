/** The calls of a move against a cluster that is slow to confirm, or that a client writes to at the worst moment. */
import { expect } from 'chai';

import { RefusedError, TimeoutError } from '../../../src/client/errors.ts';
import { MoveApi } from '../../../src/transfer/cluster/move-api.ts';
import type { Args } from '../../../src/client/args.ts';
import { type Move, moveAfter, type MoveChange, moveChangeIn } from '../../../src/common/move.ts';
import type { Reply } from '../../../src/common/reply.ts';

type Means = Parameters<typeof MoveApi.open>[0];

/** One partition and one database. */
class FakeCluster {
  move: Move | undefined;
  keys = 0;
  appliedOffset = 0;
  nowMs = 0;
  /** Is shown each command when it is done. What it throws is the reply. */
  after: (line: string) => void = () => undefined;

  target(): Promise<MoveApi> {
    const cluster = {
      status: () => Promise.resolve({ partitions: 1 }),
      command: (args: Args, { database = 0 }) => Promise.resolve().then(() => this.#take(args, database)),
    };
    const sleep = (ms: number): Promise<void> => Promise.resolve(void (this.nowMs += ms));
    return MoveApi.open({
      cluster,
      call: {},
      world: { monotonicMs: () => this.nowMs, sleep },
    } as unknown as Means);
  }

  #take(args: Args, database: number): Reply {
    if (database > 0) throw new RefusedError('ERR', 'DB index is out of range');
    const reply = this.#do(args.map(String));
    this.after(args.join(' '));
    return reply;
  }

  #do([name, arg, ...rest]: readonly string[]): Reply {
    if (name === 'DBSIZE') return this.keys;
    if (arg === 'APPLY')
      return (this.appliedOffset =
        Number(rest[3]) === this.appliedOffset ? Number(rest[4]) : this.appliedOffset);
    if (rest[0] === 'CLEAR') return (this.keys = 0);
    const next = rest.length === 0 ? this.move : moveAfter(this.move, moveChangeIn(rest) as MoveChange);
    if (typeof next === 'string') throw new RefusedError('ERR', next);
    this.move = next;
    return next === undefined ? [] : [Buffer.from(next.id), Buffer.from(next.stage)];
  }
}

const unconfirmed = new RefusedError('ERR', 'some slaves have not confirmed the stage of the move: s1');

describe('the target of a move', () => {
  it('does not begin, and deletes nothing, if a client has written just before it was refused', async () => {
    const cluster = new FakeCluster();
    cluster.after = (line) => void (cluster.keys += Number(line === 'PIAZZA MOVE BEGIN a'));
    expect(await (await cluster.target()).begin('a').catch(String)).to.include('needs an empty cluster');
    expect([cluster.keys, cluster.move?.stage]).to.eql([1, 'given-up']);
  });

  it('repeats a step until it is confirmed, for a minute', async () => {
    const cluster = new FakeCluster();
    const target = await cluster.target();
    cluster.after = (line) => {
      if (line.includes('FENCE') && cluster.nowMs < 90_000) throw unconfirmed;
    };
    expect(await target.fence('a').catch((error: unknown) => error)).to.equal(unconfirmed);
    await target.fence('a');
    expect(cluster.nowMs).to.equal(90_000);
  });

  it('waits for a shortage to pass, and calls a batch too large only after a limit', async () => {
    const batch = { id: 'a', source: 's', partition: 0, from: 0, to: 1, commands: [] };
    for (const [message, kind] of Object.entries({
      'temporary: no memory': 'done',
      'too much': 'too-large',
    })) {
      const cluster = new FakeCluster();
      const target = await cluster.target();
      cluster.after = () => {
        if (cluster.nowMs === 0) throw new RefusedError('LIMIT', message);
      };
      expect(await target.apply(batch)).to.include({ kind });
    }
  });

  it('goes on emptying after an interruption', async () => {
    const cluster = new FakeCluster();
    Object.assign(cluster, { keys: 5, move: { id: 'b', stage: 'emptying' } });
    await (await cluster.target()).begin('b');
    expect([cluster.keys, cluster.move?.stage]).to.eql([0, 'in']);
  });

  it('writes without applied offsets of its own behind an earlier start, though a reply is lost', async () => {
    const cluster = new FakeCluster();
    const appliedOffsets = new Set<number>();
    cluster.appliedOffset = 7;
    cluster.after = () => {
      appliedOffsets.add(cluster.appliedOffset);
      if (cluster.appliedOffset !== 7 && cluster.nowMs === 0) throw new TimeoutError('no answer');
    };
    const outcome = await (await cluster.target()).write({ id: 'a', partition: 0, commands: [] });
    expect([outcome, appliedOffsets.size]).to.eql([{ kind: 'done' }, 2]);
  });
});
