/** Searches in a calm ring. */
import { expect } from 'chai';

import type { Answer } from '../judge/history.ts';
import { ask, Clients, type Task } from './transactions/clients.ts';
import { Ring } from './transactions/ring.ts';

const DOCUMENTS = 40;
const COUNT = 'FT.SEARCH i * LIMIT 0 0';

class Scene {
  readonly ring = new Ring(1, 'successor', {
    hasGatewaysInSlaves: false,
    requestTimeoutMs: 10_000,
  });
  readonly cluster = this.ring.cluster;
  readonly #clients = new Clients(this.ring.world);

  constructor() {
    this.ring.open();
    const writes = Array.from(
      { length: DOCUMENTS },
      (_, n) => `HSET d:${n} t ${n % 3 === 0 ? 'tea' : 'cup'} n ${n}`,
    );
    this.say('FT.CREATE i SCHEMA t TEXT n NUMERIC', ...writes, COUNT);
  }

  /** Sends a pipeline, and returns its last reply. */
  say(...lines: readonly string[]): Answer {
    const heard: Answer[] = [];
    function* task(): Task {
      heard.push(yield* ask(...lines.map((line) => line.split(' '))));
    }
    this.#clients.start(this.cluster.gateway, task());
    this.ring.passUntil('the reply comes', () => (heard.length > 0 ? [] : lines));
    return heard[0];
  }
}

describe("a search at a ring's gateway", () => {
  it('counts each document once, and scores it by the whole ring', () => {
    const scene = new Scene();
    const [total, ...results] = scene.say(
      'FT.SEARCH i tea NOCONTENT WITHSCORES SCORER BM25STD LIMIT 0 99',
    ) as Answer[];
    const scores = new Set(results.filter((_, at) => at % 2 === 1).map(Number));
    expect([total, scores.size]).to.deep.equal([14, 1]);
    expect([...scores][0]).to.be.closeTo(Math.log(1 + 26.5 / 14.5), 1e-6);
  });

  it('waits for the writes before it in a pipeline', () => {
    const scene = new Scene();
    const writes = Array.from({ length: 8 }, (_, n) => `HSET new:${n} n 1`);
    for (const { process } of scene.ring.membersOf('new:0').slice(1)) process.pause(100);
    expect(scene.say(...writes, COUNT)).to.deep.equal([DOCUMENTS + writes.length]);
  });
});
