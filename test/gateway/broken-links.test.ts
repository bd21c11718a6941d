import { expect } from 'chai';

import { DEADLINE_GRAIN_MS } from '../../src/gateway/gateway.ts';
import { calmWorld, get, set, viewOf } from '../support/gateway-world.ts';

describe('gateway, when a link breaks', () => {
  it('repeats what had left, writes under the numbers that they had', () => {
    const world = calmWorld();
    world.commands(1, set(10, 0));
    world.commands(2, get(11, 0));
    world.close('s1');
    world.sentTo('s1');
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set10', 'get11']);
  });

  it('does not bring to a third slave what was in flight when two were lost (B4)', () => {
    const world = calmWorld();
    world.commands(1, set(10, 0));
    world.view(viewOf(['s2', 's2', 's2', 's2'], [2, 1, 2, 1]));
    world.close('s1');
    expect(world.sentTo('s2')).to.include('set10');
    world.close('s2');
    expect(world.answers.get(10)).to.match(/^-UNCERTAIN connection-lost/);
  });

  it('knows at the end which writes had left', () => {
    const world = calmWorld();
    world.commands(1, set(10, 0), set(11, 0));
    world.close('s1', 1);
    world.pass(3000 + DEADLINE_GRAIN_MS);
    expect(world.answers.get(10)).to.match(/^-UNCERTAIN/);
    expect(world.answers.get(11)).to.match(/^-CLUSTERDOWN/);
  });

  it('does not repeat a read that came before a write of its own client', () => {
    const world = calmWorld();
    world.commands(1, get(10, 0), set(11, 0), get(12, 0));
    world.commands(2, get(13, 0));
    world.close('s1');
    world.sentTo('s1');
    world.open('s1');
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN/);
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set11', 'get12', 'get13']);
  });

  it('goes on at the new owner if the view names one', () => {
    const world = calmWorld();
    world.commands(1, get(10, 0));
    world.view(viewOf(['s2', 's2', 's1', 's2'], [2, 1, 1, 1]));
    world.close('s1');
    expect(world.sentTo('s2')).to.deep.equal(['resume 0', 'get10']);
  });

  it('keeps what was refused before in front of what breaks now', () => {
    const world = calmWorld();
    world.commands(1, set(10, 0));
    world.commands(2, get(11, 0));
    world.replies('s1', '-TRYAGAIN moving');
    world.commands(1, get(12, 0));
    world.close('s1');
    world.sentTo('s1');
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set10', 'get11', 'get12']);
  });
});
