import { expect } from 'chai';

import { Catalog } from '../../../src/archive/catalog.ts';
import { ArchiveError, LostArchiveError } from '../../../src/archive/error.ts';
import { Maintenance } from '../../../src/archive/io/maintenance.ts';
import { NO_PARENT } from '../../../src/archive/segment-tree.ts';

/** Three segments, ten seconds apart, each with a base backup. A second is to be kept. */
function scene() {
  const catalog = new Catalog();
  for (const id of [1, 2, 3]) {
    const time = 10_000 * id;
    catalog.segments.add({ cutAt: time, complete: time, id, parent: id === 1 ? NO_PARENT : id - 1 });
    catalog.bases.push({ id, first: id, usableAt: time, parts: 1 });
    catalog.parts.set(id, { id, begunAt: time, numbers: new Set([0]) });
  }
  const world = { now: 30_000, uploaded: undefined, removed: [], refusal: undefined, catalog, lists: 0 };
  const maintenance = new Maintenance({
    keepMs: 1_000,
    baseEveryMs: 3_600_000,
    recorder: { tailer: { cluster: 'one' }, firstCutAt: 0 },
    gateways: { now: () => world.now },
    archive: {
      claim: () => (world.refusal ? Promise.reject(world.refusal) : Promise.resolve()),
      catalog: () => {
        world.lists += 1;
        return Promise.resolve(world.catalog);
      },
      bucket: { remove: (name) => Promise.resolve(world.removed.push(name)) },
    },
    loops: { signal: new AbortController().signal, attempt: (_, work) => work(), failureOf: () => undefined },
    log: { info: () => undefined },
    uploaded: () => world.uploaded,
    settings: () => ({ time: 0 }),
  });
  return { world, maintenance };
}

describe('the upkeep of an archive', () => {
  it('makes room in a bucket that takes no segment', async () => {
    const { world, maintenance } = scene();
    await maintenance.step();
    expect(world.removed.map((name) => name.split('/')[0])).to.include.members(['base', 'log']);
  });

  it('reports no later time once the bucket has lost the archive, though uploads succeed', async () => {
    const { world, maintenance } = scene();
    world.uploaded = { id: 3, cutAt: 30_000, complete: 30_000 };
    await maintenance.step();
    world.uploaded = { id: 4, cutAt: 31_000, complete: 31_000 };
    expect(maintenance.report().upTo).to.equal(31_000);
    Object.assign(world, {
      now: 40_000,
      refusal: new ArchiveError('it is gone'),
      uploaded: { id: 5, cutAt: 40_000, complete: 40_000 },
    });
    expect(await maintenance.step().catch(({ message }) => message)).to.equal('it is gone');
    expect(maintenance.report().upTo).to.equal(31_000);
    expect(maintenance.troubles).to.deep.equal(['it is gone']);
  });
});

describe('the upkeep of an archive that has lost its archive.json', () => {
  /** It has run until the loss, and has tried to look since. */
  async function afterLoss(changes: object) {
    const { world, maintenance } = scene();
    world.uploaded = { id: 3, cutAt: 30_000, complete: 30_000 };
    await maintenance.step();
    maintenance.report();
    Object.assign(world, { now: 40_000, refusal: new LostArchiveError('it is lost'), ...changes });
    const fail = async () =>
      expect(await maintenance.step().catch(({ message }) => message)).to.equal('it is lost');
    await fail();
    return { world, maintenance, fail };
  }

  it('reports that nothing is left in an emptied bucket, and why', async () => {
    const { maintenance } = await afterLoss({ catalog: new Catalog() });
    expect(maintenance.report()).to.deep.equal({ upTo: 0, gap: { from: 30_000 } });
    expect(maintenance.troubles).to.deep.equal(['it is lost']);
  });

  it('reports that too after a restart, when no upload succeeds', async () => {
    const { world, maintenance } = scene();
    Object.assign(world, { refusal: new LostArchiveError('it is lost'), catalog: new Catalog() });
    expect(await maintenance.step().catch(({ message }) => message)).to.equal('it is lost');
    expect(maintenance.report()).to.deep.equal({ upTo: 0, gap: { from: 30_000 } });
  });

  it('reports what the other objects restore, and lists them again only when that is due', async () => {
    const { world, maintenance, fail } = await afterLoss({});
    expect(maintenance.report()).to.deep.equal({ upTo: 30_000, gap: undefined });
    Object.assign(world, { catalog: new Catalog(), lists: 0 });
    await fail();
    expect(world.lists).to.equal(0);
    world.now += 1_000;
    await fail();
    expect(maintenance.report().upTo).to.equal(0);
  });

  it('reports as before once all is put back', async () => {
    const { world, maintenance } = await afterLoss({ catalog: new Catalog() });
    Object.assign(world, { refusal: undefined, catalog: scene().world.catalog });
    await maintenance.step();
    expect([maintenance.report().upTo, maintenance.troubles]).to.deep.equal([30_000, []]);
  });
});
