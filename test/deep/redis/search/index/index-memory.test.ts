import { expect } from 'chai';

import { below, prng } from '../../../../../src/common/util/prng.ts';
import { indexReportsOf } from '../../../../../src/slave/serving/indexes/reports.ts';
import { documents, SearchingSlave } from '../../../../slave/serving/search/searching-slave.ts';

const CREATE = 'FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC';
const COUNT = 'FT.SEARCH i * LIMIT 0 0';

const create = (name: string, prefix = `${name}:`): string =>
  `FT.CREATE ${name} PREFIX 1 ${prefix} SCHEMA t TAG SORTABLE NOINDEX`;

function finishWork(slave: SearchingSlave): void {
  for (let turn = 0; turn === 0 || slave.state.replicas[0].table.search?.indexManager.hasWork; turn += 1) {
    expect(turn, 'turns without an end of the builds').to.be.below(5_000);
    slave.turn();
  }
}

/** Lets enough time pass for so many retries after the first pause. */
function passRounds(slave: SearchingSlave, count: number): void {
  for (let round = 0; round < count; round += 1) {
    finishWork(slave);
    slave.slave.bench.now += 11_000;
  }
  finishWork(slave);
}

/** Lets enough time pass for the longest pause between retries. */
function passDay(slave: SearchingSlave): void {
  finishWork(slave);
  slave.slave.bench.now += 86_400_000;
  finishWork(slave);
}

const ROOM = 11;
/** An index grows in chunks that double. These numbers of documents fill them exactly. */
const SIZES = [0, 1, 3, 7, 15];
const VALUE = 'x'.repeat(90_000);

/** A slave whose indexes have room for `ROOM` documents in all, and the number of documents of each, oldest first. */
class CrowdedSlave {
  readonly slave = new SearchingSlave({ sliceSteps: 3, indexMemoryBytes: (ROOM + 0.9) * VALUE.length });
  readonly sizes = new Map<string, number>();
  readonly changes: string[] = [];

  constructor(sizes = {}) {
    this.slave.state.config.onIndexLoadChange = (name, isLoaded) =>
      this.changes.push(`${isLoaded ? '+' : '-'}${name}`);
    for (const [name, size] of Object.entries(sizes)) this.resize(name, size);
    finishWork(this.slave);
  }

  get loaded(): string[] {
    const reports = indexReportsOf(this.slave.state);
    return [...this.sizes.keys()].filter(
      (name) => reports.find((one) => one.name === name).state !== 'over-limit',
    );
  }

  resize(name: string, size: number): void {
    if (!this.sizes.has(name)) this.slave.write(create(name));
    const old = this.sizes.get(name) ?? 0;
    for (let n = old; n < size; n += 1) this.slave.write(`HSET ${name}:${n} t ${VALUE}`);
    for (let n = size; n < old; n += 1) this.slave.write(`DEL ${name}:${n}`);
    this.sizes.set(name, size);
  }

  drop(name: string): void {
    this.resize(name, 0);
    this.slave.write(`FT.DROPINDEX ${name}`);
    this.sizes.delete(name);
  }

  expectOldestThatFit(): void {
    let room = ROOM;
    for (const [name, size] of this.sizes) {
      const [reply] = this.slave.say(`FT.SEARCH ${name} * LIMIT 0 0`);
      expect(reply.replace(/^-LIMIT.*/, '-LIMIT'), name).to.equal(size <= room ? `*1 :${size}` : '-LIMIT');
      room -= Math.floor(this.slave.indexNamed(name).bytes / VALUE.length);
    }
  }

  /** Discards all that is in memory, as a restart does. */
  restart(): void {
    this.slave.state.replicas[0].table.search = undefined;
    finishWork(this.slave);
  }
}

describe('indexes with too little memory', () => {
  it('unload the one that outgrows their memory, take writes, and load it when it fits again', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity, indexMemoryBytes: 150_000 });
    const many = documents(3_000);
    slave.say(CREATE, 'FT.CREATE small PREFIX 1 s: SCHEMA n NUMERIC', 'HSET s:1 n 1');
    finishWork(slave);
    slave.write(...many);
    expect(slave.say(COUNT)[0]).to.match(/^-LIMIT .*--index-memory/);
    // The newer index gives way while the older one fills the memory, and returns without a pause.
    slave.turn();
    finishWork(slave);
    expect(slave.say('FT.SEARCH small * LIMIT 0 0')).to.deep.equal(['*1 :1']);
    expect(indexReportsOf(slave.state).map(({ state }) => state)).to.have.members(['over-limit', 'ready']);
    slave.write(...many.slice(5).map((line) => `DEL ${line.split(' ')[1]}`));
    passRounds(slave, 2);
    expect(slave.say(COUNT)).to.deep.equal(['*1 :5']);
  });

  it('do not unload one for the garbage of another', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity, indexMemoryBytes: 2_000_000 });
    slave.state.host.limits.search.garbageBytes = Infinity;
    slave.say(
      'FT.CREATE i PREFIX 1 d: SCHEMA t TAG SORTABLE',
      'FT.CREATE hot PREFIX 1 h: SCHEMA t TAG SORTABLE',
    );
    slave.say(`HSET d:1 t ${'x'.repeat(1_100_000)}`, `HSET h:1 t ${'y'.repeat(20_000)}`, COUNT);
    for (let turn = 0; turn < 60; turn += 1)
      expect(
        slave.say(`HSET h:1 t ${'y'.repeat(20_000)}${turn}`, 'FT.SEARCH hot * LIMIT 0 0', COUNT).slice(1),
      ).to.deep.equal(['*1 :1', '*1 :1']);
  });

  describe('with a new one that needs the memory of the old', () => {
    const large = (count: number, prefix: string): string[] =>
      Array.from({ length: count }, (_, n) => `HSET ${prefix}${n} t ${'x'.repeat(90_000)}`);

    function countsAfter(changes: readonly string[], meanwhile: readonly string[] = []): string {
      const slave = new SearchingSlave({ indexMemoryBytes: 7_200_000 });
      slave.state.host.limits.search.garbageBytes = Infinity;
      slave.say(create('i', 'd:'), COUNT, ...large(45, 'd:'), ...large(40, 'e:'), COUNT, ...changes, COUNT);
      slave.write(create('next', 'e:'));
      slave.turn();
      slave.say(...meanwhile, 'FT.SEARCH next * LIMIT 0 0');
      passRounds(slave, 1);
      return slave.say(COUNT, 'FT.SEARCH next * LIMIT 0 0').join();
    }

    it('unload the new one', () => {
      expect(countsAfter(['HSET d:0 t short'])).to.match(/^\*1 :45,-LIMIT/);
    });

    it('unload the new one, even if it is built before the old one is rebuilt', () => {
      expect(countsAfter([], ['FT.ALTER i SCHEMA ADD n NUMERIC'])).to.match(/^\*1 :45,-LIMIT/);
    });

    it('unload the new one, even if it gets its documents later', () => {
      const deletions = Array.from({ length: 40 }, (_, n) => `DEL e:${n}`);
      expect(countsAfter(deletions, ['FT.INFO next', ...large(40, 'e:')])).to.match(/^\*1 :45,-LIMIT/);
    });

    it('keep both if the old one is mostly garbage', () => {
      expect(countsAfter(Array.from({ length: 40 }, (_, n) => `DEL d:${n}`))).to.equal('*1 :5,*1 :40');
    });
  });

  it('load an unloaded one when the others have shrunk', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity, indexMemoryBytes: 2_000_000 });
    slave.say(
      'FT.CREATE j PREFIX 1 j: SCHEMA t TAG SORTABLE',
      'FT.CREATE i PREFIX 1 d: SCHEMA t TAG SORTABLE',
    );
    slave.say(`HSET j:1 t ${'y'.repeat(900_000)}`, 'FT.SEARCH j * LIMIT 0 0');
    slave.turn();
    slave.write(`HSET d:1 t ${'x'.repeat(1_100_000)}`);
    expect(slave.say(COUNT)[0]).to.match(/^-LIMIT/);
    slave.write('DEL j:1');
    for (let turn = 0; turn < 5; turn += 1) slave.turn();
    slave.slave.bench.now += 1_000;
    finishWork(slave);
    expect(slave.say(COUNT)).to.deep.equal(['*1 :1']);
  });

  it('keep the older one through FT.ALTER, restarts and the retries of a newer one', () => {
    const crowd = new CrowdedSlave({ old: 6, new: 6 });
    crowd.slave.write('FT.ALTER old SCHEMA ADD n NUMERIC');
    crowd.restart();
    passRounds(crowd.slave, 3);
    expect(crowd.changes).to.deep.equal(['-new', '-new']);
    crowd.drop('old');
    finishWork(crowd.slave);
    expect(crowd.changes.slice(2)).to.deep.equal(['+new']);
  });

  it('reload at once what an older one displaced before it proved too large', () => {
    const crowd = new CrowdedSlave({ old: 7, new: 6 });
    crowd.resize('old', 12);
    finishWork(crowd.slave);
    expect(crowd.loaded).to.deep.equal(['new']);
    passRounds(crowd.slave, 3);
    expect(crowd.changes).to.deep.equal(['-new', '-old', '+new']);
  });

  it('load a shrunken one as soon as the one that took its memory is dropped', () => {
    const crowd = new CrowdedSlave({ old: 8, new: 7 });
    crowd.resize('old', 7);
    passRounds(crowd.slave, 2);
    expect(crowd.loaded).to.deep.equal(['new']);
    crowd.changes.length = 0;
    crowd.slave.write('FT.DROPINDEX new');
    finishWork(crowd.slave);
    expect(crowd.changes).to.deep.equal(['+old']);
  });

  it('unload none for its own garbage, however little that is', () => {
    const { slave, changes } = new CrowdedSlave({ old: 7, new: 7 });
    for (let n = 0; n < 7; n += 1)
      expect(slave.say(`HSET old:${n} t ${VALUE.toUpperCase()}`, 'FT.SEARCH old * LIMIT 0 0')[1]).to.equal(
        '*1 :7',
      );
    expect(changes).to.deep.equal(['-new']);
  });

  for (const [size, outcome] of [
    [7, 'old'],
    [8, 'new'],
  ])
    it(`back off while updates overflow each build of ${size} documents, and start with the ${outcome} one`, () => {
      const crowd = new CrowdedSlave({ old: 7, new: 7 });
      const { slave } = crowd;
      const builds = new Set();
      slave.write(...documents(30));
      crowd.resize('old', size);
      for (let turn = 0; turn < 300; turn += 1) {
        const { segment } = slave.indexNamed('old');
        if (segment.end > 0)
          slave.write(`HSET ${segment.keys.nameOf(0)} t ${String(turn).padEnd(VALUE.length, 'x')}`);
        slave.turn();
        builds.add(segment);
      }
      expect(builds.size).to.be.at.most(12);
      expect(crowd.loaded).to.deep.equal(['new']);
      crowd.restart();
      expect(crowd.loaded).to.deep.equal([outcome]);
    });

  it('do not keep rebuilding an updated one for a newer one that never fits', () => {
    const { slave, changes } = new CrowdedSlave({ old: 0, new: 0 });
    const put = (key: string, turn = -1): void => slave.write(`HSET ${key} t ${VALUE.slice(0, 997)}${turn}`);
    for (let n = 0; n < 70; n += 1) put(`old:${n}`);
    slave.write(`HSET new:1 t ${'x'.repeat(950_000)}`);
    finishWork(slave);
    for (let turn = 0; turn < 600; turn += 1) {
      put(`old:${turn % 70}`, turn);
      slave.slave.bench.now += 90;
      slave.turn();
      expect(slave.indexNamed('old').segment.isFilled).to.equal(true);
    }
    expect(changes).to.deep.equal(['-new']);
  });

  it('bring the older one back at a start, if short-lived keys have overflowed its table scan', () => {
    const crowd = new CrowdedSlave({ old: 7, new: 7 });
    crowd.slave.write('FT.ALTER old SCHEMA ADD n NUMERIC');
    for (let n = 0; n < 500; n += 1) {
      const key = `old:${n}${'k'.repeat(1_000)}`;
      crowd.slave.write(`SET ${key} 1`, `DEL ${key}`);
    }
    passRounds(crowd.slave, 2);
    crowd.restart();
    expect(crowd.loaded).to.deep.equal(['old']);
  });

  it('answer a search whose own transaction overflows the memory with garbage', () => {
    const { slave } = new CrowdedSlave({ old: 7 });
    const write = `HSET old:0 t ${VALUE.toUpperCase()}`;
    expect(slave.say('MULTI', write, 'FT.SEARCH old * LIMIT 0 0', 'EXEC')[3]).to.equal('*2 :0 *1 :7');
  });

  it('do not rebuild a busy older one for the attempts of a busy newer one', () => {
    const crowd = new CrowdedSlave();
    const { slave } = crowd;
    const builds = new Set();
    slave.state.host.limits.search.garbageBytes = Infinity;
    crowd.resize('old', 0);
    finishWork(slave);
    crowd.resize('new', 0);
    const newer = slave.indexNamed('new');
    for (let turn = 0; turn < 400; turn += 1) {
      const { segment } = slave.indexNamed('old');
      if (!segment.isFilled && newer.unloaded === undefined) builds.add(segment);
      slave.write(`HSET old:0 t ${VALUE.slice(0, 20_000)}${turn}`);
      // With all its keys stale, the newer index overflows only after its table scan.
      if (newer.unloaded === undefined && newer.segment.keys.size < 31)
        for (let n = 0; n < 31; n += 1) slave.write(`HSET new:${n} t ${VALUE.slice(0, 34_000)}${turn}`);
      slave.turn();
    }
    expect(builds.size).to.equal(0);
    expect(crowd.loaded).to.deep.equal(['old']);
  });

  it('retry older ones that never fit ever more rarely, and never interrupt a newer one for them', () => {
    const { slave } = new CrowdedSlave({ a: 8, b: 8, c: 8, new: 7 });
    const builds = new Set();
    for (let seconds = 0; seconds < 3_600; seconds += 30) {
      slave.slave.bench.now += 30_000;
      finishWork(slave);
      expect(slave.indexNamed('new').isCurrent).to.equal(true);
      builds.add(slave.indexNamed('new').segment);
    }
    expect(builds.size).to.equal(1);
    for (const name of 'abc') expect(slave.indexNamed(name).retry.failures).to.be.within(6, 10);
  });

  it('rebuild one that is mostly garbage and has no room for a compaction, to load another', () => {
    const crowd = new CrowdedSlave({ first: 3, old: 7, new: 3 });
    crowd.resize('old', 3);
    passRounds(crowd.slave, 1);
    expect(crowd.changes).to.deep.equal(['-new', '+new']);
  });

  it('rebuild one within a transaction that finds it overflowing', () => {
    const { slave } = new CrowdedSlave({ old: 7 });
    slave.write(`HSET old:0 t ${VALUE.toUpperCase()}`);
    expect(slave.say('MULTI', 'FT.SEARCH old * LIMIT 0 0', 'EXEC')[2]).to.equal('*1 *1 :7');
  });

  it('unload none for the garbage of many small ones', () => {
    const { slave, changes } = new CrowdedSlave();
    const names = Array.from({ length: 60 }, (_, n) => `i${n}`);
    slave.state.host.limits.search.garbageBytes = Infinity;
    slave.write(...names.map((name) => create(name)));
    for (let round = 0; round < 40; round += 1) {
      slave.write(...names.map((name) => `HSET ${name}:1 t ${VALUE.slice(0, 500)}${round}`));
      finishWork(slave);
    }
    expect(changes).to.deep.equal([]);
  });

  for (let seed = 1; seed <= 20; seed += 1)
    it(`come to rest with all that fit in free memory, and start with the oldest that fit (seed ${seed})`, () => {
      const random = prng(seed);
      const crowd = new CrowdedSlave({ first: 1 });
      const { slave, sizes, changes } = crowd;
      const usedRoom = (): number =>
        Math.floor(indexReportsOf(slave.state).reduce((sum, { bytes }) => sum + bytes, 0) / VALUE.length);
      for (let step = 0; step < 20; step += 1) {
        const name = 'abcd'[below(random, 4)];
        if (below(random, 5) === 0) crowd.drop(name);
        else crowd.resize(name, SIZES[below(random, SIZES.length)]);
        if (below(random, 3) === 0) slave.slave.bench.now += 11_000;
        for (let turn = below(random, 12); turn > 0; turn -= 1) slave.turn();
        expect(usedRoom()).to.be.at.most(ROOM);
      }
      passDay(slave);
      passDay(slave);
      expect(changes.splice(0)).not.to.include('-first');
      passRounds(slave, sizes.size);
      expect(changes).to.deep.equal([]);
      for (const [name, size] of sizes)
        if (!crowd.loaded.includes(name)) expect(size, name).to.be.above(ROOM - usedRoom());
      crowd.restart();
      crowd.expectOldestThatFit();
    });
});
