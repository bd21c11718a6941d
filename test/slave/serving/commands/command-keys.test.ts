/** A script without keys whose flags say that it may write is refused like a write. */
import { expect } from 'chai';

import { librariesFrom } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const HEADS = ['#!lua\n', '#!lua\tflags=allow-oom\n', '#!lua\tflags=no-writes\n', ''];

const COUNTING =
  "#!lua name=counting\nlocal n = 0 redis.register_function('count', function() n = n + 1 return n end)";

function bounded(bytes: number, partitions = 1): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher({ partitions });
  const maxmemory = { bytes, policy: 'noeviction' } as const;
  dispatcher.bench.control({ kind: 'users', version: 1, lines: [], maxmemory });
  dispatcher.commands.dispatcher.settings.learnMaxmemory(maxmemory);
  return dispatcher;
}

/** The first word of the reply, for each of `HEADS`. */
const repliesAt = (dispatcher: SlaveDispatcher): readonly string[] =>
  HEADS.map((head) => dispatcher.say(`EVAL ${head}return(1) 0`)[0].split(' ')[0]);

describe('a script without keys', () => {
  it('gets OOM above maxmemory, unless its flags allow that or it has none', () => {
    expect(repliesAt(bounded(1))).to.deep.equal(['-OOM', ':1', ':1', ':1']);
    expect(repliesAt(bounded(1_000))).to.deep.equal([':1', ':1', ':1', ':1']);
  });

  it('gets NOREPLICAS under min-replicas-to-write, unless it only reads or has no flags', () => {
    const dispatcher = new SlaveDispatcher();
    dispatcher.commands.dispatcher.settings.takeOver({ facts: [], live: { 'min-replicas-to-write': {} } });
    dispatcher.say('CONFIG SET min-replicas-to-write 1');
    expect(repliesAt(dispatcher)).to.deep.equal(['-NOREPLICAS', '-NOREPLICAS', ':1', ':1']);
    dispatcher.say('CONFIG SET min-replicas-to-write 0');
    expect(repliesAt(dispatcher)).to.deep.equal([':1', ':1', ':1', ':1']);
  });

  it('takes effect once in PIAZZA ONCE, or is refused in a ring', () => {
    const repliesWith = (partitions: number): readonly string[] => {
      const dispatcher = new SlaveDispatcher({ partitions });
      dispatcher.bench.state.config.scripts.libraries = librariesFrom([COUNTING]);
      const once = `PIAZZA ONCE 0123456789abcdef 1 ${dispatcher.host.wall() + 9_000} FCALL count 0`;
      return [once, once].map((line) => dispatcher.say(line)[0].split(' ')[0]);
    };
    expect(repliesWith(1)).to.deep.equal([':1', ':1']);
    expect(repliesWith(2)).to.deep.equal(['-NOTONCE', '-NOTONCE']);
  });

  it('gets OOM in a transaction', () => {
    expect(bounded(1).say('MULTI', `EVAL ${HEADS[0]}return(1) 0`, 'EXEC').at(-1)).to.include('OOM');
  });

  it('is no different as a function, which runs once', () => {
    const replies = [1, 1_000].map((bytes) => {
      const dispatcher = bounded(bytes);
      dispatcher.bench.state.config.scripts.libraries = librariesFrom([COUNTING]);
      return dispatcher.say('FCALL count 0', 'FCALL count 0').map((reply) => reply.split(' ')[0]);
    });
    expect(replies).to.deep.equal([
      ['-OOM', '-OOM'],
      [':1', ':2'],
    ]);
  });

  it('still finds the partition of a key that it has not declared', () => {
    const dispatcher = bounded(1_000, 4);
    for (const name of 'abcd')
      expect(dispatcher.say(`EVAL ${HEADS[0]}return(redis.call('incr','${name}')) 0`)).to.deep.equal(
        dispatcher.say(`EXISTS ${name}`),
      );
  });
});
