import { expect } from 'chai';

import type { PictureChange } from '../../../src/status/picture.ts';
import { PictureChanges, pictureOf } from '../../../src/coordination/reporting/picture.ts';
import { cast, growing } from '../../support/fakes/coordinator-scenes.ts';

describe('the picture of a cluster', () => {
  it('has each partition with its owner, its replicas, and what is being copied', () => {
    const { bench, owner, copy } = cast();
    expect(pictureOf(bench.state, 0).rows).to.deep.equal([`0 ${owner},${copy}`]);
    const learning = growing();
    const [row] = pictureOf(learning.bench.state, 0).rows;
    expect(row).to.equal(`0 ${learning.owner} ${learning.owner},${learning.other} ${learning.other}`);
  });

  it('shows who cannot be read, and who only can', () => {
    const first = cast();
    first.bench.kill(first.copy);
    expect(pictureOf(first.bench.state, 0).rows[0], 'the owner lives').to.match(/^3 /);
    const second = cast();
    second.bench.kill(second.owner);
    expect(pictureOf(second.bench.state, 0).rows[0], 'the owner is dead').to.match(/^2 /);
  });
});

describe('changes of the picture', () => {
  it('are everything at first, and then nothing while nothing happens', () => {
    const { bench } = cast();
    const changes = new PictureChanges();
    const first = changes.look(bench.state, 0);
    expect(first?.rows).to.have.length(1);
    expect(first?.slaves).to.have.length(3);
    expect(changes.look(bench.state, 1)).to.equal(undefined);
  });

  it('are what a death has changed, with its events', () => {
    const { bench, owner, copy } = cast();
    const changes = new PictureChanges();
    changes.look(bench.state, 0);
    bench.kill(copy);
    bench.persist();
    const change = changes.look(bench.state, 10) as PictureChange;
    expect(change.slaves?.map(({ id, state }) => `${id} ${state}`)).to.deep.equal([`${copy} dead`]);
    expect(change.rows?.[0]?.[1]).to.match(new RegExp(`^3 ${owner},${copy}`));
    const death = change.events?.find(({ kind }) => kind === 'declared-dead');
    expect(death).to.include({ slave: copy, why: 'its process has exited' });
  });

  it('say how many heartbeats came in a window, where it is another number than before', () => {
    const { bench, copy } = cast();
    const changes = new PictureChanges();
    changes.look(bench.state, 0);
    bench.wait(bench.settings.failureTimeoutMs);
    const heard = changes.look(bench.state, 1_000)?.heard ?? {};
    expect(Object.values(heard).every((count) => count > 0)).to.equal(true);
    bench.beating.delete(copy);
    bench.wait(2 * bench.settings.failureTimeoutMs);
    expect(changes.look(bench.state, 2_000)?.heard?.[copy], 'a window without any').to.equal(0);
  });
});
