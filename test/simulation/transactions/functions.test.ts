/** Functions that keep variables, and begin again in a ring (protocol, L9). */
import { expect } from 'chai';

import { librariesFrom } from '../../../src/redis/frontend/scripting/libraries.ts';
import { multi } from './clients.ts';
import { Scene } from './scene.ts';

const LIBRARY = `#!lua name=l
  local n = 0
  local function counting(command)
    return function(_, args) n = n + 1 if args[1] then redis.call(command, args[1]) end return n end
  end
  redis.register_function('count', counting('incr'))
  redis.register_function{function_name = 'look', callback = counting('get'), flags = {'no-writes'}}`;

function sceneWithLibrary(): Scene {
  const scene = new Scene();
  for (const { state } of scene.ring.slaves) state.config.scripts.libraries = librariesFrom([LIBRARY]);
  return scene;
}

describe('a function in a ring counts only the runs that take effect', () => {
  it('if it uses an undeclared key of another partition', () => {
    const scene = sceneWithLibrary();
    const { a, b } = scene;
    const counts = [scene.say('FCALL', 'count', 1, a, b), scene.say('FCALL_RO', 'look', 1, a, b)];
    expect([...counts, scene.say('FCALL', 'count', 1, a, b), scene.say('GET', b)]).to.deep.equal([
      1,
      2,
      3,
      '2',
    ]);
  });

  it('if a later command of its transaction does', () => {
    const scene = sceneWithLibrary();
    const { a, b } = scene;
    const call = scene.send(0, ...multi(['FCALL', 'count', 1, a], ['FCALL', 'count', 1, a, b]));
    expect(call.wait()).to.deep.equal([1, 2]);
  });

  it('if its round is abandoned', () => {
    const scene = sceneWithLibrary();
    const { a, b } = scene;
    const run = scene.hold('run', b);
    const call = scene.send(1, ...multi(['INCR', a], ['FCALL', 'count', 1, b, b]));
    scene.dropHold(b);
    run.release();
    expect([call.wait(), scene.say('GET', b)]).to.deep.equal([[1, 1], '1']);
  });
});
