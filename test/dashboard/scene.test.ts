import { expect } from 'chai';

import { changed, countsOf, heldOf, keysIn } from '../../src/dashboard/scene.ts';
import { sceneWith, slave } from './scenes.ts';

describe('a scene', () => {
  it('sorts slaves as people count', () => {
    const { slaves } = sceneWith({ slaves: [slave('s10'), slave('s2'), slave('s1')] });
    expect(slaves.map(({ id }) => id)).to.deep.equal(['s1', 's2', 's10']);
  });

  it('takes changes, and leaves the one before as it was', () => {
    const before = sceneWith();
    const after = changed(before, {
      at: 2_000,
      slaves: [slave('s4'), slave('s1', 'dead')],
      gone: ['s3'],
      rows: [[1, '2 s1,s3']],
    });
    expect(after.slaves.map(({ id, state }) => `${id} ${state}`)).to.deep.equal([
      's1 dead',
      's2 alive',
      's4 alive',
    ]);
    expect(after.rows.map(({ phase }) => phase)).to.deep.equal(['open', 'unavailable', 'open', 'open']);
    expect(before.slaves).to.have.length(3);
    expect(before.rows[1]?.phase).to.equal('open');
    expect(after.head).to.equal(before.head);
  });

  it('counts what is done, and what clients cannot use', () => {
    const rows = ['0 s1,s2', '0 s1 s1,s2 s2', '1 s1,s2', '2 s1,s2', '3 s1,s2', '4 s1,s2', '0 s2,s1 s1,s2'];
    expect(countsOf(sceneWith({ rows }))).to.deep.equal({ done: 1, unavailable: 1, readOnly: 1, lost: 1 });
  });

  it('leaves each slave its hue, and passes on a hue only when none is unused', () => {
    const drained = changed(sceneWith(), { at: 2_000, gone: ['s1'] });
    expect(drained.hueHolders).to.deep.equal(['s1', 's2', 's3']);
    const joined = changed(drained, { at: 3_000, slaves: ['a', 'b', 'c', 'd'].map((id) => slave(id)) });
    expect(joined.hueHolders).to.deep.equal(['d', 's2', 's3', 'a', 'b', 'c']);
  });

  it('counts the keys only when each owner has counted the partitions that it has now', () => {
    const keysAfter = (...counts: readonly number[]): number | undefined =>
      keysIn(
        sceneWith({
          slaves: counts.map((count, n) => ({ ...slave(`s${n + 1}`), countedPartitions: count })),
        }),
      );
    expect(keysAfter(2, 1, 1)).to.equal(30);
    expect([keysAfter(2, 1), keysAfter(1, 2, 1), keysIn(sceneWith())]).to.deep.equal([
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('knows the two tables of each slave', () => {
    const held = heldOf(sceneWith());
    expect(held.get('s1')).to.deep.equal({ own: 2, copies: 1 });
    expect(held.get('s3')).to.deep.equal({ own: 1, copies: 2 });
  });
});
