import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import { INDEXED_MEMBERS_MIN } from '../../../src/redis/datatypes/vector-set/hinted.ts';
import { times } from '../../comparison/dice.ts';
import { clustered } from '../../redis/datatypes/vector-set/random-vectors.ts';
import { CachingSlave } from './cache/caching-slave.ts';

const COUNT = INDEXED_MEMBERS_MIN + 200;
const DIMENSIONS = 24;

class Scene {
  readonly slave: CachingSlave;
  readonly random = prng(1);
  readonly #numbers = clustered(this.random, DIMENSIONS, 10);
  readonly #quantization: string;

  constructor({ quantization = 'Q8', count = COUNT, indexMemoryBytes = Infinity } = {}) {
    this.slave = new CachingSlave({ sliceSteps: 50, indexMemoryBytes });
    this.#quantization = quantization;
    this.slave.write(...times(count, (at) => this.add(`m${at}`)));
    this.settle();
  }

  get pages(): number {
    return this.slave.state.replicas[0].table.vectorPages?.size ?? 0;
  }

  vector(): string {
    return `VALUES ${DIMENSIONS} ${this.#numbers().join(' ')}`;
  }

  add(name: string, vector = this.vector()): string {
    return `VADD s ${vector} ${name} ${this.#quantization} SETATTR {"n":${below(this.random, 20)}}`;
  }

  settle(): void {
    this.slave.say(`VSIM s ${this.vector()}`);
    while (this.slave.state.vectorSets?.hasWork) this.slave.turn();
    this.slave.settle();
  }

  /** The number of records that a command looks up. */
  readsOf(line: string): number {
    const { cache } = this.slave.state.host;
    const { read } = cache;
    let reads = 0;
    cache.read = (...args) => ((reads += 1), read.apply(cache, args));
    this.slave.say(line);
    delete cache.read;
    return reads;
  }

  expectTruth(options = ''): void {
    const search = `VSIM s ${this.vector()} WITHSCORES ${options}`.trim();
    const [found, truth] = this.slave.say(search, `${search} TRUTH`);
    expect(found).to.equal(truth);
  }
}

describe('the index of a vector set', () => {
  for (const quantization of ['Q8', 'NOQUANT', 'BIN'])
    it(`finds what TRUTH finds with ${quantization}, while members come, move and go`, () => {
      const scene = new Scene({ quantization });
      const { slave, random } = scene;
      for (let turn = 0; turn < 60; turn += 1) {
        const names = times(12, () => `m${below(random, 1.2 * COUNT)}`);
        slave.write(...names.map((name) => (below(random, 3) > 0 ? scene.add(name) : `VREM s ${name}`)));
        if (turn % 7 === 0) slave.settle();
        scene.expectTruth(['', 'COUNT 1', 'FILTER .n<5', 'FILTER .n==0', 'EPSILON 0.04'][turn % 5]);
      }
      expect(slave.graphSearches).to.be.above(0);
    });

  it('reads about as much at four times the size, where TRUTH reads all', () => {
    const [small, large] = [COUNT, 4 * COUNT].map((count) => new Scene({ count }));
    for (const command of ['VSIM s ELE m7', 'VLINKS s m7'])
      expect(large.readsOf(command)).to.be.below(Math.min(70, 2 * small.readsOf(command)));
    expect(large.readsOf('VSIM s ELE m7 TRUTH')).to.be.above(200);
  });

  it('has what its own transaction has added, and not what a script has undone', () => {
    const scene = new Scene();
    const vector = scene.vector();
    const search = `VSIM s ${vector} COUNT 1`;
    const more = times(40, (at) => scene.add(`new${at}`));
    const [reply] = scene.slave.say('MULTI', ...more, scene.add('new', vector), search, 'EXEC').slice(-1);
    expect(reply).to.match(/\*1 new$/);
    const calls = ['VREM s new', scene.add('undone', vector).replace(/ SETATTR.*/, ''), search].map(
      (line) => `redis.call('${line.replaceAll(' ', "','")}')`,
    );
    expect(scene.slave.say(`EVAL ${calls[0]};${calls[1]};error(${calls[2]}[1]) 1 s`)[0]).to.include('undone');
    expect(scene.slave.say(search)).to.deep.equal(['*1 new']);
  });

  it('gives all members to a query without a direction, or among equal vectors, in the order of their names', () => {
    const scene = new Scene();
    const [zeros, same] = [`VALUES ${DIMENSIONS}${' 0'.repeat(DIMENSIONS)}`, scene.vector()];
    scene.slave.write(scene.add('zero', zeros), ...times(300, (at) => scene.add(`same${299 - at}`, same)));
    expect(scene.slave.say(`VSIM s ${zeros} COUNT 2`, `VSIM s ${same} COUNT 2`)).to.deep.equal([
      '*2 m0 m1',
      '*2 same0 same1',
    ]);
  });

  it('stays through a rename, and goes with its set, its table, or after an hour', () => {
    const { slave, pages } = new Scene();
    slave.write('RENAME s t');
    slave.settle();
    expect(slave.state.replicas[0].table.vectorPages.size).to.equal(pages);
    for (const end of ['DEL s', 'FLUSHALL', undefined]) {
      const scene = new Scene();
      expect(scene.slave.filesOf('.graph')).to.not.deep.equal([]);
      if (end === undefined) scene.slave.slave.bench.lookMs = 1_000_000;
      else scene.slave.write(end);
      for (let turn = 0; turn < 30; turn += 1) {
        scene.slave.slave.bench.wait(20);
        scene.slave.settle();
      }
      expect([scene.pages, scene.slave.filesOf('.graph')], end).to.deep.equal([0, []]);
    }
  });

  it('gives up its graphs on a nearly full disk', () => {
    const scene = new Scene();
    Object.defineProperty(scene.slave.state.host, 'isLowOnSpace', { value: true });
    scene.settle();
    expect(scene.slave.filesOf('.graph')).to.deep.equal([]);
    scene.expectTruth();
  });

  it('is built anew when half of its hints are dead', () => {
    const scene = new Scene();
    const hints = (): number => scene.slave.state.vectorSets.graphs[0].quantized.count;
    for (let round = 0; round < 3; round += 1) {
      scene.slave.write(...times(COUNT, (at) => scene.add(`m${at}`)));
      scene.settle();
      scene.settle();
      expect(hints()).to.be.at.most(2 * COUNT + 4);
      scene.expectTruth();
    }
  });

  it('is not begun without room, and gives way to a search index', () => {
    const tight = new Scene({ indexMemoryBytes: 100_000 });
    expect(tight.pages).to.equal(0);
    tight.expectTruth();
    const scene = new Scene({ indexMemoryBytes: 1_500_000 });
    expect(scene.pages).to.be.above(0);
    scene.slave.write('FT.CREATE i PREFIX 1 d: SCHEMA t TAG');
    for (let at = 0; scene.pages > 0 && at < 400; at += 1) {
      scene.slave.write(`HSET d:${at} t ${times(100, (tag) => `${at}-${tag}`).join()}`);
      scene.slave.settle();
    }
    expect([scene.pages, scene.slave.indexNamed('i').unloaded]).to.deep.equal([0, undefined]);
    scene.expectTruth();
  });
});
