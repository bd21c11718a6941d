/** Scripts on their way to slaves: what is sent in front of the commands that name them. */
import { expect } from 'chai';

import type { Routed } from '../../src/gateway/routing.ts';
import { quietWorld, set, viewOf, type World } from '../support/fakes/gateway-world.ts';

const LARGE_BYTES = 256 * 1_024;

describe('a script', () => {
  let world: World;

  const calling = (request: number, place: number, ...names: readonly string[]): Routed => ({
    ...set(request, place),
    scripts: names.map((sha) => ({ sha, text: `text of ${sha}` })),
  });

  beforeEach(() => {
    world = quietWorld({ largeBytes: LARGE_BYTES });
  });

  it('goes to each slave once, in front of the first command that names it', () => {
    world.commands(1, calling(10, 0, 'a'), calling(11, 2, 'a', 'b'), calling(12, 1, 'a'));
    expect(world.sentTo('s1')).to.deep.equal(['script a text of a', 'set10', 'script b text of b', 'set11']);
    expect(world.sentTo('s2')).to.deep.equal(['script a text of a', 'set12']);
  });

  it('goes along when its command is sent again on a new link, or to the next owner', () => {
    world.commands(1, calling(10, 0, 'a'));
    world.sentTo('s1');
    world.close('s1');
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'script a text of a', 'again', 'set10']);
    world.replies('s1', '+OK', '+OK', '+OK', '-MOVED 1 s2:1');
    world.view(viewOf(['s2', 's2', 's1', 's2'], [2, 1, 1, 1]));
    expect(world.sentTo('s2')).to.deep.equal(['resume 0', 'script a text of a', 'again', 'set10']);
  });

  it('is forgotten with all others when they take too much room, and is sent again when it is needed', () => {
    const text = 'x'.repeat(LARGE_BYTES / 2);
    const calls = Array.from({ length: 33 }, (_, place) => ({
      ...set(place + 10, 0),
      scripts: [{ sha: `long${place}`, text }],
    }));
    world.commands(1, ...calls);
    world.sentTo('s1');
    world.commands(1, calling(50, 0, 'long1'), calling(51, 0, 'a'), calling(52, 0, 'long1'));
    expect(world.sentTo('s1')).to.deep.equal(
      ['set50', 'script', 'script a text of a', 'set51'].concat(['script long1 text of long1', 'set52']),
    );
  });

  it('that is large goes over the link for large commands, as does every command that names it', () => {
    const scripts = [{ sha: 'a', text: 'x'.repeat(LARGE_BYTES) }];
    world.open('s1 large');
    world.commands(1, { ...set(10, 0), scripts } as Routed, { ...set(11, 0), scripts } as Routed);
    expect(world.sentTo('s1')).to.deep.equal([]);
    expect(world.sentTo('s1 large').map((text) => text.slice(0, 9))).to.deep.equal([
      'resume 0',
      'script a ',
      'set10',
      'set11',
    ]);
  });
});
