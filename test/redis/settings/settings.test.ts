/** The settings of Redis: which values are taken, how they are shown, and what else is refused. */
import { expect } from 'chai';

import { Failure } from '../../../src/common/reply.ts';
import { Settings } from '../../../src/redis/settings/settings.ts';
import { elsewhere, fixed, followed, idle, otherNames } from '../../../src/redis/settings/settings-table.ts';
import { tuned } from '../../../src/redis/settings/tuning.ts';

describe('the settings of a server', () => {
  let settings: Settings;

  beforeEach(() => {
    settings = new Settings([['port', '7000']]);
  });

  /** `OK`, or the error without what all have in common. */
  function set(...args: readonly string[]): string {
    const reply = settings.set(args.map((arg) => Buffer.from(arg)));
    const text = reply instanceof Failure ? reply.text : 'OK';
    return text.replace(/^ERR CONFIG SET failed \(possibly related to argument '(.*)'\) - /, '$1: ');
  }

  it('tell other servers of a password only if they share a secret', () => {
    const shared: string[] = [];
    settings.onSet = (name, value) => shared.push(`${name} ${value}`);
    settings.notePassword('first');
    settings.passwords.areShared = true;
    settings.notePassword('second');
    expect(shared).to.deep.equal(['requirepass second']);
  });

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
      ['maxmemory-clients', '10%', '10%'],
      ['latency-tracking-info-percentiles', '50.0 99.99', '50 99.99'],
      [
        'client-output-buffer-limit',
        'Replica 1k 0 0 pubsub 2 1 5',
        'normal 0 0 0 slave 1000 0 0 pubsub 2 1 5',
      ],
      [
        'client-output-buffer-limit',
        'normal 18014398509481985kb 0 0',
        'normal 18446744073709551615 0 0 slave 1000 0 0 pubsub 2 1 5',
      ],
      ['client-output-buffer-limit', 'normal 1mb 0 0', 'normal 1048576 0 0 slave 1000 0 0 pubsub 2 1 5'],
    ];
    for (const [name, value, shown] of forms) {
      expect(set(name, value), `${name} ${value}`).to.equal('OK');
      expect(get(name)).to.deep.equal({ [name]: shown });
    }
  });

  it('say which events clients want to hear of', () => {
    expect(settings.wantedEvents).to.equal(undefined);
    expect(get('notify-*')).to.deep.equal({ 'notify-keyspace-events': '' });
    set('notify-keyspace-events', 'Ex');
    expect(settings.wantedEvents).to.equal('xE');
  });

  it('tell their followers what the tuning means, and a share of maxmemory follows that', () => {
    const heard: (readonly number[])[] = [];
    settings.follow(({ clients }) => heard.push([clients.slowMs, clients.bytesMax]));
    set('slowlog-log-slower-than', '-1');
    set('latency-monitor-threshold', '20');
    set('maxmemory-clients', '10%');
    settings.learnMaxmemory({ bytes: 1e9, policy: 'noeviction' });
    expect(heard).to.deep.equal([
      [100, Infinity],
      [Infinity, Infinity],
      [20, Infinity],
      [20, Infinity],
      [20, 1e8],
    ]);
  });

  it('start with all lines of a file, except for what another server has told already', () => {
    settings.learn('slowlog-max-len', '7');
    settings.startWith([
      ['commandlog-slow-execution-max-len', '9'],
      ['client-output-buffer-limit', 'normal 1 0 0'],
      ['client-output-buffer-limit', 'pubsub 2 0 0'],
    ]);
    const { slowLog, clients } = settings.tuning;
    expect([slowLog.entriesMax, clients.normal.hardBytes, clients.pubsub.hardBytes]).to.deep.equal([7, 1, 2]);
  });

  it('apply what another server has set, also if it comes before this one can', () => {
    const applied: string[] = [];
    settings.learn('save', '77 1');
    expect(get('save')).to.deep.equal({ save: '' });
    settings.takeOver({ facts: [], live: { save: { apply: (value) => applied.push(value) } } });
    expect(get('save')).to.deep.equal({ save: '77 1' });
    settings.learn('save', '78 1');
    settings.startWith([['save', '5 1']]);
    expect(applied).to.deep.equal(['77 1', '78 1', '78 1']);
    expect([settings.learn('save', 'x'), settings.learn('port', '1')]).to.deep.equal([false, false]);
  });

  it('take what the cluster has saved, unless a client or --log-level has said otherwise', () => {
    const saved = Object.entries({ hz: '20', timeout: '9', loglevel: 'debug' });
    const learn = (): void => settings.learnSaved(saved.map(([name, value]) => ({ name, value })));
    set('hz', '30');
    learn();
    expect(get('hz', 'timeout', 'loglevel')).to.deep.equal({ hz: '30', timeout: '9', loglevel: 'debug' });
    expect(settings.changed).to.deep.equal([{ name: 'hz', value: '30' }]);
    settings = new Settings([['loglevel', 'warning']]);
    learn();
    expect(get('loglevel')).to.deep.equal({ loglevel: 'warning' });
  });

  it('refuse more clients than this process can have, but take them from another server', () => {
    settings.refusalOfMaxclients = (wanted) => (wanted > 50 ? 'too many' : undefined);
    expect([set('maxclients', '51'), settings.wantedClients]).to.deep.equal([
      'maxclients: too many',
      undefined,
    ]);
    settings.learn('maxclients', '51');
    expect(settings.wantedClients).to.equal(51);
  });

  it('know the policies of Redis 8.8', () => {
    expect(set('maxmemory-policy', 'foo')).to.match(
      /one of the following: volatile-lru, .* allkeys-lrm, noeviction$/,
    );
  });

  it('refuse bad limits and percentiles as Valkey does', () => {
    expect(set('maxmemory-clients', '101%')).to.include('must be less or equal to 100');
    expect(set('client-output-buffer-limit', 'normal 1 1')).to.include('Wrong number of arguments');
    expect(set('client-output-buffer-limit', 'master 1 1 1')).to.include('Invalid client class');
    expect(set('client-output-buffer-limit', 'normal x 1 1')).to.include('Error in hard, soft or');
    expect(set('latency-tracking-info-percentiles', '101')).to.include('should sit between');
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
    expect(set('save', '900 1 300 10')).to.match(/^save: only piazza-server writes dumps on a schedule/);
    expect(set('requirepass', 'x')).to.match(/^requirepass: send this to a gateway/);
    expect(get('requirepass', 'maxmemory')).to.deep.equal({ maxmemory: '0', requirepass: '' });
    settings = new Settings([['appendonly', 'no']]);
    expect(set('appendonly', 'yes')).to.match(/^appendonly: start the slaves with --storage lmdb/);
  });

  it('take all pairs or none', () => {
    expect(set('hz', '20', 'loglevel', 'debug', 'maxmemory', '1')).to.match(/^maxmemory: /);
    expect(set('hz', '20', 'nonesuch', '1')).to.match(/'nonesuch'$/);
    expect(set('hz', '20', 'loglevel')).to.equal('ERR syntax error');
    expect(set('busy-reply-threshold', '1', 'lua-time-limit', '2')).to.equal(
      'lua-time-limit: duplicate parameter',
    );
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
    expect(set('port', '7000'), 'what is so already').to.equal('OK');
    expect(set('daemonize', 'no')).to.equal("daemonize: can't set immutable config");
    expect(get('PORT')).to.deep.equal({ port: '7000' });
  });

  it('are sorted, and the hidden ones are shown only by name', () => {
    const names = Object.keys(get('*'));
    expect(names).to.deep.equal(names.toSorted()).and.not.include('key-load-delay');
    expect(get('KEY-load-delay')).to.deep.equal({ 'key-load-delay': '0' });
  });

  it('have values in the table that they would take', () => {
    for (const [name, value, read] of [...idle, ...followed, ...fixed, ...tuned])
      expect(read(Buffer.from(value)), name).to.deep.equal({ value });
    const names = [...idle, ...followed, ...fixed, ...tuned]
      .map(([name]) => name)
      .concat(...elsewhere.keys(), ...otherNames.keys());
    expect(new Set(names).size).to.equal(names.length);
  });

  it('refuse endless values at once', () => {
    const endless = '1 '.repeat(1 << 20);
    for (const [name] of [...idle, ...followed, ...fixed, ...tuned])
      expect(set(name, endless), name).to.match(/^[a-z\d_-]+: .{10,200}$/);
  });
});
