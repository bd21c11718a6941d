/** The settings of Redis: which values are taken, how they are shown, and what else is refused. */
import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { Settings } from '../../../../src/redis/session/config/settings.ts';
import { elsewhere, fixed, idle, otherNames } from '../../../../src/redis/session/config/settings-table.ts';

describe('the settings of a server', () => {
  let settings: Settings;

  beforeEach(() => {
    settings = new Settings([['port', '7000']]);
  });

  /** `OK`, or the error without what all have in common. */
  function set(...words: readonly string[]): string {
    const reply = settings.set(words.map((word) => Buffer.from(word)));
    const text = reply instanceof Failure ? reply.text : 'OK';
    return text.replace(/^ERR CONFIG SET failed \(possibly related to argument '(.*)'\) - /, '$1: ');
  }

  const get = (...patterns: readonly string[]): Readonly<Record<string, string>> =>
    Object.fromEntries(settings.matching(patterns));

  it('show what was set in its normal form', () => {
    const forms: readonly (readonly [name: string, value: string, shown: string])[] = [
      ['notify-keyspace-events', 'KEA', 'AKE'],
      ['notify-keyspace-events', 'mEx', 'xEm'],
      ['notify-keyspace-events', 'g$lshzxetdK', 'AK'],
      ['notify-keyspace-events', '', ''],
      ['hash-max-listpack-value', '1kb', '1024'],
      ['hash-max-listpack-value', '1K', '1000'],
      ['auto-aof-rewrite-min-size', '100mb', '104857600'],
      ['activerehashing', 'NO', 'no'],
      ['loglevel', 'Debug', 'debug'],
      ['list-max-listpack-size', '-5', '-5'],
    ];
    for (const [name, value, shown] of forms) {
      expect(set(name, value), `${name} ${value}`).to.equal('OK');
      expect(get(name)).to.deep.equal({ [name]: shown });
    }
  });

  it('say which events clients want to hear of', () => {
    expect(settings.wantedEvents).to.equal('AKE');
    set('notify-keyspace-events', 'Ex');
    expect(settings.wantedEvents).to.equal('xE');
  });

  it('take what is so anyway, and what asks for less', () => {
    expect(set('save', '', 'appendonly', 'yes', 'maxmemory', '0mb', 'timeout', '0')).to.equal('OK');
    expect(set('appendonly', 'no')).to.equal('OK');
    expect(get('append*y')).to.deep.equal({ appendonly: 'no' });
    expect(set('appendonly', 'yes'), 'and the truth again').to.equal('OK');
  });

  it('refuse what Piazza cannot do, with the reason', () => {
    expect(set('maxmemory', '100mb')).to.match(/^maxmemory: it changes the whole cluster/);
    expect(set('maxmemory-policy', 'allkeys-lru')).to.match(
      /^maxmemory-policy: it changes the whole cluster/,
    );
    expect(set('save', '900 1 300 10')).to.match(/^save: there are no snapshots/);
    expect(set('requirepass', 'x')).to.match(/^requirepass: use ACL SETUSER/);
    expect(get('requirepass', 'maxmemory')).to.deep.equal({ maxmemory: '0' });
    settings = new Settings([['appendonly', 'no']]);
    expect(set('appendonly', 'yes')).to.match(/^appendonly: start the slaves with --storage lmdb/);
  });

  it('take all pairs or none', () => {
    expect(set('hz', '20', 'loglevel', 'debug', 'maxmemory', '1')).to.match(/^maxmemory: /);
    expect(set('hz', '20', 'nonesuch', '1')).to.match(/'nonesuch'$/);
    expect(set('hz', '20', 'loglevel')).to.equal('ERR syntax error');
    expect(set('hz', '20', 'HZ', '30')).to.equal('hz: duplicate parameter');
    expect(get('hz', 'loglevel')).to.deep.equal({ hz: '10', loglevel: 'notice' });
    expect(set('hz', '20', 'loglevel', 'debug')).to.equal('OK');
    expect(get('hz', 'loglevel')).to.deep.equal({ hz: '20', loglevel: 'debug' });
  });

  it('have second names', () => {
    expect(set('hash-max-ziplist-entries', '5')).to.equal('OK');
    expect(get('hash-max-*-entries')).to.deep.equal({
      'hash-max-listpack-entries': '5',
      'hash-max-ziplist-entries': '5',
    });
  });

  it('of the server itself can be seen and not changed', () => {
    expect(set('port', '1')).to.equal("port: can't set immutable config");
    expect(get('PORT')).to.deep.equal({ port: '7000' });
  });

  it('have values in the table that they would take', () => {
    for (const [name, value, read] of [...idle, ...fixed])
      expect(read(Buffer.from(value)), name).to.deep.equal({ value });
    const names = [...idle, ...fixed].map(([name]) => name).concat(...elsewhere.keys(), ...otherNames.keys());
    expect(new Set(names).size).to.equal(names.length);
  });

  it('refuse endless values at once', () => {
    const endless = '1 '.repeat(1 << 20);
    for (const [name] of [...idle, ...fixed])
      expect(set(name, endless), name).to.match(/^[a-z-]+: .{10,200}$/);
  });
});
