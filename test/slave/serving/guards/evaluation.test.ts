/** No single command takes a slave (B3), or a second one (B4). */
import { expect } from 'chai';

import { slaveId } from '../../../../src/common/ids.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { BrokenStore } from '../../../../src/common/store/sealed.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { NO_TIME } from '../../../../src/redis/keyspace/time.ts';
import { type Write, WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { fingerprintOf } from '../../../../src/slave/quarantine/fingerprints.ts';
import { evaluate } from '../../../../src/slave/serving/guards/evaluation.ts';
import {
  cluster,
  configuration,
  K1,
  K2,
  type SlaveBench,
  storeOf,
} from '../../../support/fakes/slave-bench.ts';
import { librariesFrom } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

describe('a command', () => {
  let bench: SlaveBench;
  let logged: string[];

  beforeEach(() => {
    [bench] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    logged = [];
    Object.assign(bench.state.config, { onBug: (name, error) => logged.push(`${name} ${error.message}`) });
  });

  const fingerprint = (text: string): number =>
    fingerprintOf(bench.request(text).args, bench.state.config.scripts.scriptCache);

  /** Runs it in one step with another write, and returns both replies. */
  function beside(write: Write): readonly (string | undefined)[] {
    const requests = [
      bench.request(`SET ${K1} 1`, { run: { kind: 'write', write } }),
      bench.request(`SET ${K2} 2`),
    ];
    bench.feed({ kind: 'requests', requests });
    bench.persist();
    return requests.map(({ ticket }) => bench.replies.get(ticket));
  }

  it('that breaks an invariant fails alone, leaves nothing behind, and is named in the log', () => {
    const [own, other] = beside((_, writeSet) => {
      writeSet.set(K1, Buffer.from('half done'));
      invariant(false, 'a page is whole');
    });
    expect(own).to.match(/^ERR/);
    expect([other, bench.run(`EXISTS ${K1}`)]).to.deep.equal(['OK', '0']);
    expect(logged.join()).to.match(/^SET .*a page is whole/);
  });

  it('that finds the store broken is refused, and so is each later write', () => {
    const read = () => {
      throw new BrokenStore('a checksum does not match');
    };
    expect(beside(read).map((reply) => reply?.split(' ')[0])).to.deep.equal(['DAMAGED', 'DAMAGED']);
    expect(logged).to.deep.equal([]);
  });

  it('of which another slave has died is refused for a while, and no other is', () => {
    const command = fingerprint(`INCR ${K1}`);
    bench.control({ kind: 'quarantine', slave: slaveId('b'), command });
    expect(bench.run(`INCR ${K1}`)).to.match(/^ERR/);
    expect([bench.run(`INCR ${K2}`), bench.run(`DECR ${K1}`)]).to.deep.equal(['1', '-1']);
    bench.wait(60_000);
    expect(bench.run(`INCR ${K1}`)).to.equal('0');
  });

  it('that is refused has not begun, and its error is definite', () => {
    const request = bench.request(`INCR ${K1}`);
    bench.control({ kind: 'quarantine', slave: slaveId('b'), command: fingerprint(`INCR ${K1}`) });
    const run = { kind: 'write', write: () => expect.fail('it has begun') } as const;
    const reply = evaluate(bench.state, new WriteSet(nowhere(NO_TIME)), run, request);
    expect(reply).to.include({
      kind: 'definite',
      text: 'ERR a slave crashed, hung or ran out of memory while it ran this command, so it is refused for a minute; nothing was done',
    });
  });

  it('of which another slave may die is refused once that slave has gone, with no word from the leader', () => {
    const slave = slaveId('b');
    bench.feed({ kind: 'peer-opened', slave, store: storeOf('b') });
    bench.control({
      kind: 'busy',
      slaves: [slave],
      suspects: [{ slave, command: fingerprint(`INCR ${K1}`) }],
    });
    expect(bench.run(`INCR ${K1}`)).to.equal('1');
    bench.feed({ kind: 'peer-closed', slave });
    expect(bench.run(`INCR ${K1}`)).to.match(/^ERR/);
  });

  it('is told from one that differs only early in a long argument, or in a late one', () => {
    const texts = ['a', 'b'].flatMap((one) => [
      `SET ${K1} ${one}${'x'.repeat(30)}`,
      `SET ${K1} ${one}${'x'.repeat(300)}`,
      `SADD ${K1} 1 2 3 4 5 6 7 8 ${one}`,
    ]);
    expect(new Set(texts.map(fingerprint)).size).to.equal(texts.length);
  });
});

describe('a script that fails at a slave', () => {
  it('is undone or kept, as the settings say', () => {
    const leftWith = (scriptErrors: 'undo' | 'keep') =>
      new SlaveDispatcher({ scriptErrors })
        .say("EVAL redis.call('incr',KEYS[1])error() 1 k", 'EXISTS k')
        .at(-1);
    expect([leftWith('undo'), leftWith('keep')]).to.deep.equal([':0', ':1']);
  });
});

describe('a function at a slave counts only the runs that take effect', () => {
  const LIBRARY = `#!lua name=l
    local n = 0
    redis.register_function('count', function(_, args)
      n = n + 1
      for _ = 1, args[1] or 0 do redis.call('incr', 'k') end
      return args[2] and error('no') or n
    end)`;
  let slave: SlaveDispatcher;

  beforeEach(() => {
    slave = new SlaveDispatcher({ scriptTimeLimitMs: 300, scriptErrors: 'undo' });
    slave.bench.state.config.scripts.libraries = librariesFrom([LIBRARY]);
  });

  function sayWithPauses(...lines: readonly string[]): readonly string[] {
    slave.say('CONFIG SET lua-time-limit 10');
    slave.bench.lookMs = 1;
    const heard = [...slave.say(...lines)];
    for (let pause = 0; pause < 8; pause += 1) {
      slave.bench.wait(100);
      slave.bench.tick();
      heard.push(...slave.say());
    }
    return heard;
  }

  it('if it begins again at its first key', () => {
    expect(slave.say('FCALL count 0 1', 'FCALL count 0 1')).to.deep.equal([':1', ':2']);
  });

  it('if it is tried when it is queued', () => {
    expect(slave.say('MULTI', 'FCALL count 0', 'EXEC').at(-1)).to.equal('*1 :1');
  });

  it('if it fails in a transaction', () => {
    const replies = slave.say(
      'MULTI',
      'FCALL count 1 k',
      'FCALL count 1 k 1 fail',
      'FCALL count 1 k',
      'EXEC',
    );
    expect(replies.at(-1)).to.match(/^\*3 :1 -ERR .* :2$/);
  });

  it('if it fails without having used a key', () => {
    expect(slave.say('FCALL count 0 0 fail', 'FCALL count 0').at(-1)).to.equal(':1');
  });

  it('if it passes the threshold', () => {
    expect(sayWithPauses('FCALL count 1 k 50')).to.deep.equal([':1']);
  });

  it('if a later command of its transaction passes the threshold', () => {
    expect(sayWithPauses('MULTI', 'FCALL count 1 k', 'FCALL count 1 k 50', 'EXEC').at(-1)).to.equal(
      '*2 :1 :2',
    );
  });

  it('if its transaction is undone at the time limit', () => {
    const replies = sayWithPauses(
      'MULTI',
      'FCALL count 1 k',
      'FCALL count 1 k 1e9',
      'EXEC',
      'FCALL count 1 k',
    );
    expect(replies.at(-1)).to.equal(':1');
  });
});
