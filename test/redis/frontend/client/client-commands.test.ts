/** CLIENT: names, libraries, and the list of connections. */
import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { replyOf, bulkText, fakeSession, depsOf, wireOf } from '../../commands/fake-session.ts';

describe('CLIENT', () => {
  it('names a connection, and forgets the name', () => {
    const session = fakeSession();
    const talk = ['ID', 'GETNAME', 'SETNAME me', 'GETNAME', 'SETNAME é', 'GETNAME', "SETNAME ''", 'GETNAME'];
    expect(talk.map((line) => wireOf(`CLIENT ${line}`, session))).to.deep.equal([
      ':7',
      '$-1',
      '+OK',
      '$2 me',
      '-ERR Client names cannot contain spaces, newlines or special characters.',
      '$2 me',
      '+OK',
      '$-1',
    ]);
  });

  it('takes what libraries say of themselves', () => {
    const session = fakeSession();
    expect(wireOf('CLIENT SETINFO LIB-NAME ioredis', session)).to.equal('+OK');
    expect(wireOf('CLIENT SETINFO lib-ver 6.0', session)).to.equal('+OK');
    expect([session.libName, session.libVersion]).to.deep.equal(['ioredis', '6.0']);
    expect(wireOf('CLIENT SETINFO lib-foo x', session)).to.equal("-ERR Unrecognized option 'lib-foo'");
    expect(wireOf('CLIENT SETINFO lib-ver é', session)).to.equal(
      '-ERR lib-ver cannot contain spaces, newlines or special characters.',
    );
    expect(session.libVersion).to.equal('6.0');
  });

  it('describes one connection, or all', () => {
    const [first, second] = [
      fakeSession(1),
      { ...fakeSession(2), name: 'me', readOnly: true, lastCommand: 'get' },
    ];
    const deps = depsOf(first, second);
    const info = replyOf('CLIENT INFO', second, deps);
    expect(bulkText(info)).to.equal(
      'id=2 addr=127.0.0.1:50000 laddr=127.0.0.1:7001 fd=-1 name=me age=3 idle=1 flags=r capa= db=0 sub=0 psub=0 ssub=0 ' +
        'multi=-1 watch=0 qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 omem=0 tot-mem=0 events=r ' +
        'cmd=get user=default redir=-1 resp=2 lib-name= lib-ver= tot-net-in=0 tot-net-out=0 tot-cmds=0\n',
    );
    const list = bulkText(replyOf('CLIENT LIST', first, deps));
    expect(list.split('\n').map((line) => line.split(' ')[0])).to.deep.equal(['id=1', 'id=2', '']);
  });

  it('lists those that were asked for', () => {
    const deps = depsOf(fakeSession(1), fakeSession(2), fakeSession(3));
    const idsOf = (line: string): string =>
      [...bulkText(replyOf(line, fakeSession(1), deps)).matchAll(/^id=(\d)/gm)].map(([, id]) => id).join(' ');
    expect(idsOf('CLIENT LIST ID 3 1 9')).to.equal('1 3');
    expect(idsOf('CLIENT LIST TYPE normal')).to.equal('1 2 3');
    expect(idsOf('CLIENT LIST TYPE pubsub')).to.equal('');
    expect(wireOf('CLIENT LIST TYPE foo')).to.equal("-ERR Unknown client type 'foo'");
    expect(wireOf('CLIENT LIST ID x')).to.equal('-ERR syntax error');
    expect(wireOf('CLIENT LIST TYPE')).to.equal('-ERR syntax error');
  });

  it('spares the client that asks, unless it is to kill itself, too', () => {
    const sessions = [fakeSession(1), fakeSession(2), { ...fakeSession(3), subscriptions: 1 }];
    const say = (line: string): string => wireOf(line, sessions[0], depsOf(...sessions));
    const killed = (): readonly number[] =>
      sessions
        .filter((session) => session.isClosing)
        .map((session) => {
          session.isClosing = false;
          return session.id;
        });
    expect([say('CLIENT KILL TYPE pubsub'), killed()]).to.deep.equal([':1', [3]]);
    expect([say('CLIENT KILL USER default'), killed()]).to.deep.equal([':2', [2, 3]]);
    expect([say('CLIENT KILL TYPE normal SKIPME yes'), killed()]).to.deep.equal([':1', [2]]);
    expect([say('CLIENT KILL SKIPME no'), killed()]).to.deep.equal([':3', [1, 2, 3]]);
    expect([say('CLIENT KILL 127.0.0.1:50000'), killed()]).to.deep.equal(['+OK', [1, 2, 3]]);
  });

  it('kills whom all options mean, or the one at an address', () => {
    const sessions = [1, 2, 3].map((id) => fakeSession(id));
    const say = (line: string): string => wireOf(line, sessions[0], depsOf(...sessions));
    expect(say('CLIENT KILL ID 2')).to.equal(':1');
    expect(sessions.map(({ isClosing }) => isClosing)).to.deep.equal([false, true, false]);
    expect(say('CLIENT KILL ADDR 127.0.0.1:50000 ID 9')).to.equal(':0');
    expect(say('CLIENT KILL 127.0.0.1:50000')).to.equal('+OK');
    expect(say('CLIENT KILL nobody')).to.equal('-ERR No such client');
    expect(say('CLIENT KILL ID 0')).to.equal('-ERR client-id should be greater than 0');
    expect(say('CLIENT KILL FOO x')).to.equal('-ERR syntax error');
  });

  it('lets a client go that waits, and tells it nothing, or why', () => {
    const [self, other] = [fakeSession(1), fakeSession(2)];
    const deps = depsOf(self, other);
    const told: string[] = [];
    let hear: (finding: 'nothing') => void;
    const wait = (): void =>
      deps.blocked.begin({
        client: other,
        keys: [key('jobs')],
        timeoutMs: 0,
        hasBlocked: true,
        wait: (then) => void (hear = then),
        withdraw: () => hear('nothing'),
        end: (ending) => void told.push(ending),
      });
    const say = (args: string): string => wireOf(`CLIENT UNBLOCK ${args}`, self, deps);
    expect(say('2')).to.equal(':0');
    for (const args of ['2', '2 TIMEOUT', '2 error']) {
      wait();
      expect(say(args)).to.equal(':1');
    }
    expect(told.splice(0)).to.deep.equal(['timeout', 'timeout', 'unblocked']);
    expect(say('2 now')).to.equal('-ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
    expect(say('x')).to.equal('-ERR value is not an integer or out of range');
    expect(say('2 ERROR now')).to.equal(
      "-ERR unknown subcommand or wrong number of arguments for 'UNBLOCK'. Try CLIENT HELP.",
    );
  });

  it('refuses the rest, and helps', () => {
    expect(wireOf('CLIENT FOO 5')).to.equal("-ERR unknown subcommand 'FOO'. Try CLIENT HELP.");
    expect(wireOf('CLIENT HELP')).to.match(/^\*\d+ \+CLIENT <subcommand>/);
  });
});
