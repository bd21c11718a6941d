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

  /** Runs the searcher to its end, while each of the writers goes on sending its pipelines. */
  race(searcher: Task, ...writers: readonly ((turn: number) => readonly string[])[]): number {
    const { gateways } = this.ring;
    const state = { isOver: false, turns: 0 };
    function* writing(linesOf: (turn: number) => readonly string[]): Task {
      for (let turn = 0; !state.isOver; turn += 1, state.turns += 1)
        yield* ask(...linesOf(turn).map((line) => line.split(' ')));
    }
    for (const [place, linesOf] of writers.entries())
      this.#clients.start(gateways[place % gateways.length], writing(linesOf));
    this.#clients.start(gateways.at(-1), searcher, () => (state.isOver = true));
    this.ring.passUntil('every client is answered', () => this.#clients.unanswered);
    return state.turns;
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

  it('finds what a round has written, as soon as that is answered', () => {
    const scene = new Scene();
    for (let turn = 1; turn <= 20; turn += 1) {
      const writes = Array.from({ length: 8 }, (_, n) => `HSET new:${turn}:${n} n 1`);
      expect(scene.say(...writes, COUNT)).to.deep.equal([DOCUMENTS + turn * writes.length]);
    }
  });

  it('finds each renamed document once, and ends, while rounds follow each other', () => {
    const counts: Answer[] = [];
    function* searcher(): Task {
      while (counts.length < 40) counts.push(yield* ask(COUNT.split(' ')));
    }
    const renaming = (n: number) => (turn: number) => [
      `RENAME ${turn === 0 ? `d:${n}` : `r:${n}:${turn}`} r:${n}:${turn + 1}`,
    ];
    const stream = (turn: number) => Array.from({ length: 8 }, (_, n) => `HSET d:${10 + n} n ${turn}`);
    const turns = new Scene().race(searcher(), renaming(0), renaming(1), renaming(2), stream, stream);
    expect(new Set(counts.flat())).to.deep.equal(new Set([DOCUMENTS]));
    expect(turns).to.be.above(counts.length);
  });
});
