/** How INFO counts the errors of commands that scripts call. */
import { expect } from 'chai';

import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

/** The connection counts the script's own reply, and this one has none. So an error that is passed on is left out here. */
function countsAfter(...lines: readonly string[]): Readonly<Record<string, string>> {
  const dispatcher = new SlaveDispatcher();
  dispatcher.say('SET text a', ...lines);
  const { stats } = dispatcher.commands.dispatcher;
  const fields = [...stats.commandFields, ...stats.info().flatMap(([, some]) => some)];
  return Object.fromEntries(
    fields
      .filter(([name]) => /^(cmd|error)stat_/.test(name))
      .map(([name, value]) => [name, `${value}`.replace(/usec=.*usec_per_call=[^,]*,/, '')]),
  );
}

const REJECTED = 'calls=0,rejected_calls=1,failed_calls=0';

describe('the errors of commands in a script', () => {
  for (const [why, line, name] of [
    ['it only reads', "EVAL_RO redis.pcall('set','k',1) 1 k", 'set'],
    ['it may not publish', "EVAL_RO redis.pcall('publish','news',1) 0", 'publish'],
    ['words are missing', "EVAL redis.pcall('set','k') 1 k", 'set'],
    ['no script may call it', "EVAL redis.pcall('multi') 0", 'multi'],
  ])
    it(`count as rejected when ${why}`, () => {
      expect(countsAfter(line)).to.deep.equal({ [`cmdstat_${name}`]: REJECTED, errorstat_ERR: 'count=1' });
    });

  it('count as rejected above maxmemory', () => {
    const dispatcher = new SlaveDispatcher();
    const maxmemory = { bytes: 1, policy: 'noeviction' } as const;
    dispatcher.bench.control({ kind: 'users', version: 1, lines: [], maxmemory });
    dispatcher.say("EVAL redis.pcall('set','k',1) 1 k");
    expect(dispatcher.say('INFO commandstats errorstats')[0])
      .to.match(/cmdstat_set:calls=0,\S*rejected_calls=1,failed_calls=0/)
      .and.include('errorstat_OOM:count=1');
  });

  it('count by their code when they are caught, also that of an unknown command', () => {
    expect(countsAfter("EVAL redis.pcall('llen','text')redis.pcall('nonesuch') 1 text")).to.deep.equal({
      cmdstat_llen: 'calls=1,rejected_calls=0,failed_calls=1',
      errorstat_WRONGTYPE: 'count=1',
      errorstat_ERR: 'count=1',
    });
  });

  it("are left to the script's reply when it passes them on", () => {
    for (const text of ["redis.call('llen','text')", "return(redis.pcall('llen','text'))"]) {
      expect(countsAfter(`EVAL ${text} 1 text`)).to.have.keys('cmdstat_llen');
      expect(countsAfter(`EVAL redis.pcall('llen','text')${text} 1 text`).errorstat_WRONGTYPE).to.equal(
        'count=1',
      );
    }
    expect(countsAfter("EVAL redis.pcall('llen','text')error('own') 1 text")).to.include.keys(
      'errorstat_WRONGTYPE',
    );
  });

  it('count once if the script begins anew at its first key', () => {
    expect(countsAfter("EVAL redis.pcall('multi')redis.call('get','k') 0")).to.include({
      cmdstat_multi: REJECTED,
      errorstat_ERR: 'count=1',
    });
  });

  it('are not taken for errors that clients got, and end with a reset', () => {
    const dispatcher = new SlaveDispatcher();
    dispatcher.say("EVAL redis.pcall('multi') 0");
    expect([...dispatcher.commands.dispatcher.stats.errors]).to.deep.equal([]);
    expect(dispatcher.say('CONFIG RESETSTAT', 'INFO errorstats')[1]).not.to.include('errorstat_');
  });
});
