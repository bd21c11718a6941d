import { expect } from 'chai';

import { CachingSlave } from './caching-slave.ts';

const create = (algorithm: string): string =>
  `FT.CREATE i ON JSON SCHEMA $.g AS g TAG $.v AS v VECTOR ${algorithm} 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2`;

/** The query `AAAA` is 12.08. */
const nearestOf = (slave: CachingSlave, filter = '*'): string =>
  slave
    .say(`FT.SEARCH i ${filter}=>[KNN\t2\t@v\t$q] PARAMS 2 q AAAA NOCONTENT DIALECT 2`)[0]
    .match(/d:\w+/g)
    .sort()
    .join();

const points = (from: number, to: number, shift = 0): string[] =>
  Array.from({ length: to - from }, (_, at) => from + at).map(
    (n) => `JSON.SET d:${n} $ {"g":"${n % 10}","v":[${n + shift}]}`,
  );

function graphed(count = 200, algorithm = 'HNSW', indexMemoryBytes = Infinity): CachingSlave {
  const slave = new CachingSlave({ sliceSteps: 1_000, indexMemoryBytes });
  slave.write(create(algorithm), ...points(0, count));
  slave.settle();
  return slave;
}

const graphsOf = (slave: CachingSlave): string =>
  slave
    .indexNamed('i')
    .segment.fields.graphs.flatMap(({ all }) => all.map(({ from, to }) => `${from}-${to}`))
    .join();

describe('the graphs of a vector field', () => {
  it('cover its blocks, and choose the candidates', () => {
    const slave = graphed();
    expect([graphsOf(slave), nearestOf(slave)]).to.deep.equal(['0-128,128-200', 'd:12,d:13']);
    // The query lies outside the grid of the second block, which is therefore scanned.
    expect(slave.graphSearches).to.equal(1);
  });

  it('are not built for FLAT, or for few vectors', () => {
    expect([graphed(200, 'FLAT'), graphed(40)].flatMap((slave) => slave.filesOf('.graph'))).to.deep.equal([]);
  });

  it('leave newer vectors to the scan, and skip dead ones', () => {
    const slave = graphed();
    slave.write('DEL d:12', 'JSON.SET d:new $ {"v":[12.1]}', 'JSON.SET d:13 $.v [99]');
    expect(nearestOf(slave)).to.equal('d:11,d:new');
  });

  it('find the nearest that pass a filter, and beyond many dead ones', () => {
    const slave = graphed();
    expect(nearestOf(slave, '@g:{9}')).to.equal('d:19,d:9');
    slave.write(...Array.from({ length: 60 }, (_, n) => `DEL d:${n}`));
    expect(nearestOf(slave)).to.equal('d:60,d:61');
  });

  it('find the nearest of near-duplicates, which their codes cannot tell apart', () => {
    const slave = new CachingSlave({ sliceSteps: 1_000 });
    const copies = Array.from({ length: 70 }, (_, n) => `JSON.SET d:c${n} $ {"v":[${12 + n / 1e4}]}`);
    slave.write(create('HNSW'));
    slave.settle();
    slave.write(...copies, ...points(100, 150, 1_000));
    slave.settle();
    expect([graphsOf(slave), nearestOf(slave), slave.graphSearches]).to.deep.equal([
      '0-120',
      'd:c68,d:c69',
      1,
    ]);
    expect(slave.indexNamed('i').segment.fields.graphs[0].all[0].duplicates.ids.length).to.be.at.least(69);
  });

  it('do not hide a vector that lies outside their grid', () => {
    const slave = new CachingSlave({ sliceSteps: 1_000 });
    slave.write(create('HNSW').replace('L2', 'IP'), ...points(0, 127), 'JSON.SET d:far $ {"v":[1e9]}');
    slave.settle();
    expect(slave.indexNamed('i').segment.fields.graphs[0].all[0].outliers).to.have.length(1);
    expect([nearestOf(slave), slave.graphSearches]).to.deep.equal(['d:126,d:far', 1]);
  });

  it('grow with the field, and leave no old files', () => {
    const slave = graphed();
    slave.write(...points(200, 300));
    slave.slave.bench.now += 60_000;
    slave.settle();
    expect(graphsOf(slave)).to.equal('0-128,128-256,256-300');
    expect(slave.filesOf('.graph')).to.have.length(3);
  });

  it('are loaded at a start, and a damaged one is built again', () => {
    const slave = graphed();
    slave.slave.bench.now += 60_000;
    slave.settle();
    const [damaged, intact] = slave.filesOf('.graph');
    slave.volume.inodeOf(damaged).write(Buffer.from('7'), 2);
    slave.restart();
    slave.operate();
    slave.settle();
    expect(slave.warnings.join()).to.match(/^vectors are scanned.*damaged/);
    const names = slave.indexNamed('i').segment.fields.graphs[0].all.map(({ file }) => file.name);
    expect(names).to.have.length(2).and.include(intact).and.not.include(damaged);
    expect(nearestOf(slave)).to.equal('d:12,d:13');
  });

  it('serve until a compaction has new ones', () => {
    const slave = graphed();
    const { segment } = slave.indexNamed('i');
    slave.write(...Array.from({ length: 110 }, (_, n) => `DEL d:${n + 20}`));
    for (let turn = 0; turn < 20; turn += 1) slave.turn();
    expect(slave.indexNamed('i')).to.include({ segment, isCompacting: true, hasWork: false });
    slave.settle();
    expect([graphsOf(slave), nearestOf(slave)]).to.deep.equal(['0-90', 'd:12,d:13']);
  });

  it('count as memory, and give way before an index is unloaded', () => {
    const { bytes } = graphed(200, 'FLAT').indexNamed('i');
    const slave = graphed(200, 'HNSW', bytes + 100_000);
    expect(slave.indexNamed('i').bytes).to.be.above(bytes + 15_000);
    slave.write(
      'FT.CREATE other PREFIX 1 o: SCHEMA t TAG SORTABLE NOINDEX',
      `HSET o:1 t ${'x'.repeat(88_000)}`,
    );
    expect(slave.say('FT.SEARCH other * LIMIT 0 0')).to.deep.equal(['*1 :1']);
    expect([graphsOf(slave), nearestOf(slave)]).to.deep.equal(['', 'd:12,d:13']);
  });

  it('do not take the memory that an unloaded index is waiting for', () => {
    const { bytes } = graphed(200, 'FLAT').indexNamed('i');
    const slave = graphed(200, 'HNSW', bytes + 100_000);
    const put = (length: number): string => `HSET o:1 t ${'x'.repeat(length)}`;
    slave.write('FT.CREATE other PREFIX 1 o: SCHEMA t TAG SORTABLE NOINDEX', put(110_000));
    slave.settle();
    expect(graphsOf(slave)).to.equal('');
    slave.write(put(88_000));
    slave.slave.bench.now += 60_000;
    slave.settle();
    expect(slave.say('FT.SEARCH other * LIMIT 0 0')).to.deep.equal(['*1 :1']);
  });
});
