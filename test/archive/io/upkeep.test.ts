import { expect } from 'chai';

import { Catalog } from '../../../src/archive/catalog.ts';
import { ArchiveError } from '../../../src/archive/error.ts';
import { Upkeep } from '../../../src/archive/io/upkeep.ts';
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
  const world = { now: 30_000, uploaded: undefined, removed: [], isEmptied: false };
  const upkeep = new Upkeep({
    keepMs: 1_000,
    baseEveryMs: 3_600_000,
    recorder: { follower: { cluster: 'one' }, firstCutAt: 0 },
    gateways: { now: () => world.now },
    archive: {
      claim: () => (world.isEmptied ? Promise.reject(new ArchiveError('it is gone')) : Promise.resolve()),
      catalog: () => Promise.resolve(catalog),
      bucket: { remove: (name) => Promise.resolve(world.removed.push(name)) },
    },
    loops: { signal: new AbortController().signal, attempt: (_, work) => work() },
    log: { info: () => undefined },
    uploaded: () => world.uploaded,
    settings: () => ({ time: 0 }),
  });
  return { world, upkeep };
}

describe('the upkeep of an archive', () => {
  it('makes room in a bucket that takes no segment', async () => {
    const { world, upkeep } = scene();
    await upkeep.step();
    expect(world.removed.map((name) => name.split('/')[0])).to.include.members(['base', 'log']);
  });

  it('reports no later time once the bucket has lost the archive, though uploads succeed', async () => {
    const { world, upkeep } = scene();
    world.uploaded = { id: 3, cutAt: 30_000, complete: 30_000 };
    await upkeep.step();
    world.uploaded = { id: 4, cutAt: 31_000, complete: 31_000 };
    expect(upkeep.report().upTo).to.equal(31_000);
    Object.assign(world, {
      now: 40_000,
      isEmptied: true,
      uploaded: { id: 5, cutAt: 40_000, complete: 40_000 },
    });
    expect(await upkeep.step().catch(({ message }) => message)).to.equal('it is gone');
    expect(upkeep.report().upTo).to.equal(31_000);
  });
});
