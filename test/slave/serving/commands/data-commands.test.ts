/** Clients' commands on keys: reads whose leases run out before they are answered, and writes with an unknown outcome. */
import { expect } from 'chai';

import { commandOf } from '../../../../src/redis/commands/registry.ts';
import { DEFAULT_CONTEXT } from '../../../../src/redis/commands/context.ts';
import { uncertain, type Uncertainty } from '../../../../src/common/fault.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { OK, type Reply } from '../../../../src/common/reply.ts';
import { instant, stamp } from '../../../../src/common/time.ts';
import type { WriterId } from '../../../../src/slave/log/dedup-lines.ts';
import { TRYAGAIN } from '../../../../src/slave/replication/history.ts';
import { Client } from '../../../../src/slave/serving/links/client.ts';
import { DataCommands } from '../../../../src/slave/serving/commands/data-commands.ts';
import { LinkOrder } from '../../../../src/slave/serving/links/link-order.ts';
import type { Request } from '../../../../src/slave/request.ts';
import type { State } from '../../../../src/slave/state.ts';
import {
  cluster,
  configuration,
  K1,
  type SlaveBench,
  textOf,
  WALL_AT_START,
} from '../../../support/fakes/slave-bench.ts';

/** The machine only takes notes here: the test says what it answers. */
class Scene {
  isAwake = false;
  /** The tickets of what the machine was given. */
  readonly asked: number[] = [];
  readonly requests: Request[] = [];
  readonly state: State;
  readonly heard: string[] = [];
  readonly doubts: Uncertainty[] = [];
  readonly #turns: (() => void)[] = [];
  readonly #data: DataCommands;
  readonly #client = new Client({
    readOnly: false,
    context: DEFAULT_CONTEXT,
    nextReply: 0,
    reply: (reply) => void this.heard.push(textOf(reply)),
    defer: () => ({ answer: (reply) => void this.heard.push(textOf(reply)) }),
  });

  constructor() {
    const [{ state, now }] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    this.state = state;
    this.#data = new DataCommands({
      state,
      feedSoon: (take) => this.#turns.push(() => this.#note(take()?.requests ?? [])),
      now: () => instant(now),
      wall: () => stamp(WALL_AT_START + now),
      isAwake: () => this.isAwake,
    });
    this.#data.onUncertain = (what) => void this.doubts.push(what);
  }

  #note(requests: readonly Request[]): void {
    this.requests.push(...requests);
    this.asked.push(...requests.map(({ ticket }) => ticket));
  }

  /** From now on the client is a gateway. */
  greet(): void {
    this.#client.isServer = true;
  }

  /** The same, and it sends commands ahead. */
  keepOrder(): void {
    this.greet();
    this.#client.order = new LinkOrder({ writer: 'gateway1' as WriterId, start: 1 }); // Eight characters.
  }

  /** Returns the ticket. */
  say(line: string): number {
    const args = line.split(' ').map((arg) => Buffer.from(arg));
    const spec = args[0] && commandOf(args[0]);
    invariant(spec !== undefined, 'it is a command');
    this.#data.take(this.#client, spec, args);
    this.endTurn();
    return this.asked.at(-1) ?? 0;
  }

  answer(ticket: number, reply: Reply): void {
    this.#data.answer([{ ticket, reply }]);
    this.endTurn();
  }

  endTurn(): void {
    for (const then of this.#turns.splice(0)) then();
  }
}

describe('a read that waited while the leases ran out', () => {
  let scene: Scene;
  let read: number;

  beforeEach(() => {
    scene = new Scene();
    read = scene.say(`GET ${K1}`);
    scene.asked.length = 0;
  });

  it('is given to the machine again', () => {
    scene.answer(read, Buffer.from('old'));
    expect(scene.asked).to.deep.equal([read]);
    scene.isAwake = true;
    scene.answer(read, Buffer.from('new'));
    expect(scene.heard).to.deep.equal(['new']);
  });

  describe('and whose client has sent a write since, which it must not show,', () => {
    /** What the machine answers once others have confirmed this slave. */
    const confirmed = (): string => textOf(scene.requests.at(-1).run.look());

    beforeEach(() => {
      scene.answer(scene.say(`SET ${K1} later`), OK);
      scene.answer(read, Buffer.from('old'));
    });

    it('waits for the others with what it has found', () => {
      expect([scene.heard, scene.asked.at(-1), confirmed()]).to.deep.equal([['OK'], read, 'old']);
    });

    it('is refused if the partition changes meanwhile', () => {
      scene.state.replicas[0].configuration = configuration(4, 'a');
      expect(confirmed()).to.equal('TRYAGAIN');
    });
  });
});

describe("a gateway's link", () => {
  it('has nothing answered behind a refused write of the same partition: the read would not show it (W2)', () => {
    const scene = new Scene();
    scene.isAwake = true;
    scene.keepOrder();
    scene.say(`GET ${K1}`);
    scene.answer(scene.say(`SET ${K1} new`), TRYAGAIN);
    scene.say(`GET ${K1}`);
    expect(scene.heard).to.deep.equal(['(absent)', 'TRYAGAIN', 'TRYAGAIN']);
  });
});

describe('a write whose outcome is not known', () => {
  it('is reported with its cause and its place if a client hears of it; a gateway asks again', () => {
    const scene = new Scene();
    scene.answer(scene.say(`SET ${K1} 1`), uncertain('copy-slow'));
    scene.answer(scene.say(`SET ${K1} 2`), OK);
    expect(scene.doubts).to.deep.equal([{ cause: 'copy-slow', partition: 0, epoch: 3 }]);
    scene.greet();
    scene.answer(scene.say(`SET ${K1} 3`), uncertain('copy-slow'));
    expect(scene.heard).to.deep.equal(['UNCERTAIN', 'OK', 'UNCERTAIN']);
    expect(scene.doubts).to.have.length(1);
  });
});
