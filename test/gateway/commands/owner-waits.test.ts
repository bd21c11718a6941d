/** A gateway's waits, with an owner that answers when the test says so. */
import { expect } from 'chai';

import { fault, lostPartitionCause } from '../../../src/common/fault.ts';
import { partition } from '../../../src/common/ids.ts';
import { Failure, NO_LIST, type Reply } from '../../../src/common/reply.ts';
import { OwnerWaits } from '../../../src/gateway/commands/owner-waits.ts';
import { encodeNotice } from '../../../src/redis/frontend/blocking/link-messages.ts';
import type { Ticket } from '../../../src/redis/resp/reply-queue.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

const ONLY = partition(0);
const SINCE = 1_000;
const LOST = fault('CLUSTERDOWN', lostPartitionCause(ONLY));

const shown = (reply: Reply): string =>
  reply === NO_LIST ? 'nil' : reply instanceof Failure ? reply.text.split(' ')[0] : String(reply);

class Scene {
  readonly clock = new HandClock();
  readonly outcomes: string[] = [];
  readonly told: string[] = [];
  readonly #written: { readonly line: string; readonly hear: (reply: Reply) => void }[] = [];
  readonly waits = new OwnerWaits({
    clock: this.clock,
    write: (_, args, hear) => void this.#written.push({ line: args.join(' '), hear }),
    tell: (_, args) => void this.told.push(args.join(' ')),
  });

  /** Its BLOCK is in flight. */
  begin(): { readonly first: Ticket; readonly withdraw: () => void } {
    const answer = (reply: Reply): void => void this.outcomes.push(shown(reply));
    const outcome = { answer, answerRaw: (raw: Buffer) => answer(decodeReply(raw)) };
    const sent: Ticket[] = [];
    const withdraw = this.waits.begin(ONLY, { since: 0, blocked() {}, outcome }, (_, ticket) =>
      sent.push(ticket),
    );
    return { first: sent[0], withdraw };
  }

  block(): () => void {
    const { first, withdraw } = this.begin();
    first.answer(SINCE);
    return withdraw;
  }

  deliver(number: number, id: number, element: string): void {
    const bytes = encodeReply([id, Buffer.from(element)], 2);
    this.waits.onNotice(encodeNotice({ kind: 'served', partition: ONLY, number, bytes }));
  }

  /** Answers the oldest write, and returns it. */
  answer(reply: Reply): string | undefined {
    const written = this.#written.shift();
    written?.hear(reply);
    return written?.line;
  }
}

describe("a gateway's wait", () => {
  it('ends with nil when it is withdrawn and no delivery is missing', () => {
    const scene = new Scene();
    scene.block()();
    expect([scene.told, scene.answer(0), scene.outcomes]).to.deep.equal([
      ['UNBLOCK 1'],
      'DELIVERED 0',
      ['nil'],
    ]);
  });

  it('is unblocked at once, and shares its question with the others that leave meanwhile', () => {
    const scene = new Scene();
    for (const withdraw of [1, 2, 3].map(() => scene.block())) withdraw();
    expect(scene.told).to.deep.equal(['UNBLOCK 1', 'UNBLOCK 2', 'UNBLOCK 3']);
    expect([0, 0, 0].map((last) => scene.answer(last))).to.deep.equal([
      'DELIVERED 0',
      'DELIVERED 0',
      undefined,
    ]);
    expect(scene.outcomes).to.deep.equal(['nil', 'nil', 'nil']);
  });

  it('is unblocked again if its BLOCK is answered later', () => {
    const scene = new Scene();
    const { first, withdraw } = scene.begin();
    withdraw();
    first.answer(SINCE);
    expect([scene.told, scene.answer(0), scene.outcomes]).to.deep.equal([
      ['UNBLOCK 1', 'UNBLOCK 1'],
      'DELIVERED 0',
      ['nil'],
    ]);
  });

  it('gets a delivery that crosses its withdrawal, also one that has to be repeated', () => {
    const scene = new Scene();
    scene.block()();
    scene.answer(1);
    expect(scene.outcomes).to.deep.equal([]);
    scene.deliver(1, 1, 'a');
    expect([scene.answer([1, 1]), scene.outcomes]).to.deep.equal(['UNBLOCKALL 0 0', ['a']]);
  });

  it('gets the element of a BLOCK that is answered after an UNBLOCKALL', () => {
    const scene = new Scene();
    const [taking, waiting] = [scene.begin(), scene.begin()];
    scene.waits.doubt([ONLY]);
    scene.answer([0, 1]);
    taking.first.answerRaw(encodeReply(Buffer.from('a'), 2));
    waiting.first.answer(SINCE);
    expect(scene.outcomes).to.deep.equal(['a', 'nil']);
  });

  it('does not trust an UNBLOCK after a broken link', () => {
    const scene = new Scene();
    scene.block()();
    scene.waits.doubt([ONLY]);
    scene.answer(0);
    expect(scene.outcomes).to.deep.equal([]);
    scene.answer([0, 1]);
    expect(scene.outcomes).to.deep.equal(['nil']);
  });

  it('is left alone by an UNBLOCKALL that was sent before it', () => {
    const scene = new Scene();
    scene.block();
    scene.waits.doubt([ONLY]);
    scene.block();
    scene.answer([0, 1]);
    scene.deliver(1, 2, 'a');
    expect(scene.outcomes).to.deep.equal(['nil', 'a']);
  });

  it('is uncertain if a delivery is cached no longer, or no owner answers its UNBLOCK', () => {
    const scene = new Scene();
    scene.block();
    scene.waits.doubt([ONLY]);
    scene.answer([3, 0]);
    scene.block()();
    scene.answer(fault('CLUSTERDOWN'));
    expect([scene.outcomes, scene.answer([3, 1])]).to.deep.equal([
      ['UNCERTAIN', 'UNCERTAIN'],
      'UNBLOCKALL 0 3',
    ]);
  });

  it('outlasts an outage, but not a lost partition', () => {
    const scene = new Scene();
    scene.block();
    scene.waits.doubt([ONLY]);
    scene.answer(fault('CLUSTERDOWN'));
    expect(scene.outcomes).to.deep.equal([]);
    scene.clock.advance(100);
    scene.answer(LOST);
    expect(scene.outcomes).to.deep.equal(['UNCERTAIN']);
  });

  it('is uncertain if it is withdrawn and its partition is lost, because the owner may have served it', () => {
    const scene = new Scene();
    scene.block()();
    expect([scene.answer(LOST), scene.outcomes]).to.deep.equal(['DELIVERED 0', ['UNCERTAIN']]);
  });

  it('is refused at a lost partition only if its BLOCK is refused', () => {
    const scene = new Scene();
    const [refused, waiting] = [scene.begin(), scene.begin()];
    scene.waits.doubt([ONLY]);
    scene.answer(LOST);
    refused.first.answerRaw(encodeReply(LOST, 2));
    waiting.first.answer(SINCE);
    expect(scene.outcomes).to.deep.equal(['CLUSTERDOWN', 'UNCERTAIN']);
  });

  it('is acknowledged only when all deliveries before it have come', () => {
    const scene = new Scene();
    for (let count = 0; count < 3; count += 1) scene.block();
    scene.deliver(1, 1, 'a');
    scene.deliver(3, 3, 'c');
    scene.clock.ring();
    expect([scene.outcomes, scene.told]).to.deep.equal([['a', 'c'], ['SERVED 0 1']]);
  });
});
