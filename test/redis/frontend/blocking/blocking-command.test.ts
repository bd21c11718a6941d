/** A client that blocks on several partitions, with owners that answer when the test says so. */
import { expect } from 'chai';

import { fault, lostPartitionCause, uncertain } from '../../../../src/common/fault.ts';
import { NO_LIST, OK, type Reply } from '../../../../src/common/reply.ts';
import { BlockedClients } from '../../../../src/redis/frontend/blocking/blocked-clients.ts';
import { block, type BlockingClient } from '../../../../src/redis/frontend/blocking/blocking-command.ts';
import type { Wait } from '../../../../src/redis/frontend/blocking/wait.ts';
import { commandOf } from '../../../../src/redis/commands/registry.ts';
import type { Ticket } from '../../../../src/redis/resp/reply-queue.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { K1 } from '../../../support/fakes/slave-bench.ts';

const argsOf = (line: string): Buffer[] => line.split(' ').map((arg) => Buffer.from(arg));

/** The client has sent `BLPOP a b 5`, whose keys are in two partitions. */
class Scene {
  readonly clock = new HandClock();
  readonly told: Reply[] = [];
  /** The latest wait of each key. */
  readonly waits: Record<string, Wait> = {};
  readonly jobs: Ticket[] = [];
  readonly connection = {
    database: 0,
    defer: () => ({ answer: (reply: Reply) => void this.told.push(reply), answerRaw() {} }),
    suspend() {},
    resume() {},
    closeAfterReplies() {},
  } as unknown as BlockingClient;

  constructor() {
    const args = argsOf('BLPOP a b 5');
    const spec = commandOf(args[0]);
    block({ connection: this.connection }, { spec, args }, new BlockedClients(this.clock), {
      partsOf: () => [0, 1].map((place) => ({ spec, args: spec.blocks.part(args, [place]) })),
      ask: (_client, _spec, _request, ticket) => void this.jobs.push(ticket),
      wait: (_client, part, wait) => {
        this.waits[`${part.args[1]}`] = wait;
        return () => undefined;
      },
    });
  }

  block(): this {
    this.waits.a.blocked(10);
    this.waits.b.blocked(20);
    return this;
  }

  end(key: string, reply: Reply): void {
    this.waits[key].outcome.answer(reply);
  }
}

describe('the part of a blocking command', () => {
  for (const [line, places, part] of [
    ['BRPOP a b c 5', [0, 2], 'BRPOP a c 0'],
    ['BLMPOP 5 3 a b c LEFT COUNT 2', [1], 'BLMPOP 5 1 b LEFT COUNT 2'],
    ['BLMOVE a b RIGHT LEFT 5', [0], 'BLPOP a 0'],
    [
      'XREADGROUP GROUP streams c BLOCK 5 STREAMS a b 1 >',
      [1],
      'XREADGROUP GROUP streams c BLOCK 5 STREAMS b >',
    ],
  ] as const)
    it(`is ${part} for ${line}`, () => {
      const args = argsOf(line);
      expect(commandOf(args[0]).blocks.part(args, places).join(' ')).to.equal(part);
    });
});

describe('a wait in several partitions', () => {
  it('runs one job at a time, and keeps its places if that finds nothing', () => {
    const scene = new Scene().block();
    const before = { ...scene.waits };
    for (const key of 'ab') scene.end(key, OK);
    scene.jobs[0].answer(NO_LIST);
    expect([scene.jobs.length, scene.waits.a.since, scene.waits.b.since]).to.deep.equal([1, 10, 20]);
    expect(scene.waits.b).not.to.equal(before.b);
  });

  it('gets the element of a job that runs while its time ends', () => {
    const scene = new Scene().block();
    scene.end('a', OK);
    scene.clock.ring();
    scene.end('b', NO_LIST);
    expect(scene.told).to.deep.equal([]);
    scene.jobs[0].answer('element');
    expect(scene.told).to.deep.equal(['element']);
  });

  it('times out only when all owners have said that they have not woken it', () => {
    const scene = new Scene().block();
    scene.clock.ring();
    scene.end('a', NO_LIST);
    expect(scene.told).to.deep.equal([]);
    scene.end('b', NO_LIST);
    expect([scene.told, scene.jobs]).to.deep.equal([[NO_LIST], []]);
  });

  it('runs no job once its client has hung up', () => {
    const scene = new Scene().block();
    scene.connection.suspended.interrupt('hang-up');
    scene.end('a', OK);
    expect(scene.jobs).to.deep.equal([]);
  });

  it('ends with a lost partition at once, but not with a failover or an unknown outcome', () => {
    const scene = new Scene();
    const lost = fault('CLUSTERDOWN', lostPartitionCause(3));
    scene.end('a', fault('CLUSTERDOWN'));
    scene.end('b', uncertain('slave-silent'));
    expect(scene.told).to.deep.equal([]);
    const other = new Scene();
    other.end('a', lost);
    expect(other.told).to.deep.equal([lost]);
  });

  it('gets the refusal instead of nil if an owner has never answered', () => {
    const scene = new Scene();
    const refusal = fault('CLUSTERDOWN');
    scene.clock.ring();
    scene.end('a', refusal);
    scene.end('b', NO_LIST);
    expect(scene.told).to.deep.equal([refusal]);
  });
});

describe('XREAD with $ at a slave', () => {
  it('waits, although the stream has an entry', () => {
    const scene = new ServingScene();
    expect(scene.say(`XADD ${K1} 5-1 f v`)).to.deep.equal(['$3 5-1']);
    expect(scene.say(`XREAD BLOCK 0 STREAMS ${K1} $`)).to.deep.equal([]);
  });
});
